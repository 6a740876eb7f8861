package archive

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Redactor removes from content headers what an archive removes, for a store that keeps them before
// or beside it. One goroutine at a time may use it.
type Redactor struct{ blanker *blanker }

// Redactor returns one that works as a does.
func (a *Archive) Redactor() *Redactor {
	return &Redactor{newBlanker(a.cfg.Redact, a.cfg.Dialect, fieldtable.Dialects())}
}

// RedactsBodies reports whether Config.Redact has $body. A store before or beside the archive must
// then keep no part of a body either.
func (a *Archive) RedactsBodies() bool { return a.cfg.Redact.removesBody() }

// Redact overwrites a content header payload where values are to be removed, and returns where that
// is, in order. See Redaction.
func (r *Redactor) Redact(payload []byte) []Span { return r.redact(payload, nil) }

func (r *Redactor) redact(payload []byte, ofBody []repeats.Secret) []Span {
	if r.blanker == nil {
		return nil
	}
	r.blanker.find(payload, ofBody)
	removed := slices.Clone(r.blanker.removed)
	r.blanker.apply(payload)
	return removed
}

// RedactMessage is Redact for d.Header, and also overwrites values in the body. body may be only the
// beginning, or nil if neither [Redaction.EditsBodies] nor [Redaction.MayQuoteBody] asks for it.
//
// ofBody has [BodyValuesSpan] if there were such values. It has [BodySpan] if the body may hold one and cannot be
// edited, as when it is compressed: the caller must then drop it.
func (r *Redactor) RedactMessage(d *wire.Delivery, body []byte) (ofHeader, ofBody []Span) {
	var secrets []repeats.Secret
	if r.blanker != nil && len(body) > 0 {
		ofBody, secrets = r.blanker.redactBody(d, body)
	}
	return r.redact(d.Header, secrets), ofBody
}

// Formers returns a Redactor for each of [Redaction.Formers].
func (r *Redactor) Formers() (formers []*Redactor) {
	if r.blanker == nil {
		return nil
	}

	for _, former := range r.blanker.Formers() {
		formers = append(formers, &Redactor{newBlanker(former, r.blanker.dialect, fieldtable.Dialects())})
	}
	return formers
}

// LosesWhole reports whether redaction removes a whole wrapper or body that it cannot edit, and so more than the
// patterns ask for.
func (r *Redactor) LosesWhole(d *wire.Delivery, body []byte) bool {
	return r.blanker != nil && r.blanker.losesWhole(d, body)
}

// KeepingRepeats returns a copy of a content header payload without the values that the patterns name, but with their
// repeats. Older histories have the fingerprint of that. It returns nil if no pattern is for headers or properties.
func (r *Redactor) KeepingRepeats(payload []byte) []byte {
	if r.blanker == nil || !r.blanker.namesValues() {
		return nil
	}

	r.blanker.findNamed(payload)
	payload = slices.Clone(payload)
	for _, f := range r.blanker.fills {
		if !f.repeat {
			f.apply(payload)
		}
	}
	return payload
}

// unite merges spans of a payload of size octets. Those of b are in no particular order and may be
// out of range.
func unite(a, b []Span, size int) []Span {
	all := slices.Clone(a)
	for _, s := range b {
		s.From, s.To = max(s.From, wire.ContentHeaderFixed), min(s.To, size)
		if s.From < s.To {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(x, y Span) int { return cmp.Compare(x.From, y.From) })
	return mergeSpans(all)
}
