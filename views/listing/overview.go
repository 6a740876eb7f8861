package listing

import (
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Source is a line of the overview of several sources.
type Source struct {
	Name string // as addresses have it
	source.Status
	// OfQueue is false for an exchange. The status of a copy tells that only while it is bound.
	OfQueue bool
	// Arrivals are the messages received in equal parts of the last minutes, the oldest first.
	Arrivals []uint64
	Damaged  uint64
	// Layouts is how many header layouts are new; negative: that is not known.
	Layouts int
}

// reads is what is read and how, in a few words.
func (s Source) reads() string {
	words := map[source.Mode]string{
		source.Peek:   "peek at queue ",
		source.Drain:  "drain queue ",
		source.Copy:   "copy of exchange ",
		source.Stream: "stream ",
		source.Replay: "file ",
		source.Demo:   "queue ",
	}
	switch {
	case s.Mode == source.Copy && s.OfQueue:
		words[source.Copy] = "copy of queue "
	case s.OnlySamples():
		words[source.Peek] = "sample of queue "
	}
	name := s.Status.Name
	if name == "" {
		name = s.Name
	}
	return words[s.Mode] + kit.VisibleText([]byte(name))
}

func onlyQueues(all []Source) bool {
	return !slices.ContainsFunc(all, func(s Source) bool { return !s.OfQueue })
}

// rate is a dash for a source that has stopped.
func (s Source) rate() string {
	if s.Resumable {
		return "–"
	}
	return kit.Rate(s.Kept.Rate)
}

// waiting is how many messages the broker has ready; a dash where it was not asked.
func (s Source) waiting() string {
	if s.ObservedAt.IsZero() {
		return "–"
	}
	return kit.Num(s.Ready)
}

// layouts is how many layouts are new; a dash where that is not known.
func (s Source) layouts() string {
	if s.Layouts < 0 {
		return "–"
	}
	return kit.Num(s.Layouts)
}

func (s Source) stateClass() string { return shell.StatusClass(s.Status) }

// spark is the line of arrivals, 4 units a step and 16 high.
func (s Source) spark() string {
	var top uint64
	for _, n := range s.Arrivals {
		top = max(top, n)
	}
	var b strings.Builder
	for i, n := range s.Arrivals {
		if i == 0 {
			b.WriteByte('M')
		} else {
			b.WriteByte('L')
		}
		b.WriteString(strconv.Itoa(i * 4))
		b.WriteByte(' ')
		y := 15
		if n > 0 {
			y = 14 - int(13*float64(n)/float64(top))
		}
		b.WriteString(strconv.Itoa(y))
	}
	return b.String()
}
