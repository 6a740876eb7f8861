package sources

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Hints say what a filter or a path may have meant. The page, the API, commands and plans all get them from a [Hinter].
// A hint never changes what a filter selects.
type Hints []query.Note

// Lines returns each hint as one line of text.
func (hints Hints) Lines() (lines []string) {
	for _, hint := range hints {
		line := hint.Text
		for i, filter := range hint.Readings {
			if i == 0 {
				line += " Did you mean: " + filter
			} else {
				line += "  Or: " + filter
			}
		}
		lines = append(lines, line)
	}
	return lines
}

func (hints Hints) String() string { return strings.Join(hints.Lines(), "\n") }

// Keys returns a short text for each hint, by which a client that asks again and again knows those that it has shown.
func (hints Hints) Keys() (keys []string) {
	for _, hint := range hints {
		keys = append(keys, fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(lastingPart(hint)))))
	}
	return keys
}

// lastingPart leaves out what changes as more messages are read: examples, and how many messages lack a path.
func lastingPart(hint query.Note) string {
	const keyWords = 4

	if len(hint.Readings) > 0 {
		return strings.Join(hint.Readings, "\n")
	}
	for _, subject := range [...]string{" message has ", " none has "} {
		if _, path, ok := strings.Cut(hint.Text, subject); ok {
			return path
		}
	}
	words := strings.Fields(strings.TrimLeft(hint.Text, "0123456789,"))
	return strings.Join(words[:min(len(words), keyWords)], " ")
}

// Outcome is what a query has found.
type Outcome struct {
	Matched bool
	// Decided says that no message is undecided, which spares the search for truncated bodies.
	Decided bool
}

const (
	sampledBodyFields = 200
	// longestSuggestion keeps hints small enough for a response header.
	longestSuggestion = 1000
)

// Hinter collects the evidence for hints from messages that are read in parts. One goroutine uses it at a time.
type Hinter struct {
	query  Query
	filter *query.Filter // as it was written; nil if there is nothing to hint at
	keys   []string
	probes []*query.Filter

	evidence query.Evidence
	names    nameTotals
	read     bool // a source was read, though it may be empty
	sampled  int
	scratch  query.Scratch

	untimed       Untimed
	truncated     uint64
	moreTruncated bool // counting them has timed out
}

// NewHinter returns a Hinter for the filter of q, and for the paths that it shows, sorts by or counts.
func NewHinter(q Query) *Hinter {
	h := &Hinter{query: q, evidence: query.Evidence{Written: q.written, Streamed: true, Unattended: q.Unattended}}

	filter := q.Filter
	if q.written != "" || q.Clock != nil { // a suggestion must not repeat the cause or the time range
		filter, _ = query.Compile(q.written)
	}
	if filter == nil || (filter.MatchesAll() && len(q.named) == 0 && q.counted == nil) {
		return h
	}

	h.filter = filter
	h.keys = filter.Keys()
	h.probes = filter.TimesAsText()
	h.evidence.Values = filter.NewValueSample()
	h.evidence.Values.UseSourceNames(Name)
	for _, path := range q.named {
		h.addPath(path, false)
	}
	if q.counted != nil {
		h.addPath(q.counted, true)
	}
	return h
}

func (h *Hinter) addPath(path *query.Operand, counted bool) {
	h.evidence.Values.AddOperand(path, counted)
	if exists, err := query.Compile("EXISTS(" + path.String() + ")"); err == nil {
		h.keys = append(h.keys, exists.Keys()...)
	}
}

// Hints returns the hints for a query that has run on v.
func (v View) Hints(ctx context.Context, q Query, found Outcome) Hints {
	return v.cachedHints(&q, found, func() Hints { return v.computeHints(ctx, q, found) })
}

func (v View) computeHints(ctx context.Context, q Query, found Outcome) Hints {
	h := NewHinter(q)
	h.evidence.Streamed = false
	h.AddView(ctx, v, found)
	return h.Hints()
}

// Hint returns what can be said of a query without matches from its text alone, or "". [View.Hints] knows more.
func (q *Query) Hint() string { return NewHinter(*q).Hints().String() }

// AddView adds messages on which the query has run. It takes at most the time of one page.
func (h *Hinter) AddView(ctx context.Context, v View, found Outcome) {
	h.evidence.Matched = h.evidence.Matched || found.Matched
	if h.filter == nil {
		return
	}

	h.untimed.Add(v.Untimed(ctx, h.query))

	ctx, cancel := context.WithTimeout(ctx, v.Budget())
	defer cancel()

	h.read = true
	h.evidence.Messages += v.Kept()
	h.names.add(v.Names())
	h.sampleBodies(ctx, v)

	r := h.query.request()
	r.IncludeDamaged = false
	r.Limit = 1
	r.Budget = v.Budget()
	h.probeTimes(func(probe *query.Filter) bool {
		p, err := v.look(ctx, probe, r)
		return err != nil || len(p.Messages) > 0 || !p.Complete // the warning is true even if no example was found in time
	})

	if !h.evidence.Matched && !found.Decided && h.filter.NamesBody() {
		h.countTruncated(ctx, v)
	}
	h.sampleValues(ctx, v)
}

