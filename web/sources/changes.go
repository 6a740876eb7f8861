package sources

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
	"github.com/headerglass/headerglass/web/sources/internal/explain"
)

// Changes is what is different between two sides, the largest difference of shares first.
type Changes struct {
	List []Change
	// Matched counts the messages of the side, Against those of the one that it is compared with.
	Matched, Against uint64
	// Looked is how many names and properties had their values compared, Names how many there are.
	Looked, Names int
	Complete      bool
}

// Change is a header that is there more often or less often, or one of its types, or a value of a
// header or property, or an explanation such as those of failures.
type Change struct {
	// Operand is the header or property as a filter names it.
	Operand string
	// Tag is the type that the change is about; Value the value. Neither: it is about the header's
	// being there, with one of Tags.
	Tag   byte
	Value *query.FacetValue
	Tags  map[byte]uint64
	// Says is what an explanation says of Operand, such as "is null, was a number". It is empty for other changes.
	Says   string
	filter string
	// Count and Against are the messages of either side.
	Count, Against uint64
}

// Filter writes the condition for the messages that the change is about, "" where a value is too
// long to be written out.
func (c *Change) Filter() string {
	switch {
	case c.Says != "":
		return c.filter
	case c.Value != nil:
		return c.Value.Filter(c.Operand)
	case c.Tag != 0:
		is, _ := query.TypeConditions(c.Operand, c.Tag)
		return is
	}
	return query.Presence(c.Operand, c.Tags)
}

// comparedNames is how many header names have their values compared, the most frequent first.
const comparedNames = 60

// ChangesOf compares the matches of two queries: the names of headers, their types, and the values of properties and
// headers, until ctx is done or limit is over. The explainer of failures adds what it finds in other fields, those of
// the body too, and rules out the headers that follow the clock. What differs no more than chance may is left out,
// and so are values that nearly each message has another of. It waits its turn as Find does.
func (v View) ChangesOf(ctx context.Context, of, against Query, limit time.Duration) (Changes, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return Changes{}, err
	}
	defer end()
	var c Changes
	names, err := v.matchedNames(ctx, of.Filter, of.whole())
	if err != nil {
		return c.inPart(err)
	}
	others, err := v.matchedNames(ctx, against.Filter, against.whole())
	c.Matched, c.Against = names.Matched, others.Matched
	if err != nil {
		return c.inPart(err)
	}
	if c.Matched == 0 || c.Against == 0 {
		c.Complete = true
		return c, nil
	}
	operands := c.names(names.Keys, others.Keys)
	if len(v.snaps) > 1 {
		operands = append([]string{"$source"}, operands...)
	}
	c.Names = len(operands)

	sampled, err := explain.Compare(ctx, [2]explain.Side{
		{Parts: v.parts(of.Filter, of.whole()), Count: c.Matched},
		{Parts: v.parts(against.Filter, against.whole()), Count: c.Against},
	})
	if err != nil {
		return c.inPart(err)
	}

	operands = slices.DeleteFunc(operands, func(name string) bool { return slices.Contains(sampled.Clocks, name) })
	c.Looked = c.Names - len(operands)
	for _, name := range operands {
		operand, err := query.CompileOperand(name)
		if err != nil {
			return c, err
		}
		one, err := v.facet(ctx, of.Filter, of.whole(), operand, query.AllOrNone)
		if err != nil {
			return c.inPart(err)
		}
		other, err := v.facet(ctx, against.Filter, against.whole(), operand, query.AllOrNone)
		if err != nil {
			return c.inPart(err)
		}
		c.Looked++
		c.values(one, other)
	}

	c = c.sorted()
	explained, err := sampled.Count(ctx, c.lists)
	for _, d := range explained {
		c.List = append(c.List, Change{Operand: d.Path, Says: d.Says, filter: d.Filter, Count: d.Counts[0], Against: d.Counts[1]})
	}
	if err != nil {
		return c.inPart(err)
	}

	c.Complete = true
	return c.sorted(), nil
}

// lists reports whether a change is about a field, under this name or another.
func (c *Changes) lists(path string) bool {
	other := strings.NewReplacer("$failure.", "$", contrast.PublisherPath, "$app_id").Replace(path)
	return slices.ContainsFunc(c.List, func(one Change) bool { return one.Operand == path || one.Operand == other })
}

// inPart is what was found before the time was over.
func (c Changes) inPart(err error) (Changes, error) {
	if errors.Is(err, context.DeadlineExceeded) {
		return c.sorted(), nil
	}
	return c, err
}

