package opened

import (
	"slices"
)

// maxOpenRows is how many rows a table or array may put before the next header. One entry of x-death fits.
const maxOpenRows = 10

// collapseLarge marks the headers that start collapsed. Damage and duplicates are never hidden.
func collapseLarge(nodes []Node) {
	irregular := func(n Node) bool { return n.Damaged || n.Duplicate != "" || n.Repeated > 0 }

	header := 0
	for next := 1; next < len(nodes); next++ {
		if nodes[next].Level > 1 {
			continue
		}

		inside := nodes[header+1 : next]
		nodes[header].collapsed = len(inside) > maxOpenRows && !slices.ContainsFunc(inside, irregular)
		header = next
	}
}

// splitNotes returns the notes on a value's line, and those that a click reveals: the first guess and what follows it.
func (v Value) splitNotes() (certain, guessed []Note) {
	first := slices.IndexFunc(v.Notes, func(n Note) bool { return n.Guess })
	if first < 0 {
		return v.Notes, nil
	}

	return v.Notes[:first], v.Notes[first:]
}

// hasDetails reports whether a row has more to show than its line.
func (n Node) hasDetails() bool {
	_, guessed := n.Value.splitNotes()

	return len(guessed) > 0 || n.Value.Clipped || n.Value.All != nil || n.Value.JSON != nil || n.Hint != "" || n.Value.isPage() ||
		n.Value.unpacked != nil || len(n.Value.Dump) > 1
}

// isPage reports whether a text is shown by itself, a page at a time.
func (v Value) isPage() bool { return v.From > 0 || v.To > 0 }
