package kinds

import (
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

// Changes is what is different between the two sides of a page, the largest difference first.
type Changes struct {
	List []Change
	// More is how many are not shown.
	More int
	// Looked is how many of the Names had their values compared.
	Looked, Names int
	Complete      bool
}

// Change is a header, one of its types, or a value of a header or property, whose share changed.
type Change struct {
	Operand        string // as a filter names it
	Tag            byte   // the type; 0: it is about no type
	Value          *query.FacetValue
	Says           string // an explanation in words, instead of Tag and Value
	Filter         string // the condition for its messages; "": it cannot be written
	Count, Against uint64
}

// MaxChanges is how many changes a page shows.
const MaxChanges = 60

// word says what became of it.
func (c Change) word() string {
	switch {
	case c.Against == 0 && c.Count > 0:
		return "appeared"
	case c.Count == 0:
		return "disappeared"
	}
	return "changed"
}

// points is the difference of the shares in points of a hundred.
func (c Change) points(p Page) string {
	tenths := (int64(1000*c.share(c.Count, p.Matched)+0.5) - int64(1000*c.share(c.Against, p.Against)+0.5))
	sign := "+"
	if tenths < 0 {
		sign, tenths = "−", -tenths
	}
	if tenths >= 100 || tenths%10 == 0 {
		return sign + kit.Num(int((tenths+5)/10))
	}
	return sign + strconv.FormatInt(tenths/10, 10) + "." + strconv.FormatInt(tenths%10, 10)
}

func (c Change) share(part, whole uint64) float64 {
	if whole == 0 {
		return 0
	}
	return float64(part) / float64(whole)
}

// width is a share as a part of 100.
func (c Change) width(part, whole uint64) string {
	return strconv.Itoa(int(100*c.share(part, whole) + 0.5))
}

// link leads to the messages of a change, on the side that has them.
func (c Change) link(p Page) string {
	if c.Filter == "" {
		return ""
	}
	links := p.Links
	switch {
	case links.State.Against == "" && c.Count > 0:
		links.State.From = links.State.Since
	case links.State.Against == "":
		links.State.To = links.State.Since
	case c.Count == 0:
		links.State.Q, links.State.Key = links.State.Against, ""
	}
	links.State.Since = time.Time{}
	if p.NoTime.Matched > 0 && links.State.Against == "" {
		return links.And(query.Conjoin(c.Filter, query.WithTime))
	}
	return links.And(c.Filter)
}
