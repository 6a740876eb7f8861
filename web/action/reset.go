package action

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// counterHeader counts how often a message was redriven. RabbitMQ's own count starts again each time.
const counterHeader = "x-headerglass-redrives"

// nestedResets are of frameworks that leave the dead-lettering to the broker, and keep their own state in a table.
func nestedResets() []edit {
	in := func(table, name string, kind editKind) edit {
		return edit{kind: kind, name: `"` + table + `".` + name, path: []fieldtable.Step{{Name: table}, {Name: name}}, value: "0"}
	}
	return []edit{
		in("rascal", "recovery", unsetValue), // it has the order to reject the message without running the handler
		in("rascal", "error", unsetValue),
		in("laravel", "attempts", resetValue),
	}
}

// resetForRetry undoes what the broker and the framework have recorded of a failure, so that the consumer sees the
// message as it did the first time.
func (p *preparer) resetForRetry(out *outgoing, s *splice) (reason string) {
	f := out.trail.failure
	if f != nil {
		if reason := p.resetBody(f, out); reason != "" {
			return reason
		}
	}
	for _, reset := range nestedResets() {
		if _, has := out.trail.headers.Get(reset.path[0].Name); has && !slices.ContainsFunc(p.Edits.list, reset.samePath) {
			if reset.kind == unsetValue {
				reset.shown = actionplan.DropFailureHeader
			}
			s.edits = append(s.edits, reset)
		}
	}
	retries := edit{kind: resetValue, name: "retries", path: topLevel("retries"), value: "0"}
	if f != nil && f.Convention == "celery" && !slices.ContainsFunc(p.Edits.list, retries.samePath) {
		s.edits = append(s.edits, retries)
	}
	routing := s.drop
	s.count = true
	s.edits = append(s.edits, p.Edits.list...)
	s.properties = p.Edits.properties
	s.drop = func(name string) bool {
		return routing(name) || stamps.Named(name) || name == "x-death" || name == "x-deduplication-header" ||
			strings.HasPrefix(name, "x-first-death-") || strings.HasPrefix(name, "x-last-death-") || (f != nil && f.Resets(name))
	}
	return ""
}

// resetBody deals with what a framework keeps in the body. A count in JSON stays, since encoding that anew could
// change more than the count.
func (p *preparer) resetBody(f *query.Failure, out *outgoing) (reason string) {
	const bodySizeAt = 4 // in a content header, after the class and the weight
	const stays = " in the body cannot be reset, so a second failure gets fewer retries or none"
	var counts struct {
		Headers struct {
			Redeliveries json.RawMessage `json:"MT-Redelivery-Count"`
		}
		Options struct{ Retries int }
	}
	switch body, exact := f.ResetBody(out.body); {
	case !exact:
		out.note("warning: Symfony's stamps cannot be removed from the body exactly, so Symfony discards the message if it fails again")
	case !bytes.Equal(body, out.body):
		out.body, out.header = body, bytes.Clone(out.header)
		binary.BigEndian.PutUint64(out.header[bodySizeAt:], uint64(len(body)))
		out.note("remove the stamps of the failure from the body")
	}
	switch f.Convention {
	case "easynetq":
		if err := unwrapEasyNetQ(out); err != nil && p.censor != nil {
			return "its EasyNetQ wrapper cannot be read" // the error may quote the body
		} else if err != nil {
			return "its EasyNetQ wrapper cannot be read: " + err.Error()
		}
	case "masstransit":
		if bytes.Contains(out.body, []byte("MT-Redelivery-Count")) && json.Unmarshal(out.body, &counts) == nil && counts.Headers.Redeliveries != nil {
			out.note("note: MassTransit's redelivery count" + stays)
		}
	case "dramatiq":
		if json.Unmarshal(out.body, &counts) == nil && counts.Options.Retries > 0 {
			out.note("note: Dramatiq's count of retries" + stays)
		}
	}
	return ""
}
