package sources

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// IsAllTraffic reports whether the only source of v shows what is published in a virtual host.
func (v View) IsAllTraffic() bool { return len(v.members) == 1 && v.members[0].isAllTraffic() }

// InAllTraffic reports whether m is of such a source. A record of the firehose then stands for the application's message.
func (v View) InAllTraffic(m archive.Message) bool {
	i := v.of(m)
	return i >= 0 && v.members[i].isAllTraffic()
}

func (m *member) isAllTraffic() bool { return m.Status != nil && m.Status().AllTraffic != nil }

// TraceFields sorts the names that the firehose adds to a message by whether applications have a header of that name too.
// Filters find an application's header where a message has one, and else the trace's field.
type TraceFields struct{ Own, Shared []string }

// TraceFields returns none unless v is all traffic. Of a large backlog, it considers only the newest messages.
func (v View) TraceFields() (fields TraceFields) {
	if !v.IsAllTraffic() {
		return fields
	}

	v = v.Now() // that of a live feed has no messages
	scan := &v.alone(0).names.properties
	scan.mu.Lock()
	defer scan.mu.Unlock()
	snap := v.snaps[0]
	scan.readArrivals(snap, true)

	for _, name := range archive.TraceFields() {
		if seq := scan.lastLikeTrace[name]; seq > 0 && seq >= snap.First() {
			fields.Shared = append(fields.Shared, name)
		} else {
			fields.Own = append(fields.Own, name)
		}
	}
	return fields
}

// noteLikeTrace records the headers of an application's message that are named like a field of the trace.
func (p *propertyScan) noteLikeTrace(original archive.Message) {
	encoded, _ := original.HeaderTable()
	names := archive.TraceFields()

	for scan := fieldtable.View(encoded, fieldtable.Lenient()).Scan(); scan.Next(); {
		if i := slices.Index(names, string(scan.Name())); i >= 0 {
			if p.lastLikeTrace == nil {
				p.lastLikeTrace = map[string]uint64{}
			}
			p.lastLikeTrace[names[i]] = max(p.lastLikeTrace[names[i]], original.Seq())
		}
	}
}
