package archive

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// FormerMessage is a message as the archive would have it after one of [Redaction.Formers].
type FormerMessage struct {
	Seq      uint64
	Received time.Time
	wire.Delivery
	Body []byte
}

type formerWatch struct {
	redactors []*Redactor
	each      func(*FormerMessage)
}

// WatchFormer is for a store with the fingerprints of an older release. Those cover repeats that the archive's messages
// have lost. The writer calls each once for every such release, before readers can see the message. each must not keep it.
//
// Nothing is called without a redaction, or with a shelf, which gets the messages first.
func (a *Archive) WatchFormer(each func(*FormerMessage)) {
	if a.cfg.Redact != nil && a.cfg.Shelf == nil {
		a.former.Store(&formerWatch{a.Redactor().Formers(), each})
	}
}

// reportFormer is called while the held message is as it arrived.
func (w *Writer) reportFormer() {
	watch := w.a.former.Load()
	if watch == nil {
		return
	}

	h := &w.held
	for _, redactor := range watch.redactors {
		m := FormerMessage{Seq: w.seg.base + uint64(w.seg.n.Load()), Received: h.received, Delivery: h.delivery}
		m.Header = slices.Clone(m.Header)
		if !slices.Contains(h.removed, BodySpan()) {
			m.Body = slices.Clone(h.body)
		}

		_, ofBody := redactor.RedactMessage(&m.Delivery, m.Body)
		if w.a.RedactsBodies() || slices.Contains(ofBody, BodySpan()) {
			m.Body = nil
		}
		m.Body = m.Body[:min(len(m.Body), max(w.a.cfg.BodyLimit, 0))]
		watch.each(&m)
	}
}
