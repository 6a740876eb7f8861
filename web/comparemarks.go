package web

import (
	"cmp"
	"strings"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/compare"
	"github.com/headerglass/headerglass/web/sources"
)

// currentMarks takes the [address.Stamp] off each key that has one. It leaves out a key whose number has passed to
// another message, and returns a note for it.
func (s *Server) currentMarks(v sources.View, marks []string) (current, notes []string) {
	for i, mark := range marks {
		text, _, stamped := strings.Cut(mark, "@")
		keys, err := compareKeys([]string{text})
		if !stamped || err != nil || len(keys) != 1 || i >= compare.Max {
			current = append(current, mark) // the caller reports what is wrong with it
			continue
		}

		m, err := v.Get(sources.Key{Source: cmp.Or(keys[0].Source, s.primaryName()), Seq: keys[0].Seq})
		if err == nil && mark != text+address.Stamp(m.Received()) {
			notes = append(notes, "The marked message "+words(keys[0])+" is no longer stored. Another message has its number now.")
			continue
		}
		current = append(current, text)
	}
	return current, notes
}
