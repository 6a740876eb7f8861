package archive

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// FormerMessage is a message as the archive would have it after [Redaction.Former].
type FormerMessage struct {
	Seq      uint64
	Received time.Time
	wire.Delivery
	Body []byte
}

type formerWatch struct {
	redactor *Redactor
	each     func(*FormerMessage)
}

// WatchFormer is for a store with the fingerprints of an older release. Those cover repeats that the archive's messages
// have lost. The writer calls each before readers can see the message, and each must not keep it.
//
// Nothing is called without a redaction, or with a shelf, which gets the messages first.
func (a *Archive) WatchFormer(each func(*FormerMessage)) {
	if a.cfg.Redact != nil && a.cfg.Shelf == nil {
		a.former.Store(&formerWatch{a.Redactor().Former(), each})
	}
}

// reportFormer is called while the held message is as it arrived.
func (w *Writer) reportFormer() {
	watch := w.a.former.Load()
	if watch == nil {
		return
	}

	h := &w.held
	m := FormerMessage{Seq: w.seg.base + uint64(w.seg.n.Load()), Received: h.received, Delivery: h.delivery}
	m.Header = slices.Clone(m.Header)
	if !w.a.RedactsBodies() && !slices.Contains(h.removed, BodySpan()) {
		m.Body = slices.Clone(h.body)
	}

	if _, ofBody := watch.redactor.RedactMessage(&m.Delivery, m.Body); slices.Contains(ofBody, BodySpan()) {
		m.Body = nil
	}
	m.Body = m.Body[:min(len(m.Body), max(w.a.cfg.BodyLimit, 0))]
	watch.each(&m)
}
