package relay

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// line is what the ledger has of a message.
type line struct {
	seq        uint64 // in the archive; 0: it waits for the disk, or could not be written
	key        uint64 // that of every message with its message id or print
	peer       *peer
	subscribed *consumer // where a delivery comes from; nil: not known
	other      uint64    // the line of a publish's basic.return, or of a basic.return's publish; 0: none
	reason     *reason   // of the outcome; nil: none was given
	after      time.Duration
	channel    uint16
	method     method
	flags      uint8
	outcome    outcome
}

// Flags of a line.
const (
	flagMandatory = 1 << iota
	flagImmediate
	flagConfirms
	flagNoAck
)

type (
	method  uint8
	outcome uint8
)

// The methods and outcomes of package source, in an octet.
const (
	publish method = iota
	deliver
	getOk
	returned
)

const (
	unasked outcome = iota
	awaitedOutcome
	confirmed
	refused
	sentBack
	acknowledged
	rejected
	requeued
	closed
	missed
)

func (m method) word() source.Method {
	return [...]source.Method{source.Publish, source.Deliver, source.GetOk, source.Return}[m]
}

func (o outcome) word() source.Outcome {
	return [...]source.Outcome{
		source.Unasked, source.Awaited, source.Confirmed, source.Refused, source.Returned,
		source.Acknowledged, source.Rejected, source.Requeued, source.Closed, source.Missed,
	}[o]
}

// reason is a reply code and text of the broker.
type reason struct {
	code uint16
	text string
}

const (
	lineBytes = 72
	pageLines = 1024
)

// ledger holds lines, numbered from 1 in the order in which their messages passed. These are not
// sequence numbers, since an outcome may come before a history has given its message one. Only the
// reader changes the ledger.
type ledger struct {
	pages  [][]line      // all but the last full
	first  uint64        // number of the first line
	most   int           // pages
	oldest func() uint64 // the oldest message that is kept
}

func newLedger(size int64) ledger {
	return ledger{first: 1, most: int(max(size/(lineBytes*pageLines), 2))}
}

// next is the number of the line that is added next.
func (l *ledger) next() uint64 {
	last := len(l.pages) - 1
	if last < 0 {
		return l.first
	}
	return l.first + uint64(last*pageLines+len(l.pages[last]))
}

// gone reports whether the message of a line was stored and is not kept any more.
func (l *ledger) gone(n line) bool { return n.seq < l.oldest() && n.seq != 0 }

// add appends a line, and drops pages that are too many or of messages that are gone.
func (l *ledger) add(n line) {
	last := len(l.pages) - 1
	if last < 0 || len(l.pages[last]) == pageLines {
		for len(l.pages) > 0 && (len(l.pages) >= l.most || l.gone(l.pages[0][pageLines-1])) {
			l.pages[0] = nil
			l.pages = l.pages[1:]
			l.first += pageLines
		}
		l.pages = append(l.pages, make([]line, 0, pageLines))
		last = len(l.pages) - 1
	}
	l.pages[last] = append(l.pages[last], n)
}

// of is the line of message seq, nil where there is none.
func (l *ledger) of(seq uint64) *line {
	for _, page := range l.pages {
		if last := page[len(page)-1].seq; last != 0 && last < seq {
			continue
		}
		if i := slices.IndexFunc(page, func(n line) bool { return n.seq == seq }); i >= 0 {
			return &page[i]
		}
	}
	return nil
}

// line is that with a number, nil where there is none.
func (l *ledger) line(number uint64) *line {
	if number < l.first {
		return nil
	}
	at := number - l.first
	page := at / pageLines
	if page >= uint64(len(l.pages)) || at%pageLines >= uint64(len(l.pages[page])) {
		return nil
	}
	return &l.pages[page][at%pageLines]
}

// alike calls each with the messages of a key, in order.
func (l *ledger) alike(key uint64, each func(seq uint64, n *line)) {
	for _, page := range l.pages {
		for j := range page {
			if page[j].key == key && page[j].seq != 0 {
				each(page[j].seq, &page[j])
			}
		}
	}
}