// sampleBodies takes the newest bodies, or the oldest if those were not read.
func (h *Hinter) sampleBodies(ctx context.Context, v View) {
	for _, oldest := range []bool{false, true} {
		if !h.wantsBody() {
			return
		}

		r := scanRequest{PageRequest: query.PageRequest{Limit: SampledBodies}}
		r.Ascending = oldest
		if oldest {
			r.Over = make(Position, len(v.members))
		}
		sample, _ := v.look(ctx, v.set.all, r) // hints can do without
		for _, m := range sample.Messages {
			if len(m.Body()) > 0 {
				h.addBody(m)
			}
		}
		if h.sampled > 0 {
			return
		}
	}
}

// AddMessage adds one message with its whole body.
func (h *Hinter) AddMessage(m archive.Message) {
	if h.filter == nil {
		return
	}

	h.evidence.Messages++
	encoded, _ := m.Unwrapped().HeaderTable()
	dialect := h.query.Dialect
	if dialect == nil {
		dialect = fieldtable.Lenient()
	}
	for fields := fieldtable.View(encoded, dialect).Scan(); fields.Next(); {
		if _, known := h.names.at[string(fields.Name())]; !known {
			value := fields.Value()
			h.names.add([]archive.KeyCount{{Key: string(fields.Name()), Count: 1, Tags: map[byte]uint64{value.Tag(): 1}}})
		}
	}

	if h.wantsBody() {
		h.addBody(m)
	}
	h.evidence.Values.Add(m, dialect)
	h.probeTimes(func(probe *query.Filter) bool { return probe.Match(m, dialect, &h.scratch) == query.Yes })
}

// Untimed sums up [View.Untimed] of the views that were added.
func (h *Hinter) Untimed() Untimed { return h.untimed }

// StopShort says that the source has more messages than were added.
func (h *Hinter) StopShort() { h.evidence.Partial = true }

func (h *Hinter) probeTimes(matches func(*query.Filter) bool) {
	h.evidence.TimesAsText = h.evidence.TimesAsText || slices.ContainsFunc(h.probes, matches)
}

// wantsBody reports whether the fields of another body could explain a name in the filter.
func (h *Hinter) wantsBody() bool {
	if h.sampled >= SampledBodies {
		return false
	}

	missing := func(key string) bool {
		_, known := h.names.at[key]
		return !known
	}
	return slices.ContainsFunc(h.keys, missing)
}

func (h *Hinter) addBody(m archive.Message) {
	h.sampled++
	h.evidence.BodyPaths = append(h.evidence.BodyPaths, query.BodyPaths(m, sampledBodyFields)...)
}

// countTruncated counts the undecided messages of which only a part of the body is stored.
func (h *Hinter) countTruncated(ctx context.Context, v View) {
	r := h.query.whole()
	r.IncludeDamaged = true
	r.Ascending = true
	r.Limit = maxLook
	r.Budget = v.Budget()
	r.Over = make(Position, len(v.members))

	for r.Over != nil {
		p, err := v.look(ctx, h.query.Filter, r)
		if err != nil {
			h.moreTruncated = true
			return
		}

		for _, m := range p.Messages {
			if uint64(len(m.Body())) < m.BodySize() {
				h.truncated++
			}
		}
		r.Over = p.Next
	}
}

// Hints returns the hints for the views that were added. Beside matches, it has only likely mistakes.
func (h *Hinter) Hints() Hints { return h.hints(!h.evidence.Matched) }

// PlanHints is Hints for an action. It names every path that no message has, because a test for the absence of
// one selects the whole queue.
func (h *Hinter) PlanHints(matched bool) Hints {
	h.evidence.Matched = matched
	h.evidence.Unattended = false
	h.evidence.EveryNote = true
	h.read = true
	return h.hints(true)
}

func (h *Hinter) hints(everyName bool) Hints {
	if h.filter == nil {
		if corrections := query.Corrections(h.query.written); corrections != nil {
			return corrections
		}
		if word, lone := query.Lone(h.query.written, nil); lone { // such as 4711, which is not even a valid name
			return Hints{{Text: "A bare word is not searched for here.", Readings: []string{(&query.Input{Typed: word}).AsText(time.Time{})}}}
		}
		if text, isText := query.PlainText(h.query.written, nil); isText && len(text) < longestSuggestion {
			search := (&query.Input{Typed: text}).AsText(time.Time{})
			return Hints{{Text: "Plain text is not searched for here.", Readings: []string{search}}}
		}
		return nil
	}

	if h.read && h.evidence.Messages == 0 { // without messages, every name is missing
		return nil
	}

	e := h.collected(everyName)
	hints := append(h.untimed.hints(), h.filter.NearMisses(e)...)
	for i := range hints {
		hints[i].Readings = slices.DeleteFunc(hints[i].Readings, func(filter string) bool { return len(filter) > longestSuggestion })
	}

	if h.truncated > 0 && !e.Matched {
		hints = append(hints, h.truncatedHint())
	}
	return hints
}

func (h *Hinter) collected(everyName bool) query.Evidence {
	e := h.evidence
	e.Names = h.names.all
	e.EveryName = everyName && e.Messages > 0
	return e
}

func (h *Hinter) truncatedHint() query.Note {
	text := plural.Of(h.truncated, "message") + plural.Verb(h.truncated, " has", " have") +
		" a truncated body, and may match in the part that is not stored. Read the queue again with a higher body limit."
	if h.moreTruncated {
		text = "At least " + text
	}
	return query.Note{Text: text}
}
