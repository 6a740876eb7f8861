package query

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// A header's fields are counted in the scan that counts its values. Doing so for a body would parse every object twice,
// so the names in bodies come from the newest matches.
const (
	maxSampledBodies = 200
	// maxSampleBytes ends a sample of large bodies early. It counts them decompressed.
	maxSampleBytes = 4 << 20
	// sampleGrace is the time for a sample after the values have used up theirs, so that an object opens at once.
	sampleGrace = 20 * time.Millisecond
)

// BodySample describes the messages that the names of a body's fields were taken from.
type BodySample struct {
	Messages uint64
	// NotJSON of their bodies have another format or cannot be decoded, Cut end before their JSON does, and Redacted were removed.
	NotJSON, Cut, Redacted uint64
}

// IsBodyField reports whether o is a path into a JSON body.
func (o *Operand) IsBodyField() bool { return o.condition.testsBodyField() }

// BrowseBody lists the outermost fields of JSON bodies, as [Parts.Browse] lists those of an object. It reads only a sample,
// which is all that the facet counts. If ctx ends first, its error comes with what was found so far.
func (p Parts) BrowseBody(ctx context.Context, c Choices, want Browsing) (Facet, Options, error) {
	whole, _ := CompileOperand("$" + bodyProperty) // it is valid
	f := Facet{Operand: whole.text}
	b := optionBuilder{facet: &f, browsing: &want}

	var err error
	f.Explain, err = b.sampleFields(ctx, p, whole)
	b.addFields(whole, c)

	f.Matched = b.Sample.Messages
	f.Complete = err == nil
	f.Values = nil
	return f, b.Options, err
}

// sampleFieldsAfterCount is sampleFields after a count of values that has ended with err. It returns the first error.
func (b *optionBuilder) sampleFieldsAfterCount(ctx context.Context, p Parts, of *Operand, err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), sampleGrace)
		defer cancel()

		_, _ = b.sampleFields(grace, p, of) // the facet is partial in any case
	} else if err == nil {
		_, err = b.sampleFields(ctx, p, of)
	}
	return err
}

// sampleFields adds the fields of the objects at an operand to the facet. The parts share the sample equally.
func (b *optionBuilder) sampleFields(ctx context.Context, p Parts, of *Operand) (all Explain, err error) {
	browsed := browsedValues{search: b.browsing.Search}
	sampler := fieldSampler{
		path:    of.condition.body.steps,
		counter: facetCounter{table: heavy.New[struct{}](maxDistinct, nil), browser: browsed.newBrowser()},
	}

	for i := 0; i < len(p) && err == nil; i++ {
		var sampled sample
		sampled, err = p[i].sampleNewest(ctx, max(maxSampledBodies/len(p), 1), maxSampleBytes/len(p), sampler.add)
		all.Add(sampled.Explain)
	}

	b.Sample = &sampler.BodySample
	b.facet.Bounded = b.facet.Bounded || sampler.counter.table.Overflowed()
	for _, entry := range sampler.counter.table.Entries() {
		field := facetValueOf(entry.Key)
		field.Count = entry.Count
		b.facet.Values = append(b.facet.Values, field)
	}
	return all, err
}

// fieldSampler gives the names in bodies to the counter of a table's names, which searches and bounds them.
type fieldSampler struct {
	BodySample

	path    []body.Step
	counter facetCounter
	walker  fieldWalker
}

// sample says how the newest matches were read. isFull is set if a limit may have left out older ones.
type sample struct {
	Explain

	isFull bool
}

// sampleNewest shows the newest matches to add, which returns how much of size each has used.
func (p Part) sampleNewest(ctx context.Context, messages, size int, add func(archive.Message, *fieldtable.Dialect) int) (sample, error) {
	const untilContextEnds = time.Hour

	r := p.Request
	r.Limit = messages
	r.Bytes = size
	r.Budget = untilContextEnds
	page, err := p.Filter.Page(ctx, p.Snapshot, r)

	for i := 0; i < len(page.Messages) && size > 0; i++ {
		size -= add(page.Messages[i], orLenient(r.Dialect))
	}
	return sample{page.Explain, len(page.Messages) == messages || size <= 0}, err
}

// add returns the size of the decoded body.
func (f *fieldSampler) add(m archive.Message, d *fieldtable.Dialect) (size int) {
	f.Messages++
	if m.BodyRedacted() {
		f.Redacted++
		return 0
	}

	w := &f.walker
	w.open(m, d)
	text := w.bodyContent()
	if len(text.Bytes) == 0 && text.Whole {
		return 0
	}

	hasNames := false
	f.counter.browser.field = 0
	whole := w.walkBody(text, f.path, func() body.Next {
		if w.isElement() {
			return body.Enter
		}

		hasNames = true
		if name := w.level().name; len(f.path) < maxSteps && len(name) <= maxFacetText && f.counter.browser.finds(name) {
			f.counter.addField(name, fieldTraits(w.tag(), byte(w.depth()-1)), 1) // #nosec G115 -- below maxSteps
		}
		return body.Skip
	})

	switch {
	case whole:
	case uint64(len(m.Body())) < m.BodySize() && len(text.Bytes) == 0, !text.Whole && beginsLikeJSON(text.Bytes):
		f.Cut++
	case !hasNames:
		f.NotJSON++
	}
	return len(text.Bytes)
}

func beginsLikeJSON(text []byte) bool {
	text = bytes.TrimLeft(text, " \t\r\n")
	return len(text) > 0 && (text[0] == '{' || text[0] == '[')
}
