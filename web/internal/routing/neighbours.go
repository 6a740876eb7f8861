package routing

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// LeadsTo returns the queues that messages of an exchange can reach, by name, also through other exchanges and
// alternate ones. known is false if there may be others.
func (m *Model) LeadsTo(exchange string) (queues []string, known bool) {
	seen := map[destination]bool{}
	pending := []destination{{exchange, true}}
	for len(pending) > 0 {
		at := pending[0]
		pending = pending[1:]
		if seen[at] {
			continue
		}
		seen[at] = true

		if !at.isExchange {
			queues = append(queues, at.name)
		} else if x := m.exchanges[at.name]; x != nil {
			pending = append(pending, m.destinationsOf(x)...)
		}
	}

	slices.Sort(queues)
	return queues, m.Complete()
}

func (m *Model) destinationsOf(x *indexedExchange) (all []destination) {
	for _, b := range x.bindings {
		if !m.leadsToCopy(b) {
			all = append(all, destination{b.Destination, b.ToExchange})
		}
	}
	for _, alternate := range x.Alternates {
		if alternate.Set {
			all = append(all, destination{alternate.Value, true})
		}
	}
	return all
}

// DescribeBindings returns the bindings of a queue to the exchanges of applications. It is nil if they are unknown.
// What a binding wants of a redacted header is hidden, since every message in the queue has that value. r may be nil.
func (m *Model) DescribeBindings(queue string, r *archive.Redaction) []source.Binding {
	if m.facts.Bindings == nil || m.queues[queue] == nil {
		return nil
	}

	described := []source.Binding{}
	for _, b := range m.BindingsOf(queue) {
		if x := m.exchanges[b.Source]; !x.ForRedrives {
			described = append(described, source.Binding{Exchange: b.Source, Match: matchOf(b, x.Type, r)})
		}
	}

	slices.SortFunc(described, func(a, b source.Binding) int {
		return cmp.Or(cmp.Compare(a.Exchange, b.Exchange), cmp.Compare(a.Match, b.Match))
	})
	return slices.Compact(described)
}

func matchOf(b *Binding, exchangeType string, r *archive.Redaction) string {
	switch {
	case exchangeType == Fanout:
		return ""
	case exchangeType != Headers:
		return cmp.Or(b.Key, `""`)
	case b.ArgumentsUnknown:
		return "(its arguments cannot be read)"
	}

	var arguments []string
	for scan := fieldtable.View(b.Arguments, fieldtable.RabbitMQ()).Scan(); len(b.Arguments) > 0 && scan.Next(); {
		value := scan.Value()
		text := string(value.AppendText(nil))
		switch kind := value.Kind(); {
		case r.RedactsHeader(scan.Name()) && string(scan.Name()) != "x-match":
			text = "(redacted)"
		case r != nil && (kind == fieldtable.KindTable || kind == fieldtable.KindArray): // a redacted name may be inside
			text = "(" + describe(value) + ")"
		case kind == fieldtable.KindLongStr: // the string "2" does not match the number
			text = strconv.Quote(valueText(value))
		}
		arguments = append(arguments, string(scan.Name())+" = "+text)
	}
	return strings.Join(arguments, ", ")
}
