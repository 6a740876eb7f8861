package archive

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// This file finds the headers that quote a redacted text or the body, as an exception's message does.

// MinQuoted is the length from which a redacted text is also removed where a header quotes it.
const MinQuoted = repeats.MinSecret

// quotation is what one walk through a content header has collected for that search.
type quotation struct {
	secrets []repeats.Secret
	texts   []repeats.Range // of the payload, in order
	names   [][]byte        // for each text, that of its field or array
}

func (q *quotation) reset() {
	clear(q.secrets) // they keep a message in memory
	clear(q.names)
	q.secrets = q.secrets[:0]
	q.texts = q.texts[:0]
	q.names = q.names[:0]
	if cap(q.secrets)+cap(q.texts) > keepScratch {
		*q = quotation{}
	}
}

func (q *quotation) addSecret(text []byte) {
	q.secrets = repeats.AppendSecret(q.secrets, repeats.Secret{Text: text})
}

// addText notes a text that stays. Other dialects would find the same bytes again.
func (b *blanker) addText(name []byte, payload Span) {
	if b.reading == b.dialect && payload.To-payload.From >= repeats.MinSecret {
		b.quotation.texts = append(b.quotation.texts, repeats.Range(payload))
		b.quotation.names = append(b.quotation.names, name)
	}
}

// findVerbatim follows findNamed. ofBody are the secrets of the message's body.
func (b *blanker) findVerbatim(payload []byte, ofBody []repeats.Secret) {
	q := &b.quotation
	if b.keepsQuotes() {
		return
	}

	q.secrets = append(q.secrets, ofBody...)
	if b.release == thisRelease {
		q.secrets = repeats.AppendCredentials(q.secrets)
	}

	var edits []repeats.Edit
	text := 0
	judged := -1 // the text that isFact is about
	isFact := false
	for _, e := range repeats.FindVerbatim(payload, q.texts, q.secrets) {
		for q.texts[text].To < e.To {
			text++
		}
		if judged != text {
			judged = text
			isFact = repeats.IsFact(q.names[text], payload[q.texts[text].From:q.texts[text].To])
		}

		if !isFact {
			edits = append(edits, e)
			b.removed = append(b.removed, Span{e.From, e.To})
		}
	}

	// Where they overlap, the edit of a JSON value comes last, because it keeps the JSON valid.
	b.edits = slices.Insert(b.edits, 0, edits...)
}

const (
	// quotedBodyBytes tell a body from any other text of a message.
	quotedBodyBytes = 4 << 10
	// quotedMembersBytes of a body are searched for the members that a header may quote.
	quotedMembersBytes = 1 << 20
)

// NeededOfBody is how many bytes of a body a reader must pass on, even if none is kept, so that the body or its members
// are found where a header quotes them. r may be nil.
func (r *Redaction) NeededOfBody() int {
	switch {
	case r == nil:
	case r.namesMembers() && !r.body:
		return quotedMembersBytes
	case r.body:
		return quotedBodyBytes
	}
	return 0
}

// MayQuoteBody reports whether the body is redacted, and a header is long enough to quote it. A store must then keep it
// in memory for [Redactor.RedactMessage]. r may be nil.
func (r *Redaction) MayQuoteBody(d *wire.Delivery) bool {
	return r.removesBody() && !r.keepsQuotes() && fitsHeader(d)
}

func fitsHeader(d *wire.Delivery) bool {
	return repeats.MinSecret <= d.BodySize && d.BodySize <= uint64(len(d.Header))
}

// wholeBodySecret is for a body that is removed. body may be only its beginning.
func wholeBodySecret(d *wire.Delivery, body []byte) []repeats.Secret {
	if !fitsHeader(d) {
		return nil
	}

	missing := max(int(d.BodySize)-len(body), 0) // #nosec G115 -- it fits the header
	return repeats.AppendSecret(nil, repeats.Secret{Text: body, Missing: missing})
}

// Hides reports whether redacting s makes a placeholder of v, which ends at the offset end. A text is still read if s is
// only a part of it.
func (s Span) Hides(v *fieldtable.Value, end int) bool {
	payload := Span{end - len(v.Raw()), end}
	if s.From >= payload.To || payload.From >= s.To {
		return false
	}

	_, isText := v.Text()
	_, isBytes := v.Bytes()
	isPart := payload.From <= s.From && s.To <= payload.To && s != payload
	return !isPart || (!isText && !isBytes)
}
