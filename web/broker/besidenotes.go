package broker

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const sampleEffect = "Sampled messages are requeued within 250 ms, are marked redelivered, and may be reordered."

// report publishes what the session does, and what the user can ask for.
func (b *besideSession) report(ctx context.Context) {
	a := b.a
	samples := a.copy == nil || a.schedule.left > 0
	wantsQueue := samples || (b.backlogDue && b.unread > 0)
	status := besideStatus{
		active:        true,
		unread:        uint64(max(b.unread, 0)),
		asking:        wantsQueue && b.asks() && !a.countAccepted.Load(),
		sampleOffered: !a.schedule.fresh && (b.refusal == nil || b.asks()),
	}

	if samples {
		status.sampling = &source.Sampling{Last: a.schedule.last, Repeats: b.refusal == nil && b.noRepeat() == ""}
		status.sampling.CopyQuestion = a.copyRetry.question
		status.notes = b.sampleNotes()
	}
	if wantsQueue && b.refusal != nil && !b.asks() {
		status.notes = append(status.notes, "The messages in the queue are not read: "+sentence(b.refusal.Msg))
	}
	b.explorer.observe(ctx, b)
	if b.explorer.note != "" {
		status.notes = append(status.notes, b.explorer.note)
	}

	a.publish(status)
	a.showCopy()
	if b.attempt.consumed.IsZero() {
		b.attempt.consumed = b.c.now()
		b.c.status.beside()
	}
}

func (b *besideSession) sampleNotes() (notes []string) {
	a := b.a
	switch {
	case b.refusal != nil:
	case a.copy != nil:
		notes = append(notes, "The queue is sampled beside the copy. "+sampleEffect)
	case a.adaptive():
		notes = append(notes, "This is a sample, because the queue has a consumer. "+sampleEffect)
	default:
		notes = append(notes, "This is a sample, because the queue has a consumer and its messages expire. "+sampleEffect)
	}

	if why := b.noRepeat(); why != "" && b.refusal == nil {
		notes = append(notes, fmt.Sprintf("Further samples are taken only on request: %s.", why))
	}
	if a.adaptive() && a.copy == nil {
		notes = append(notes, "A copy would show the whole traffic, but there is none: "+sentence(a.copyRetry.reason))
	}
	return notes
}

// sentence adds a full stop where there is none.
func sentence(text string) string { return strings.TrimSuffix(text, ".") + "." }

// explorerWatch notices that a queue's only consumer is another headerglass.
type explorerWatch struct {
	askedAt     time.Time
	application bool // the queue has one, so there is no need to ask again
	note        string
}

func (w *explorerWatch) observe(ctx context.Context, b *besideSession) {
	if w.application || time.Since(w.askedAt) < observeEvery {
		return
	}
	w.askedAt = time.Now()

	listed := b.listConsumers(ctx)
	w.application = listed.applications > 0
	w.note = ""
	if !w.application && listed.explorers > 0 && listed.unacked > 0 && b.counts.others > 0 {
		w.note = otherExplorerNote(listed.unacked)
	}
}
