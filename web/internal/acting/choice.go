package acting

import (
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	errNothingChosen action.UsageError = "no message is chosen that an action can take; choose messages in the list"
	errChoiceGone    action.UsageError = "none of the chosen messages is known to be in the queue any more; clear the choice, and choose again"
	errChoiceSpread  action.UsageError = "the chosen messages are in several queues; choose those of one queue"
)

// rowValue is what the checkbox of a row sends in the field m, such as "orders:5@mfk2x1c0". The source is left out
// if there can be only one.
func rowValue(v sources.View, m archive.Message) string {
	return address.Key(v.Key(m)).String() + address.Stamp(m.Received())
}

// rowKey reads the source and the number in a rowValue.
func rowKey(value string) (key sources.Key) {
	number, _, _ := strings.Cut(value, "@")
	if name, rest, named := strings.Cut(number, ":"); named {
		key.Source, number = name, rest
	}
	key.Seq, _ = strconv.ParseUint(number, 10, 64) // no message has the number 0
	return key
}

// FillCheckboxes gives a value to the checkbox of each row that an action can take. The rows of l are those of ms.
func FillCheckboxes(all sources.View, ms []archive.Message, l *listing.List) {
	if !l.Checkboxes {
		return
	}

	filters := map[string]*query.Filter{}
	var scratch query.Scratch
	for i, m := range ms {
		name := all.Key(m).Source
		filter, known := filters[name]
		if !known {
			filter = choosable(all, name)
			filters[name] = filter
		}
		if filter != nil && filter.Match(m, nil, &scratch) == query.Yes {
			l.Rows[i].CheckboxValue = rowValue(all, m)
		}
	}
}

// choosable returns a filter for the messages of a source that an action can take one by one, or nil if it can take none.
func choosable(all sources.View, name string) *query.Filter {
	v, err := all.Alone(name)
	if err != nil || !readsQueue(v.Status()) {
		return nil
	}

	filter, err := query.Compile(lastSeenInQueue(v.Status()))
	if err != nil {
		return nil
	}
	return filter
}

// isFromList tells the fields m that the list sends from the plain numbers of a program. The list always sends an
// empty one, so that a form without a chosen row does not select by the filter.
func isFromList(values []string) bool {
	return slices.ContainsFunc(values, func(value string) bool { return value == "" || strings.Contains(value, "@") })
}

// chosenRows returns the messages that were chosen in the list. The plan counts those that are gone.
func chosenRows(all sources.View, values []string) ([]action.SourcePart, error) {
	values = slices.Compact(slices.Sorted(slices.Values(values)))
	values = slices.DeleteFunc(values, func(value string) bool { return value == "" })
	if len(values) == 0 {
		return nil, errNothingChosen
	}

	first := rowKey(values[0])
	inQueue := choosable(all, first.Source)
	v, err := all.Alone(first.Source)
	if err != nil || inQueue == nil {
		return nil, errChoiceGone
	}

	name, _ := v.Single()
	chosen := action.NewChosen(v.Archives()[0])
	var scratch query.Scratch
	for _, value := range values {
		key := rowKey(value)
		if key.Source != first.Source {
			return nil, errChoiceSpread
		}

		m, err := v.Get(sources.Key{Source: name, Seq: key.Seq})
		if err == nil && strings.HasSuffix(value, address.Stamp(m.Received())) && inQueue.Match(m, nil, &scratch) == query.Yes {
			chosen.Add(m)
		} else {
			chosen.AddMissing()
		}
	}
	if chosen.Len() == 0 {
		return nil, errChoiceGone
	}
	return []action.SourcePart{{Source: name, Chosen: chosen}}, nil
}
