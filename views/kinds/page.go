// Package kinds draws the kinds of messages that there are, and what has changed among them.
package kinds

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Page is the kinds of messages under a filter and in a range.
type Page struct {
	shell.Frame
	Groups []Family
	// Changes is what is different, where two sides are compared.
	Changes Changes
	// Deaths are why the messages died; none: they have not.
	Deaths []query.Facet
	// More is how many kinds are not shown.
	More int
	// Matched counts the messages, Against those of the other side where two are Compared. Other
	// counts messages of kinds that were too many to be told apart.
	Matched, Against, Other uint64
	Compared                bool
	// Complete: everything was looked at.
	Complete bool
	// Agreed: there is a contract that headers are held against.
	Agreed bool
	// Oldest and Newest are when messages kept were received; zero: none is kept. Width is the time
	// of each part of a line of arrivals.
	Oldest, Newest time.Time
	Width          time.Duration
	// Rise is when the messages became more frequent, or zero.
	Rise time.Time
	// NoTime counts the matches that have no time.
	NoTime query.Count
	// Hints are about the filter and the time range.
	Hints []query.Note
}

// Kind is messages with the same publisher, exchange, type and layout.
type Kind struct {
	Values [len(query.Kind{}.Values)]query.KindValue
	Fields []archive.ShapeField // of the layout
	// Broken: the layout ends where it is damaged. Shaped is false where the layout is not known.
	Broken, Shaped bool
	Tally
	Example address.Key
}

// Tally is how many messages there are of something, and when.
type Tally struct {
	Count, Against, Damaged uint64 // Count and Damaged are of this side
	First, Last             time.Time
	Bars                    []uint32
}

func (t *Tally) add(other Tally) {
	t.Count += other.Count
	t.Against += other.Against
	t.Damaged += other.Damaged
	if t.First.IsZero() || (!other.First.IsZero() && other.First.Before(t.First)) {
		t.First = other.First
	}
	if other.Last.After(t.Last) {
		t.Last = other.Last
	}
	if t.Bars == nil {
		t.Bars = make([]uint32, len(other.Bars))
	}
	for i, n := range other.Bars[:min(len(other.Bars), len(t.Bars))] {
		t.Bars[i] += n
	}
}

// news says that something is on one side only.
func (t Tally) news(compared bool) string {
	switch {
	case !compared:
		return ""
	case t.Against == 0:
		return "new"
	case t.Count == 0:
		return "gone"
	}
	return ""
}

// Family is the kinds of one publisher, exchange and type.
type Family struct {
	Values [len(query.Kind{}.Values)]query.KindValue
	Tally
	Kinds []Kind
	// More is how many of its layouts are not shown.
	More int
}

const (
	maxFamilies = 60 // shown
	maxLayouts  = 6  // of each
	maxRows     = 150
	maxNames    = 10 // of a layout
)

// Group puts kinds together by publisher, exchange and type, those with the most messages first.
// more is how many kinds are left out, so that a page stays readable.
func Group(all []Kind, compared bool) (list []Family, more int) {
	at := map[[len(query.Kind{}.Values)]query.KindValue]int{}
	for _, k := range all {
		i, ok := at[k.Values]
		if !ok {
			i = len(list)
			at[k.Values] = i
			list = append(list, Family{Values: k.Values})
		}
		list[i].add(k.Tally)
		list[i].Kinds = append(list[i].Kinds, k)
	}
	// What is new or gone is what was asked for.
	order := func(a, b Tally) int {
		fresh := func(t Tally) int {
			if t.news(compared) != "" {
				return 0
			}
			return 1
		}
		return cmp.Or(cmp.Compare(fresh(a), fresh(b)), cmp.Compare(b.Count, a.Count), cmp.Compare(b.Against, a.Against))
	}
	slices.SortStableFunc(list, func(a, b Family) int { return order(a.Tally, b.Tally) })
	rows := 0
	for i := range list {
		f := &list[i]
		slices.SortStableFunc(f.Kinds, func(a, b Kind) int { return order(a.Tally, b.Tally) })
		keep := min(maxLayouts, len(f.Kinds), max(0, maxRows-rows))
		if i >= maxFamilies {
			keep = 0
		}
		if keep == 0 {
			more += len(f.Kinds)
		} else {
			f.More = len(f.Kinds) - keep
		}
		f.Kinds = f.Kinds[:keep]
		rows += keep
	}
	return slices.DeleteFunc(list, func(f Family) bool { return len(f.Kinds) == 0 }), more
}

// filter is the condition that the messages of a family match; "" where a value is too long.
func (f Family) filter() string {
	var all []string
	for i, operand := range query.KindOperands() {
		one := f.Values[i].Filter(operand)
		if one == "" {
			return ""
		}
		all = append(all, one)
	}
	return strings.Join(all, " AND ")
}

// publisher is who published the messages, as they say.
func (f Family) publisher() (name, user query.KindValue) {
	name, user = f.Values[query.KindAppID], f.Values[query.KindUserID]
	if !name.Set {
		return user, query.KindValue{}
	}
	return name, user
}

// spark is the line of arrivals, 4 units a step and 16 high.
func (t Tally) spark() string {
	top := max(1, slices.Max(append(t.Bars, 0)))
	var b strings.Builder
	for i, n := range t.Bars {
		if i == 0 {
			b.WriteByte('M')
		} else {
			b.WriteByte('L')
		}
		b.WriteString(strconv.Itoa(i*4) + " ")
		y := 15
		if n > 0 {
			y = 14 - int(13*uint64(n)/uint64(top))
		}
		b.WriteString(strconv.Itoa(y))
	}
	return b.String()
}

// share is the part of a side's messages that a count is, in words.
func share(part, whole uint64) string {
	if whole == 0 {
		return "–"
	}
	return kit.Percent(part, whole)
}

// maxMoments is how many moments are offered to compare at.
const maxMoments = 8

// Moments are round times between two others, at most eight, the latest first.
func Moments(oldest, newest time.Time, zone *time.Location) []time.Time {
	if oldest.IsZero() || !oldest.Before(newest) {
		return nil
	}
	width := query.BarWidth(newest.Sub(oldest), maxMoments+1)
	_, offset := newest.In(zone).Zone()
	shift := time.Duration(offset) * time.Second
	var list []time.Time
	for at := newest.Add(shift).Truncate(width).Add(-shift); at.After(oldest); at = at.Add(-width) {
		if at.Before(newest) && len(list) < maxMoments {
			list = append(list, at)
		}
	}
	return list
}

// moment is a time as a person says it, among others over a span.
func moment(t time.Time, span time.Duration, zone *time.Location) string {
	layout := "15:04"
	switch {
	case span > 20*time.Hour:
		return kit.ZonedTime(t, zone, kit.ToMinute)
	case t.Second() != 0:
		layout = "15:04:05"
	}
	return t.In(zone).Format(layout)
}

// span is the time within which a moment must be unambiguous. The messages without a time may be of today.
func (p Page) span() time.Duration {
	if p.NoTime.Matched > 0 && p.Now.After(p.Newest) {
		return p.Now.Sub(p.Oldest)
	}
	return p.Newest.Sub(p.Oldest)
}

// noTimeLink leads to the messages that have no time. This page also counts those that have left their queue.
func (p Page) noTimeLink() string {
	links := p.Links.WithLeft(p.Links.State.Left || p.Broker.Left > 0)
	links.State.Since = time.Time{}
	return links.And(query.WithoutTime)
}

// since is the moment that the page compares at.
func (p Page) since() string {
	return moment(p.Links.State.Since, p.span(), p.Links.State.Location())
}
