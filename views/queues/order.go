package queues

import (
	"cmp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/views/address"
)

// column is what a URL calls a column of the tables.
type column string

const (
	byName     column = "name"
	byVHost    column = "vhost"
	byFeeders  column = "fed"
	byGrowth   column = "growth"
	bySettings column = "settings"
	byType     column = "type"
	byUse      column = "use"
	byIn       column = "in"
	byOut      column = "out"
	byAge      column = "age"
	byMessages column = "messages"
)

const descendingSuffix = ":desc"

// Order is how the queues are sorted. The zero value has the fullest first.
type Order struct {
	by         column
	descending bool
}

// ParseOrder reads a column's name with an optional ":desc".
func ParseOrder(text string) (o Order, ok bool) {
	name, descending := strings.CutSuffix(text, descendingSuffix)
	o = Order{column(name), descending}
	return o, text == "" || o.by.isText() || slices.Contains([]column{byGrowth, byUse, byIn, byOut, byAge, byMessages}, o.by)
}

func (c column) isText() bool {
	return c == byName || c == byVHost || c == byFeeders || c == bySettings || c == byType
}

// among returns the order of a table that has these columns beside the common ones.
func (o Order) among(own ...column) Order {
	if slices.Contains(append(own, byName, byVHost, byAge, byMessages), o.by) {
		return o
	}
	return Order{byMessages, true}
}

// sortKey is a cell's value: a text or a number.
type sortKey struct {
	text   string
	number float64
	known  bool
}

func textKey(text string) sortKey { return sortKey{text: strings.ToLower(text), known: text != ""} }

func numberKey(number float64, known bool) sortKey { return sortKey{number: number, known: known} }

func rateKey(rate float64) sortKey { return numberKey(rate, rate > 0) }

func (c column) key(r *Row) sortKey {
	switch c {
	case byName:
		return textKey(r.Name)
	case byVHost:
		return textKey(r.VHost)
	case byFeeders:
		return textKey(fewNames(r.FedBy))
	case bySettings:
		return textKey(r.settings())
	case byGrowth:
		return numberKey(float64(r.Growth()), len(r.Depths) > 0)
	case byUse:
		return useKey(r)
	case byIn:
		return rateKey(r.In)
	case byOut:
		return rateKey(r.outRate())
	case byAge:
		return numberKey(-float64(r.FirstSent.UnixMilli()), !r.FirstSent.IsZero())
	default:
		return numberKey(float64(r.Depth()), !r.DepthUnknown)
	}
}

// useKey is greatest for the warning, and then counts the consumers.
func useKey(r *Row) sortKey {
	const warning = 1 << 32
	if r.stuck() {
		return numberKey(warning, true)
	}
	return sortKey{text: r.user(), number: float64(r.Consumers), known: r.use() != ""}
}

// sort puts empty cells last in both directions. Among equals the fullest is first, and then the name decides.
func (o Order) sort(rows []Row) {
	keys := make(map[[2]string]sortKey, len(rows))
	for i := range rows {
		keys[[2]string{rows[i].VHost, rows[i].Name}] = o.by.key(&rows[i])
	}

	slices.SortFunc(rows, func(a, b Row) int {
		first := o.compare(keys[[2]string{a.VHost, a.Name}], keys[[2]string{b.VHost, b.Name}])
		return cmp.Or(first, cmp.Compare(b.Depth(), a.Depth()), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name))
	})
}

func (o Order) compare(a, b sortKey) int {
	switch {
	case !a.known && !b.known:
		return 0
	case !a.known:
		return 1
	case !b.known:
		return -1
	case o.descending:
		a, b = b, a
	}
	return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.text, b.text))
}

// state is the value of aria-sort for a column.
func (o Order) state(c column) string {
	switch {
	case o.by != c:
		return "none"
	case o.descending:
		return "descending"
	}
	return "ascending"
}

func (o Order) arrow() string {
	if o.descending {
		return "▼"
	}
	return "▲"
}

// headings are those of one table.
type headings struct {
	links address.Links
	lists *lists
	table string
	order Order
}

func (h headings) id(c column) string { return h.table + "-" + string(c) }

// link sorts by a column: a text from A and a number from the greatest, or else the other way round than now.
func (h headings) link(c column) string {
	descending := !c.isText()
	if h.order.by == c {
		descending = !h.order.descending
	}

	sortby := string(c)
	if descending {
		sortby += descendingSuffix
	}
	empty := ""
	if h.lists.Empty {
		empty = "1"
	}
	return h.links.QueuesIn(h.lists.In, "name", h.lists.Find, "empty", empty, "sortby", sortby) + "#" + h.id(c)
}
