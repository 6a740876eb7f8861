// Package preview chooses the columns of a list of messages and reads their cells, for pages and terminals.
package preview

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listwidth"
)

const (
	// SampleSize is how many messages settle the choice.
	SampleSize = 50

	bodyPath = "$body"
	// matchPath names the column that shows where each message has the searched text.
	matchPath = "$match"
)

// Request describes a list.
type Request struct {
	// Filter may be nil.
	Filter *query.Filter
	// Chosen are the user's columns. They replace those that would tell the messages apart.
	Chosen []*query.Operand
	// SortedBy is the path of the sort key, or "".
	SortedBy  string
	DialectOf func(archive.Message) *fieldtable.Dialect
	// Secret keys the digests in an encoded layout, so that nobody can test a guess against them.
	Secret string
	// Page is nil unless the list is in a browser.
	Page *Page
	// Traffic is nil unless the list is all traffic.
	Traffic *Traffic
}

// Column is one column of a list.
type Column struct {
	Path string
	// Rank orders the columns by importance, from 0. A narrow list keeps the lowest.
	Rank int
	// Required is set if the user cannot remove the column, such as the body or a filter's key.
	Required bool
	// Filtered is set if the filter names the column's field.
	Filtered bool
	// Operand is nil for a column whose field differs by message.
	Operand *query.Operand
	// NarrowOnly is set for a column that stands in for those that a narrow list hides.
	NarrowOnly bool
	// Tags are the wire types of the values. The caller sets them, and Encode keeps them.
	Tags []byte
	// Size is the narrowest list of a page that shows the column.
	Size listwidth.Size
	// Width is what the values need, in steps, and LaptopWidth what they get in a window of 1280 pixels.
	Width, LaptopWidth int
	// WholeWidth is what they need with their shared parts.
	WholeWidth int

	// leastWidth is what the short values need.
	leastWidth int
	// hasReserve is set if the widths also suit [Page.Others].
	hasReserve bool
	// isDisplaced is set while a filter's column has the place of this one.
	isDisplaced bool
	origin      origin

	// prefix and suffix are what all values of the sample share.
	prefix, suffix sharedPart
	keepsEnd       bool
	// lead is how the excerpts of all bodies begin.
	lead sharedPart
	// uncut makes the excerpt the whole value.
	uncut bool
}

// Layout is the columns of a list. It is safe for concurrent use.
type Layout struct {
	Columns []Column

	request     Request
	highlighter *query.Highlighter
	types       []Column // that the column anyTypePath merges
	// decodesBody is set if the user has asked for the body. Otherwise a row decodes only a body that is not text.
	decodesBody bool
	// searchDigest identifies the searches under which the columns were chosen, and filterDigest the previous list's filter.
	searchDigest, filterDigest string
}

func newLayout(r Request) *Layout {
	l := &Layout{request: r, highlighter: &query.Highlighter{}}
	if r.Filter != nil {
		l.highlighter = r.Filter.Highlighter()
	}

	l.decodesBody = slices.Contains(l.highlighter.Operands(), bodyPath) || l.ChosenIndex(bodyPath) >= 0
	return l
}

// ChosenIndex returns the index of a path among the user's columns, or -1.
func (l *Layout) ChosenIndex(path string) int {
	return slices.IndexFunc(l.request.Chosen, func(o *query.Operand) bool { return o.String() == path })
}

func (l *Layout) has(path string) bool { return l.column(path) != nil }

// column returns nil if there is none. The pointer is valid until a column is added or removed.
func (l *Layout) column(path string) *Column {
	if i := slices.IndexFunc(l.Columns, func(c Column) bool { return c.Path == path }); i >= 0 {
		return &l.Columns[i]
	}
	return nil
}

// add appends a column, unless its path is invalid or already there.
func (l *Layout) add(c Column) {
	if c.Path == anyTypePath {
		c.Required = true
		l.types = typeColumns()
	} else if c.Path == checksumPath {
		c.Required = true
	} else if c.Path == reachedPath {
		if l.request.Traffic == nil {
			return
		}
	} else if c.Path != matchPath {
		operand, err := query.CompileOperand(c.Path)
		if err != nil {
			return
		}
		c.Operand, c.Path = operand, operand.String()
	}

	if !l.has(c.Path) {
		l.Columns = append(l.Columns, c)
	}
}
