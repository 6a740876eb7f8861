package broker

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/history"
)

// recordAhead bounds the memory of what has arrived and is not on disk yet. A single message may be
// larger.
const recordAhead = 64 << 20

// diskPatience is how long the reader waits for the disk, where what is not taken would have to be
// given back for nothing.
const diskPatience = 5 * time.Second

// recorded is a delivery on its way to disk.
type recorded struct {
	record      *history.Record // nil: it is passed over
	tag         uint64
	redelivered bool
	look        uint32 // of peek
	size        int64  // its weight when it arrived; sealing changes that
	place
}

// recorder writes the deliveries of one connection to disk, on a goroutine of its own, as many with
// one transaction as have arrived meanwhile, and then into the archive. The reader never waits for
// it: the broker sends no more than the prefetch ahead of the acknowledgements, and when that is
// too much, what follows is not taken and given back.
type recorder struct {
	c        *Consumer
	sink     *sink
	redactor *archive.Redactor
	formers  []*archive.Redactor // for peekedByOlderRelease
	in       chan recorded
	waiting  atomic.Int64 // bytes of what was offered and is not on disk
	quit     chan struct{}
	once     sync.Once
	done     sync.WaitGroup

	room   chan struct{} // a token says that some of what was waiting is on disk
	writer *archive.Writer

	noStream *Error // what to say when a message of a stream has no offset

	// The delivery in progress.
	record *history.Record
	place  place

	dedup deduplicator
}

func newRecorder(c *Consumer, s *sink) *recorder {
	sp := &recorder{
		c:        c,
		sink:     s,
		redactor: c.cfg.Archive.Redactor(),
		// two subscriptions overlap when one takes the other's place
		in:       make(chan recorded, 2*c.cfg.Prefetch),
		quit:     make(chan struct{}),
		room:     make(chan struct{}, 1),
		writer:   c.cfg.Archive.Writer(),
		dedup:    deduplicator{before: c.delivered, sink: s},
		noStream: c.refuseNoStream(),
	}
	sp.formers = sp.redactor.Formers()
	s.holds = c.holds
	sp.done.Go(sp.run)
	return sp
}

func (sp *recorder) begin(d *wire.Delivery, now time.Time) {
	if sp.c.cfg.Mode == source.Stream {
		var ok bool
		if sp.place, ok = sp.c.delivered.stream.classify(d); !ok {
			sp.sink.refuse(sp.noStream)
		}
	}
	if !sp.place.skipped() {
		sp.record = sp.c.cfg.History.NewRecord(d, now)
	}
}

func (sp *recorder) body(chunk []byte) {
	if sp.record != nil {
		sp.record.Write(chunk)
	}
}

func (sp *recorder) abort() {
	if sp.record != nil {
		sp.record.Discard()
	}
	sp.record = nil
}

func (sp *recorder) end(tag uint64, redelivered bool) {
	sp.offer(recorded{sp.record, tag, redelivered, sp.sink.looks.Load(), weight(sp.record), sp.place})
	sp.record = nil
}

func (sp *recorder) skip(tag uint64) {
	sp.abort()
	sp.end(tag, false)
}

// offer takes a delivery. Drain does not wait for that: the broker then sends less at once. Where
// the broker would count what is given back, or would send it again for nothing, there is some
// patience.
func (sp *recorder) offer(x recorded) {
	size := x.size
	sp.c.flow.arrived(int(size))
	var over <-chan time.Time
	for {
		if ahead := sp.waiting.Add(size); ahead == size || ahead <= recordAhead {
			select {
			case sp.in <- x:
				return
			default:
			}
		}
		sp.waiting.Add(-size)
		if sp.c.cfg.Mode == source.Drain || sp.sink.withheld.Load() {
			break
		}
		if over == nil {
			timer := time.NewTimer(diskPatience)
			defer timer.Stop()
			over = timer.C
		}
		select {
		case <-sp.room:
			continue
		case <-over:
		}
		break
	}
	if x.record != nil {
		x.record.Discard()
	}
	sp.sink.refuse(&Error{
		Kind: KindHistoryBehind,
		Msg: fmt.Sprintf(
			"messages of %s arrive faster than the history can be written: the unwritten ones were requeued, and the prefetch is now lower",
			sp.c.target(),
		),
	})
}

// finish waits until everything offered is dealt with.
func (sp *recorder) finish() {
	sp.once.Do(func() { close(sp.quit) })
	sp.done.Wait()

	if m := sp.c.delivered; m.noTime != nil {
		m.storing.Lock()
		defer m.storing.Unlock()
		m.noTime.save(true)
	}
}

