package web

import (
	"maps"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// splitTrace takes the trace's own fields out of the names of all traffic. They keep the order of fields.
func splitTrace(names []archive.KeyCount, fields sources.TraceFields) (headers, trace []archive.KeyCount) {
	if len(fields.Own)+len(fields.Shared) == 0 {
		return names, nil
	}

	for _, key := range names {
		switch {
		case slices.Contains(fields.Own, key.Key):
			trace = append(trace, key)
		case slices.Contains(fields.Shared, key.Key):
			headers = append(headers, withoutTraceType(key))
		default:
			headers = append(headers, key)
		}
	}

	slices.SortFunc(trace, func(a, b archive.KeyCount) int {
		return slices.Index(fields.Own, a.Key) - slices.Index(fields.Own, b.Key)
	})
	return headers, trace
}

// withoutTraceType keeps an application's header "channel" from seeming to have two types, and to be in every message.
func withoutTraceType(key archive.KeyCount) archive.KeyCount {
	ofTrace := archive.TraceFieldTag(key.Key)
	if len(key.Tags) > 1 {
		key.Count -= key.Tags[ofTrace]
		key.Tags = maps.Clone(key.Tags)
		delete(key.Tags, ofTrace)
	}
	return key
}

// withoutTraceValues narrows the count of an application's header to the messages in which no field of the trace stands
// in for it.
func withoutTraceValues(rest sources.Query, v sources.View, operand *query.Operand) sources.Query {
	name := operand.String()
	if !slices.Contains(v.TraceFields().Shared, name) {
		return rest
	}

	own := `exchange_name IS NULL OR "properties".headers.` + name + ` IS NOT NULL`
	if narrowed, err := query.Compile(query.Conjoin(rest.Filter.String(), own)); err == nil { // else the filter is too long
		rest.Filter = narrowed
	}
	return rest
}
