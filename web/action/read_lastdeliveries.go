package action

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// lastDeliveries journals the held messages that their queue drops when they are requeued, whether they are selected
// or not, and also in a dry run.
//
// They get an entry of their own, a delete, and are logged as done as soon as they are read, because a kill requeues
// them too. Those that the action then takes are logged as restored, and the entry is removed if none is left.
type lastDeliveries struct {
	journal journal.Journal
	record  Record
	// limit is the x-delivery-count of a last delivery, or noLimit. assumed says that it is the broker's default.
	limit   int64
	assumed bool

	entry   *journal.Entry // nil until there is such a message
	lines   map[uint64]int // of the originals, by the tags that are still unacked
	saveErr error
}

const (
	noLimit = -1
	// defaultDeliveryLimit applies from RabbitMQ 4.0.
	defaultDeliveryLimit = 20
)

// These texts are a stored format. Nothing else marks the entries of lastDeliveries in the journals that users have,
// so another wording would change what --skip-sent sends.
const (
	droppedFilterPrefix = stamps.DeliveryCount + " >= "
	droppedMarker       = "on the last delivery, and left queue"
)

var errDropped = errors.New("messages have left their queue at its delivery limit")

func newLastDeliveries(j journal.Journal, of *Record) lastDeliveries {
	return lastDeliveries{journal: j, limit: noLimit, lines: map[uint64]int{}, record: Record{
		Format: journal.Format, Verb: Delete, User: of.User, UserName: of.UserName, Finished: true,
		Broker: of.Broker, Cluster: of.Cluster, VHost: of.VHost, Queue: of.Queue,
	}}
}

// droppedAtLimit tells such an entry from a delete that somebody has asked for.
func (r *Record) droppedAtLimit() bool {
	if r.Verb != Delete || !strings.HasPrefix(r.Filter, droppedFilterPrefix) {
		return false
	}

	result := r.ownResult()
	return result == nil || (len(result.Lines) == 1 && strings.Contains(result.Lines[0], droppedMarker))
}

func (l *lastDeliveries) expect(st source.Status) {
	mentions := func(risk source.Risk) bool {
		return slices.ContainsFunc(st.Preflight.Findings, func(f source.Finding) bool { return f.Risk == risk })
	}

	switch {
	case !mentions(source.RiskRedeliveryCount) && !mentions(source.RiskUnknownLimit):
	case st.DeliveryLimit > 0, found(st, source.RiskLowLimit):
		l.limit = int64(min(st.DeliveryLimit, math.MaxInt64))
	case mentions(source.RiskUnknownLimit) && st.Broker().AtLeast(4, 0):
		l.limit, l.assumed = defaultDeliveryLimit, true
	}
	l.record.Filter = fmt.Sprintf("%s%d", droppedFilterPrefix, l.limit)
}

func (l *lastDeliveries) add(m archive.Message) (err error) {
	if l.limit == noLimit {
		return nil
	}
	header, _ := headersOf(m).Get(stamps.DeliveryCount)
	count, _ := header.Int64()
	if count < l.limit || (count > l.limit && l.assumed) {
		return nil
	}

	if l.entry == nil {
		if l.entry, err = l.journal.Stage(); err != nil {
			return err
		}
	}
	o := journal.Original{Print: journal.FingerprintOf(m)}
	err = l.entry.AddOriginal(m, "", &o)
	l.lines[m.DeliveryTag()] = o.N
	return err
}

// possible reports whether reading brings messages closer to a limit.
func (l *lastDeliveries) possible() bool { return l.limit != noLimit }

func (l *lastDeliveries) atRisk() int { return len(l.lines) }

// save returns when the originals are on disk and can be restored.
func (l *lastDeliveries) save() error {
	if l.entry == nil || l.record.ID != "" {
		return l.saveErr
	}

	l.record.Planned = len(l.lines)
	l.saveErr = beginRecord(l.entry, &l.record)
	if l.saveErr == nil {
		l.saveErr = l.log(slices.Sorted(maps.Keys(l.lines)), journal.Done)
	}
	return l.saveErr
}

// taken is told of the messages that the action has acknowledged.
func (l *lastDeliveries) taken(tags []uint64) error {
	err := l.log(tags, journal.Restored)
	for _, tag := range tags {
		delete(l.lines, tag)
	}
	return err
}

func (l *lastDeliveries) log(tags []uint64, state journal.State) error {
	var events []journal.Event
	for _, tag := range tags {
		if line, last := l.lines[tag]; last {
			events = append(events, journal.Event{N: line, State: state})
		}
	}

	if events == nil {
		return nil
	}
	return l.entry.LogStates(events)
}

// warnings tells a plan of the messages that it does not rescue.
func (l *lastDeliveries) warnings() []string {
	if len(l.lines) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s on the last delivery. The queue drops or dead-letters those that this action does "+
		"not take, also after a dry run. Their originals are in the journal.", l.counted(" is", " are"))}
}

func (l *lastDeliveries) counted(one, many string) string {
	return plural.Of(len(l.lines), "message") + plural.Verb(len(l.lines), one, many)
}

// conclude is called after the requeue, and returns a line if messages were dropped. Where the limit is known, a count
// proves nothing against it, since arrivals can hide the loss.
func (l *lastDeliveries) conclude(accounted bool) string {
	switch {
	case l.entry == nil:
		return ""
	case len(l.lines) == 0, accounted && l.assumed:
		l.entry.Discard()
		return ""
	}
	defer l.entry.Close()

	line := fmt.Sprintf("%s %s %q when requeued", l.counted(" was", " were"), droppedMarker, l.record.Queue)
	if l.saveErr != nil {
		return fmt.Sprintf("%s: %v.", line, l.saveErr)
	}

	line += fmt.Sprintf(". To put the originals back: headerglass restore %s", l.record.ID)
	l.record.Runs = []Result{{
		Verb: Delete, User: l.record.User, UserName: l.record.UserName,
		Ended: time.Now(), Done: len(l.lines), Lines: []string{line},
	}}
	_ = l.entry.Save(&l.record) // the log is enough for a restore
	return line
}