// sorted leaves out what chance may cause among so many comparisons, and puts the largest differences first. Of
// equal ones, that a header is there comes before what it has. A name or a type that only one side has always counts.
func (c Changes) sorted() Changes {
	comparisons := len(c.List)
	c.List = slices.DeleteFunc(c.List, func(one Change) bool {
		return (one.Value != nil || one.Count > 0 && one.Against > 0) && !c.shares(&one).Significant(comparisons)
	})
	rank := func(of Change) int {
		switch {
		case of.Value != nil || of.Says != "":
			return 2
		case of.Tag != 0:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(c.List, func(a, b Change) int {
		return cmp.Or(
			cmp.Compare(math.Abs(c.shares(&b).Difference()), math.Abs(c.shares(&a).Difference())),
			cmp.Compare(rank(a), rank(b)), strings.Compare(a.Operand, b.Operand),
		)
	})
	return c
}

func (c *Changes) shares(of *Change) contrast.Shares {
	return contrast.Shares{In: float64(of.Count), InTotal: float64(c.Matched), Out: float64(of.Against), OutTotal: float64(c.Against)}
}

// properties are those whose values are compared. Identifiers and times are none.
func properties() []string {
	return []string{
		"$exchange", "$routing_key", "$app_id", "$user_id", "$type", "$content_type", "$content_encoding",
		"$priority", "$delivery_mode", "$redelivered",
	}
}

// names compares names and types, and returns what is left to compare the values of.
func (c *Changes) names(some, others []archive.KeyCount) (operands []string) {
	both := map[string]*[2]archive.KeyCount{}
	var order []string
	for side, keys := range [][]archive.KeyCount{some, others} {
		for _, k := range keys {
			if both[k.Key] == nil {
				both[k.Key] = new([2]archive.KeyCount)
				order = append(order, k.Key)
			}
			both[k.Key][side] = k
		}
	}
	slices.SortStableFunc(order, func(a, b string) int {
		return cmp.Compare(both[b][0].Count+both[b][1].Count, both[a][0].Count+both[a][1].Count)
	})
	operands = properties()
	if both["x-death"] != nil {
		operands = append(operands, "x-death[0].reason", "x-death[0].queue")
	}
	before := len(operands)
	for _, name := range order {
		a, b := both[name][0], both[name][1]
		here := Change{Operand: query.Name([]byte(name)), Count: a.Count, Against: b.Count, Tags: a.Tags}
		if here.Count == 0 {
			here.Tags = b.Tags
		}
		c.List = append(c.List, here)
		if here.Count == 0 || here.Against == 0 { // whatever it has came or went with it
			continue
		}
		c.types(here.Operand, a, b)
		if len(operands)-before < comparedNames {
			operands = append(operands, here.Operand)
		}
	}
	return operands
}

func (c *Changes) types(operand string, a, b archive.KeyCount) {
	tags := map[byte]bool{}
	for tag := range a.Tags {
		tags[tag] = true
	}
	for tag := range b.Tags {
		tags[tag] = true
	}
	if len(tags) < 2 { // the name says it
		return
	}
	for tag := range tags {
		c.List = append(c.List, Change{Operand: operand, Tag: tag, Count: a.Tags[tag], Against: b.Tags[tag]})
	}
}

// values compares the values of one operand. Where most of many values are on one side only, they
// change all the time, as the numbers of orders do, and that is no news.
func (c *Changes) values(some, others query.Facet) {
	if each(some) || each(others) {
		return
	}
	counts := map[query.FacetValue]*Change{} // by the value with no count
	for side, f := range []query.Facet{some, others} {
		for _, value := range f.Values {
			n := value.Count
			value.Count = 0
			one := counts[value]
			if one == nil {
				one = &Change{Operand: f.Operand, Value: &value}
				counts[value] = one
			}
			if side == 0 {
				one.Count = n
			} else {
				one.Against = n
			}
		}
	}
	lone := 0 // values of one side only
	for _, one := range counts {
		if one.Count == 0 || one.Against == 0 {
			lone++
		}
	}
	if len(counts) > fewValues && lone > len(counts)/2 {
		return
	}
	for _, one := range counts {
		c.List = append(c.List, *one)
	}
}

// fewValues is how many values a name may have that are told even if each is another one.
const fewValues = 20

// each reports whether nearly each message has a value of its own, or there are too many to be told
// apart.
func each(f query.Facet) bool {
	return f.Bounded || f.Other > 0 || len(f.Values) > fewValues && uint64(len(f.Values)) > f.With/2
}