func (sp *recorder) run() {
	var batch []recorded
	failed := false
	for {
		select {
		case x := <-sp.in:
			batch = sp.gather(append(batch[:0], x))
		case <-sp.quit:
			if batch = sp.gather(batch[:0]); len(batch) == 0 {
				return
			}
		}
		failed = failed || !sp.write(batch)
		clear(batch)
	}
}

// gather adds what has arrived meanwhile, up to what one transaction should hold.
func (sp *recorder) gather(batch []recorded) []recorded {
	var size int64
	for _, x := range batch {
		size += x.size
	}
	for size < history.BatchBytes {
		select {
		case x := <-sp.in:
			batch = append(batch, x)
			size += x.size
		default:
			return batch
		}
	}
	return batch
}

// fresh is a delivery that is not known.
type fresh struct {
	record *history.Record
	print  uint64
	index  int  // in the batch
	waited bool // see waitingMessages
}

// write stores what is new and reports whether all of it could be.
func (sp *recorder) write(batch []recorded) bool {
	sp.c.delivered.storing.Lock()
	defer sp.c.delivered.storing.Unlock()
	news, err := sp.unknown(batch)
	if err == nil && len(news) > 0 && sp.c.cfg.Mode == source.Stream {
		err = sp.c.openRange(batch[news[0].index].offset)
	}
	if err == nil {
		news, err = sp.store(batch, news)
	}
	var size int64
	for _, x := range batch {
		size += x.size
		if x.record != nil {
			x.record.Discard()
		}
	}
	sp.waiting.Add(-size)
	select {
	case sp.room <- struct{}{}:
	default:
	}
	dealt := len(batch)
	if len(news) > 0 {
		dealt = news[0].index
		for _, f := range news {
			sp.dedup.failed(f.print)
		}
	}
	sp.passed(batch[:dealt])
	if dealt > 0 {
		sp.sink.dealt(batch[dealt-1].tag)
		sp.sink.rouse()
	}
	if err != nil {
		sp.sink.refuse(sp.c.historyError(err))
	}
	return err == nil
}

// unknown seals those of a batch that were not stored before.
func (sp *recorder) unknown(batch []recorded) (news []fresh, err error) {
	m := sp.c.delivered
	for i, x := range batch {
		if x.record == nil {
			continue
		}
		if x.record.TooLarge() { // it was never stored
			news = append(news, fresh{record: x.record, index: i})
			continue
		}
		if sp.c.cfg.Mode == source.Drain && x.record.LosesWhole(sp.redactor) {
			sp.sink.aside.addWrapper(x.tag, sp.c)
			continue
		}
		var print uint64
		if m.print != nil {
			d := x.record.Delivery()
			m.print.begin(&d, x.record.Received())
			if err := x.record.BodyOrDigest(m.print.body); err != nil {
				return append(news, fresh{index: i}), err
			}
			print = m.print.sum()
			m.upgradePrint(x.record, print)
			if sp.dedup.duplicate(print, x.tag, x.look, x.redelivered, x.record.Received()) {
				sp.dedup.waited(print, x.look, true)
				sp.sink.counts.known.Add(1)
				continue
			}
		}
		duplicate := sp.peekedByOlderRelease(x.record)
		x.record.Seal(sp.redactor, print)
		duplicate = duplicate || sp.peekedBeforeRestart(x.record)
		waited := sp.dedup.waited(print, x.look, duplicate)
		if duplicate {
			sp.sink.counts.known.Add(1)
			continue
		}
		news = append(news, fresh{x.record, print, i, waited})
	}
	return news, nil
}

// passed notes how far a stream has been read.
func (sp *recorder) passed(batch []recorded) {
	if sp.c.cfg.Mode != source.Stream {
		return
	}
	for _, x := range batch {
		sp.c.delivered.stream.passed(x.place, sp.sink.counts)
	}
}

