package listing

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
)

// KeyList is the panel of properties and header names. Nil Keys draws "no header names yet".
type KeyList struct {
	Keys     []archive.KeyCount
	Active   map[string]bool // the names that are part of the current filter
	Messages uint64          // what the counts are out of
	Damaged  uint64          // how many of these are damaged
	Partial  bool            // a filter or a time range leaves messages out
	InPart   bool            // the time limit ended the count
	More     int             // names left out of Keys
	Find     string          // what the names listed hold; "": all are listed
	// Traced says that some messages came through the firehose.
	Traced bool
	// Found are the nested and body fields whose names hold Find. No open table lists them again.
	Found query.FoundFields
	// Values says that the properties' values can be asked for.
	Values bool
	// Sourced says that the messages come from several sources, which are values like others.
	Sourced bool
	// SourceNoun is the label of that value; "" is "source".
	SourceNoun string
	// Properties are the names of the AMQP properties that occur, such as "message_id".
	Properties []string
	// Facets has the values of the open names, by their spelling in the URL.
	Facets map[string]*Facet
	// ListsBody says that the section Body is open. Body has its fields, unless there was no time to look for them.
	ListsBody bool
	Body      *Facet
	// Matches are the names of the filter's matches, if Keys and Messages count more messages than those.
	Matches *query.Names
	drawn   string // Keys as they are drawn, from Fit; "": not yet
	facet   *Facet // of the name that was opened last, from Fit
	chart   Histogram
}

// offeredProperty is a property, or what death left in a header, that the panel offers by itself.
type offeredProperty struct{ operand, label string }

// properties are those that tell messages apart as people do: by kind, by who sent them, by where
// they went and why they are here.
func (k KeyList) properties() []offeredProperty {
	if !k.Values {
		return nil
	}
	var offered []offeredProperty
	if k.Sourced {
		offered = append(offered, offeredProperty{"$source", cmp.Or(k.SourceNoun, "source")})
	}
	offered = append(offered, offeredProperty{"$exchange", "exchange"}, offeredProperty{"$routing_key", "routing key"})
	for _, name := range k.Properties {
		offered = append(offered, offeredProperty{"$" + name, name})
	}
	if slices.ContainsFunc(k.Keys, func(c archive.KeyCount) bool { return query.MarksFailure(c.Key) }) {
		offered = append(offered, offeredProperty{"$failure.queue", "origin queue"},
			offeredProperty{"$failure.reason", "failure reason"}, offeredProperty{"$failure.type", "exception"})
	}
	return offered
}

// lists reports whether the panel has a line for an operand; "" needs none.
func (k KeyList) lists(operand string) bool {
	isNamed := func(c archive.KeyCount) bool { return query.Name([]byte(c.Key)) == operand }
	return operand == "" || k.Found.Has(operand) ||
		slices.ContainsFunc(append(k.properties(), k.traceFields()...), func(p offeredProperty) bool { return p.operand == operand }) ||
		slices.ContainsFunc(k.Keys, isNamed)
}

// traceFields leaves out those that only repeat the message or the page.
func (k KeyList) traceFields() (offered []offeredProperty) {
	if !k.Values || !k.Traced {
		return nil
	}

	for _, name := range []string{"routed_queues", "user", "connection", "channel", "node"} {
		offered = append(offered, offeredProperty{"$trace." + name, name})
	}
	return offered
}

// keyCondition is the filter "has this header", whose name is given as a filter has it.
func keyCondition(name string, k archive.KeyCount) string { return query.Presence(name, k.Tags) }

// tagCount is how often a header had one type.
type tagCount struct {
	tag   byte
	count uint64
}

// tagCounts sorts types, the most frequent first.
func tagCounts(tags map[byte]uint64) []tagCount {
	counts := make([]tagCount, 0, len(tags))
	for tag, n := range tags {
		counts = append(counts, tagCount{tag, n})
	}
	slices.SortFunc(counts, func(a, b tagCount) int {
		return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.tag, b.tag))
	})
	return counts
}

// nameBytes is what a name takes as it is drawn, as a rule.
const nameBytes = 1 << 9

// Fit leaves out names, the rarest first, until the panel takes size bytes at most as it is drawn.
// f is the values of the name that was opened last; nil where they come from elsewhere.
func (k KeyList) Fit(
	ctx context.Context, f *Facet, h Histogram, links address.Links, size int,
) (KeyList, error) {
	to := linksOfNames(links)
	k.Keys = k.neededKeys(to)
	fits := k
	fits.Keys, fits.More = nil, k.More+len(k.Keys)
	k.facet, k.chart = f, h
	ctx = templ.InitializeContext(ctx) // once for all of them
	var drawn bytes.Buffer
	drawn.Grow(min(size, len(k.Keys)*nameBytes))
	items := make(map[string][]byte, len(k.Keys))
	for i, key := range k.Keys {
		before := drawn.Len()
		if err := keyItem(key, k, to).Render(ctx, &drawn); err != nil {
			return k, err
		}
		if len(to.open) > 0 && to.isOpen(query.Name([]byte(key.Key))) { // its values have a limit of their own
			size += drawn.Len() - before
		}
		if drawn.Len() > size {
			break
		}
		items[key.Key] = drawn.Bytes()[before:]
		fits.Keys, fits.More = k.Keys[:i+1], fits.More-1
	}

	var sorted strings.Builder
	sorted.Grow(drawn.Len())
	for _, name := range fits.displayOrder() {
		sorted.Write(items[name])
	}
	fits.drawn = sorted.String()
	return fits, nil
}

// A name is rare if fewer than one in rareOneIn messages have it.
const rareOneIn = 100

// displayOrder is alphabetical, because names that are sorted by count trade places as messages arrive. Rare names
// come last, so that hundreds of generated ones do not bury the others.
func (k KeyList) displayOrder() []string {
	var common, rare []string
	for _, key := range k.Keys {
		if key.Count*rareOneIn < k.Messages {
			rare = append(rare, key.Key)
		} else {
			common = append(common, key.Key)
		}
	}

	slices.Sort(common)
	slices.Sort(rare)
	return append(common, rare...)
}

// folds reports whether a name is shown only as a part of the broker's summary of deaths.
func (k KeyList) folds(name string) bool {
	return k.Find == "" && facts.IsDeathSummary(name) && !k.Active[name]
}

func (k KeyList) foldedNames() (n int) {
	for _, key := range k.Keys {
		if k.folds(key.Key) {
			n++
		}
	}
	return n
}
