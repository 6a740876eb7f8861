package archive

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// minHeldBody is how much of a body is searched even if less is kept. Whether a member is a property can depend on a
// member "headers" that comes much later. It is RabbitMQ's default max_message_size.
const minHeldBody = 16 << 20

// heldMessage is a message whose record is not begun, because its body decides what the record says is redacted.
type heldMessage struct {
	active   bool
	delivery wire.Delivery
	received time.Time
	removed  []Span
	body     []byte
}

// holdsBack reports whether a message may repeat a redacted value in its body, or its body in a header. A shelf has
// redacted the body already, or else has it from a release that did not. That may be the only copy, and stays as it is.
func (w *Writer) holdsBack(d *wire.Delivery, removed []Span) bool {
	if w.a.former.Load() != nil {
		return true
	}

	r := w.a.cfg.Redact
	return (r.EditsBodies() || r.MayQuoteBody(d)) && w.a.cfg.Shelf == nil && d.BodySize > 0 && !slices.Contains(removed, BodySpan())
}

func (h *heldMessage) begin(d *wire.Delivery, received time.Time, removed []Span) {
	buffers := h.delivery
	h.delivery = *d
	h.delivery.ConsumerTag = append(buffers.ConsumerTag[:0], d.ConsumerTag...)
	h.delivery.Exchange = append(buffers.Exchange[:0], d.Exchange...)
	h.delivery.RoutingKey = append(buffers.RoutingKey[:0], d.RoutingKey...)
	h.delivery.Header = append(buffers.Header[:0], d.Header...)

	h.active = true
	h.received = received
	h.removed = append(h.removed[:0], removed...)
	h.body = h.body[:0]
}

func (h *heldMessage) end() {
	h.active = false
	if cap(h.body)+cap(h.delivery.Header) > keepScratch {
		*h = heldMessage{}
	}
}

// hold adds to the body of the held message.
func (w *Writer) hold(chunk []byte) {
	h := &w.held
	limit := max(w.a.cfg.BodyLimit, w.a.WholeBodyLimit(), minHeldBody)
	room := int(min(h.delivery.BodySize, uint64(limit))) - len(h.body) // #nosec G115 -- within limit
	h.body = append(h.body, chunk[:min(len(chunk), room)]...)
}

// release redacts the body of the held message, and writes its record.
func (w *Writer) release() {
	h := &w.held
	h.active = false
	w.reportFormer()
	marks, secrets := w.blanker.redactBody(&h.delivery, h.body)
	w.begin(&h.delivery, h.received, append(h.removed, marks...), secrets)
	w.Body(h.body)
	h.end()
}

// LosesWhole is [Redactor.LosesWhole] for the message in progress, once all of its body has arrived.
func (w *Writer) LosesWhole() bool {
	return w.losesHeader || (w.held.active && w.blanker.losesWhole(&w.held.delivery, w.held.body))
}