// store writes messages to disk and then into the archive, and returns those that could not be. One
// that is larger than a quarter of the history is set aside.
func (sp *recorder) store(batch []recorded, news []fresh) ([]fresh, error) {
	records := make([]*history.Record, len(news))
	for i, f := range news {
		records[i] = f.record
	}
	var stored uint64
	var waited []uint64
	last := sp.c.cfg.Archive.Snapshot().Last()
	done, err := sp.c.cfg.History.Commit(records, sp.writer, func(i int, skipped error) {
		if tag := batch[news[i].index].tag; skipped != nil {
			sp.sink.aside.add(tag)
		} else {
			stored++
			sp.dedup.stored(news[i].print, tag, records[i].Number())
			if news[i].waited {
				waited = append(waited, last+stored)
			}
		}
	})

	for _, seq := range waited {
		sp.dedup.storedWaiting(seq)
	}
	if m := sp.c.delivered; m.noTime != nil {
		m.noTime.save(m.waiting.allRead())
	}
	sp.sink.counts.stored.Add(stored)
	return news[done:], err
}

// holds reports whether what is stored is still on disk. It is asked before each acknowledgement.
func (c *Consumer) holds() *Error {
	if err := c.cfg.History.Holds(); err != nil {
		return c.historyError(err)
	}
	return nil
}

// checkHistory reports whether what is delivered could be stored.
func (c *Consumer) checkHistory() *Error {
	if c.cfg.History == nil {
		return nil
	}
	if err := c.cfg.History.Check(); err != nil {
		return c.historyError(err)
	}
	return nil
}

func (c *Consumer) historyError(err error) *Error {
	const after = "nothing more is acknowledged, and unstored messages were requeued"
	sp := c.cfg.History
	switch {
	case errors.Is(err, history.ErrFull):
		return &Error{
			Kind: KindHistoryFull,
			Err:  err,
			Msg: remedied(fmt.Sprintf(
				"the history in %s has reached its size limit of %s: %s",
				sp.Dir(),
				humanize.IBytes(uint64(sp.Stats().MaxBytes)),
				after,
			), c.cfg.Remedies.HistoryFull),
		}
	case errors.Is(err, history.ErrGone):
		return &Error{
			Kind: KindHistory,
			Err:  err,
			Msg: fmt.Sprintf("another process has changed the history in %s: %v: %s; deleted files are written again, "+
				"but replaced files must be restored", sp.Dir(), dial.Innermost(err), after),
		}
	case errors.Is(err, history.ErrReadOnly):
		return &Error{
			Kind: KindHistory,
			Err:  err,
			Msg: fmt.Sprintf("the history directory %s is read-only: its messages are shown, but nothing is read from the "+
				"broker; make it writable and restart headerglass", sp.Dir()),
		}
	case slices.ContainsFunc(diskFullErrors(), func(full syscall.Errno) bool { return errors.Is(err, full) }):
		return &Error{
			Kind: KindHistory,
			Err:  err,
			Msg:  fmt.Sprintf("the disk that holds the history in %s is full: %s", sp.Dir(), after),
		}
	}
	return &Error{
		Kind: KindHistory,
		Err:  err,
		Msg:  fmt.Sprintf("the history in %s cannot be written: %v: %s", sp.Dir(), dial.Innermost(err), after),
	}
}

// restore puts what the history holds into the archive and remembers what may come again.
func (c *Consumer) restore() error {
	if c.cfg.History == nil {
		return nil
	}
	prints := 0
	switch {
	case c.delivered.recent != nil:
		prints = cap(c.delivered.recent.ring)
	case c.delivered.seen != nil:
		prints = c.delivered.seen.limit
	}
	loaded, err := c.cfg.History.Load(c.cfg.Archive, prints)
	if err != nil {
		return err
	}
	if n := loaded.Stored + loaded.Sealed; n > 0 {
		c.cfg.Logger.Info("loaded the history", "folder", c.cfg.History.Dir(), "messages", n)
	}
	if c.cfg.Mode == source.Stream {
		return c.resume()
	}
	if c.delivered.noTime != nil {
		c.delivered.noTime.restore()
	}
	intact := c.cfg.History.Stats().Lost == 0 // otherwise the fingerprints have gaps
	seq := c.cfg.Archive.Snapshot().Last() - uint64(len(loaded.Prints))
	if r := c.delivered.recent; r != nil {
		unremoved := c.cfg.History.Unremoved()
		for _, print := range loaded.Prints {
			seq++
			r.loaded(print, seq, print != 0 && intact && unremoved(seq))
		}
		r.disconnected(0)
		c.saveUnremoved()
		return nil
	}
	for _, print := range loaded.Prints {
		seq++
		if print != 0 && c.delivered.seen != nil {
			c.delivered.seen.shown(print)
			c.delivered.restored = true
			if intact {
				c.delivered.seen.locate(print, seq)
			}
		}
	}
	return nil
}
