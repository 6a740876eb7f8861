package opened

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
)

// foldDeathSummary returns the rows with one in place of the broker's summary of x-death. It keeps them apart where
// somebody is looking at bytes or sizes, and where one of them is unusual.
func (b *treeBuilder) foldDeathSummary() []Node {
	isSummary := func(n Node) bool { return n.Kind == NodeField && n.Level == 1 && facts.IsDeathSummary(n.Path) }
	unusual := func(n Node) bool {
		return isSummary(n) && (n.Container || n.Duplicate != "" || n.Repeated > 0 || n.Hint != "" || n.usualType != "")
	}
	state, first := b.Links.State, slices.IndexFunc(b.nodes, isSummary)
	if first < 0 || state.Tab == tabRaw || state.Each || state.BySize || state.Packs || state.Bytes != (archive.Span{}) ||
		slices.ContainsFunc(b.nodes, unusual) || !slices.ContainsFunc(b.nodes, func(n Node) bool { return n.Path == "x-death" }) {
		return b.nodes
	}
	folded := Node{Kind: nodeFolded, Level: 1, Offset: b.nodes[first].Offset, Hidden: len(b.nodes)}
	folded.URL = b.Links.Opened(b.Key, func(q *address.State) { q.Each = true })
	rest := slices.DeleteFunc(b.nodes, isSummary)
	folded.Hidden -= len(rest)
	return slices.Insert(rest, first, folded)
}
