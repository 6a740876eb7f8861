package history

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Record is one message on its way to the disk. As a frame's payload it is
//
//	format         uint8   1
//	flags          uint8   1: redelivered; bits 1 and 2: the wire.Method; 8: the body is redacted;
//	                       16: values in the body are
//	length of consumer tag, exchange, routing key: 3 × uint8, then 3 unused octets
//	received       int64   Unix nanoseconds
//	delivery tag   uint64
//	print          uint64  what Seal was given; 0: none
//	header         uint32  length of the content header payload
//	removed        uint32  number of spans
//	consumer tag, exchange, routing key, content header payload
//	spans          from, to: 2 × uint32 each; octets of the payload that redaction has removed
//	body
type Record struct {
	head head
	// body is what has arrived of it, or nothing once it goes to apart.
	body  []byte
	apart *apart
	size  int64 // octets of the body that have arrived
	// most is how large the body may be to be kept. One that is larger is counted and not kept.
	most int64
	err  error // why apart could not be written
	// number is what Append has given it.
	number uint64
	// digest takes the place of a redacted body. It stays in memory. nil: the body is kept.
	digest hash.Hash
	// mayEdit keeps the body in memory, because Seal may have to overwrite values in it.
	mayEdit bool
	// quotable is a redacted body that a header may quote. It stays in memory until Seal.
	quotable []byte

	history *History
}

// head is a record without the body.
type head []byte

const (
	recordFormat       = 1
	redelivered        = 1
	methodAt           = 1 // in the flags
	methodMask         = 3
	bodyRedacted       = 8
	bodyValuesRedacted = 16

	atFormat      = 0
	atFlags       = 1
	atNames       = 2
	atReceived    = 8
	atDeliveryTag = 16
	atPrint       = 24
	atHeader      = 32
	atRemoved     = 36
	fixedBytes    = 40
	spanBytes     = 8

	// bodyAhead bounds the memory taken for a body before it has arrived, bodyInMemory that for
	// what has.
	bodyAhead    = 64 << 10
	bodyInMemory = 1 << 20
)

// NewRecord starts a record. Its body is written as it arrives, then it is sealed. It needs no more
// than a mebibyte of memory for the body, however large that is. If the archive given to Load
// redacts bodies, no part of the body reaches the disk, not even a temporary file. For the same reason,
// the body stays in memory whole under any other redaction, since it may repeat a redacted value.
func (s *History) NewRecord(d *wire.Delivery, received time.Time) *Record {
	names := [3][]byte{d.ConsumerTag, d.Exchange, d.RoutingKey}
	size := fixedBytes + len(d.Header)
	for i, name := range names {
		names[i] = name[:min(len(name), 255)]
		size += len(names[i])
	}
	h := make(head, fixedBytes, size)
	h[atFormat] = recordFormat
	h[atFlags] = byte(d.Method) << methodAt
	if d.Redelivered {
		h[atFlags] |= redelivered
	}
	le := binary.LittleEndian
	le.PutUint64(h[atReceived:], uint64(received.UnixNano()))
	le.PutUint64(h[atDeliveryTag:], d.DeliveryTag)
	le.PutUint32(h[atHeader:], uint32(len(d.Header)))
	for i, name := range names {
		h[atNames+i] = byte(len(name))
		h = append(h, name...)
	}
	r := &Record{head: append(h, d.Header...), most: s.largest() - frameBytes - int64(size), history: s}
	declared := max(d.BodySize, wire.ViewContentHeader(d.Header).BodySize())
	if a := s.sealer.archive; a != nil && a.RedactsBodies() && declared > 0 {
		r.head[atFlags] |= bodyRedacted
		r.digest = sha256.New()
		if a.Redaction().MayQuoteBody(d) {
			r.quotable = make([]byte, 0, d.BodySize) // no longer than the header, which has arrived
		}
	} else if d.BodySize > uint64(max(r.most, 0)) {
		r.most = -1 // nothing of it needs to be kept
	} else {
		r.body = make([]byte, 0, min(d.BodySize, bodyAhead))
		r.mayEdit = a != nil && a.Redaction().EditsBodies()
	}
	return r
}

// Write adds to the body. It never fails: what cannot be kept is told by Append.
func (r *Record) Write(chunk []byte) {
	if r.digest != nil {
		_, _ = r.digest.Write(chunk)
		r.quotable = append(r.quotable, chunk[:min(len(chunk), cap(r.quotable)-len(r.quotable))]...)
		return
	}
	r.size += int64(len(chunk))
	switch {
	case r.size > r.most:
		r.Discard()
		r.most = -1
	case r.err != nil:
	case r.apart == nil && (r.size <= bodyInMemory || r.mayEdit):
		r.body = append(r.body, chunk...)
	default:
		if r.apart == nil {
			if r.apart, r.err = r.history.setApart(r.body); r.err != nil {
				return
			}
			r.body = nil
		}
		r.err = r.apart.write(chunk)
	}
}

// TooLarge reports whether the message is larger than a history of this bound can keep.
func (r *Record) TooLarge() bool { return r.most < 0 }

// Discard gives up the body, and what of it is on disk outside of the log. It must be called in the
// end, and may be called again.
func (r *Record) Discard() {
	if r.apart != nil {
		r.apart.discard()
	}
	r.apart, r.body = nil, nil
}

// Memory is how many octets the record takes in memory, Size how many it will take on disk.
func (r *Record) Memory() int64 { return int64(len(r.head) + cap(r.body) + cap(r.quotable)) }

// Size is how many octets the record takes on disk.
func (r *Record) Size() int64 { return frameBytes + int64(len(r.head)) + r.size }

func (r *Record) room() int64 { return room(r.Size(), frameBytes+int64(len(r.head))) }

// Seal removes what is to be redacted and completes the record. print identifies the message for
// [Loaded.Prints]; where something was removed it is not kept, since with it a removed value could
// be guessed.
func (r *Record) Seal(redactor *archive.Redactor, print uint64) {
	r.seal(r.redact(redactor), print)
}

// redact returns what it has removed from the content header.
func (r *Record) redact(redactor *archive.Redactor) []archive.Span {
	d := r.Delivery()
	body := r.quotable
	if r.mayEdit {
		body = r.body
	}
	r.quotable = nil

	ofHeader, ofBody := redactor.RedactMessage(&d, body)
	switch {
	case slices.Contains(ofBody, archive.BodySpan()):
		r.head[atFlags] |= bodyRedacted
		r.body, r.size = nil, 0
	case len(ofBody) > 0:
		r.head[atFlags] |= bodyValuesRedacted
	}
	return ofHeader
}

// SealedCopy returns a record that is not sealed as Seal would leave it. The copy is only for reading, and must not be
// discarded.
func (r *Record) SealedCopy(redactor *archive.Redactor) *Record {
	sealed := *r
	sealed.head = slices.Clone(r.head)
	if r.mayEdit {
		sealed.body = slices.Clone(r.body)
	}
	sealed.Seal(redactor, 0)
	return &sealed
}

// LosesWhole is [archive.Redactor.LosesWhole] for a record that is not sealed.
func (r *Record) LosesWhole(redactor *archive.Redactor) bool {
	d := r.Delivery()
	return redactor.LosesWhole(&d, r.body)
}

func (r *Record) seal(spans []archive.Span, print uint64) {
	le := binary.LittleEndian
	le.PutUint32(r.head[atRemoved:], uint32(len(spans)))
	if !r.Redacted() {
		le.PutUint64(r.head[atPrint:], print)
	}
	for _, s := range spans {
		r.head = le.AppendUint32(r.head, uint32(s.From))
		r.head = le.AppendUint32(r.head, uint32(s.To))
	}
}

// Redacted reports whether a sealed record lacks values or its body because of redaction.
func (r *Record) Redacted() bool {
	return r.head.uint32(atRemoved) > 0 || r.head[atFlags]&(bodyRedacted|bodyValuesRedacted) != 0
}

// SetPrint gives a sealed record a deduplication fingerprint for [Loaded.Prints]. The fingerprint
// is written to disk, so it must be computed only from what Delivery and Body return after Seal.
func (r *Record) SetPrint(print uint64) { binary.LittleEndian.PutUint64(r.head[atPrint:], print) }

// BodyOrDigest is Body, except that it passes a digest in place of a redacted body. The digest
// tells messages apart in memory and must not be stored: it would confirm a guess of the body.
func (r *Record) BodyOrDigest(each func([]byte)) error {
	if r.digest == nil {
		return r.Body(each)
	}
	each(r.digest.Sum(nil))
	return nil
}

// Delivery is how the message arrived. Its slices are the record's.
func (r *Record) Delivery() wire.Delivery { return r.head.delivery() }

// Number is the sequence number of a record that Append has kept.
func (r *Record) Number() uint64 { return r.number }

// Received is when the message arrived.
func (r *Record) Received() time.Time { return r.head.received() }

// Body calls each with the body, piece by piece.
func (r *Record) Body(each func([]byte)) error {
	if r.err != nil {
		return r.err
	}
	if r.apart == nil {
		each(r.body)
		return nil
	}
	return r.apart.read(r.size, func(p []byte) error {
		each(p)
		return nil
	})
}

// Store puts the message into an archive, under the number that Append gave it.
func (r *Record) Store(w *archive.Writer) error {
	d := r.Delivery()
	w.StartAt(r.number)
	w.BeginRedacted(&d, r.Received(), r.head.removed())
	if err := r.Body(w.Body); err != nil {
		w.Abort()
		return err
	}
	w.Commit()
	r.history.limitSegment(w, r.Size())
	return nil
}

// sound reports whether the lengths in h fit a payload of so many octets.
func (h head) sound(payload uint64) bool {
	return len(h) >= fixedBytes && h[atFormat] == recordFormat && uint64(h.length()) <= payload
}

// length is that of the record without the body.
func (h head) length() int64 {
	return int64(h.headerAt()) + int64(h.uint32(atHeader)) + int64(h.uint32(atRemoved))*spanBytes
}

func (h head) uint32(at int) uint32 { return binary.LittleEndian.Uint32(h[at:]) }

func (h head) headerAt() int {
	return fixedBytes + int(h[atNames]) + int(h[atNames+1]) + int(h[atNames+2])
}

func (h head) header() []byte {
	at := h.headerAt()
	return h[at : at+int(h.uint32(atHeader))]
}

func (h head) delivery() wire.Delivery {
	exchange := fixedBytes + int(h[atNames])
	key := exchange + int(h[atNames+1])
	header := h.header()
	return wire.Delivery{
		Method:      wire.Method(h[atFlags] >> methodAt & methodMask),
		DeliveryTag: binary.LittleEndian.Uint64(h[atDeliveryTag:]),
		Redelivered: h[atFlags]&redelivered != 0,
		ConsumerTag: h[fixedBytes:exchange],
		Exchange:    h[exchange:key],
		RoutingKey:  h[key:h.headerAt()],
		Header:      header,
		BodySize:    wire.ViewContentHeader(header).BodySize(),
	}
}

func (h head) received() time.Time {
	return time.Unix(0, int64(binary.LittleEndian.Uint64(h[atReceived:])))
}

func (h head) print() uint64 { return binary.LittleEndian.Uint64(h[atPrint:]) }

func (h head) removed() []archive.Span {
	n := int(h.uint32(atRemoved))
	spans := make([]archive.Span, n)
	at := h.headerAt() + int(h.uint32(atHeader))
	for i := range spans {
		spans[i] = archive.Span{From: int(h.uint32(at)), To: int(h.uint32(at + 4))}
		at += spanBytes
	}
	if h[atFlags]&bodyRedacted != 0 {
		spans = append(spans, archive.BodySpan())
	}
	if h[atFlags]&bodyValuesRedacted != 0 {
		spans = append(spans, archive.BodyValuesSpan())
	}
	return spans
}

// apart is a body in a file of its own, until it is whole.
type apart struct {
	disk disk
	name string
	f    file
	at   int64
}

// apartPrefix begins the names of bodies that arrive. What an earlier process has left is removed.
const apartPrefix = "arriving-"

// setApart starts a file with what has arrived of a body.
func (s *History) setApart(body []byte) (*apart, error) {
	a := &apart{disk: s.disk, name: fmt.Sprint(apartPrefix, s.arrivals.Add(1))}
	var err error
	if a.f, err = s.disk.create(a.name); err != nil {
		return nil, err
	}
	if err = a.write(body); err != nil {
		a.discard()
		return nil, err
	}
	return a, nil
}

func (a *apart) write(p []byte) error {
	n, err := a.f.WriteAt(p, a.at)
	a.at += int64(n)
	return err
}

func (a *apart) read(size int64, each func([]byte) error) error {
	buf := make([]byte, min(size, 256<<10))
	for at := int64(0); at < size; {
		p := buf[:min(int64(len(buf)), size-at)]
		if _, err := a.f.ReadAt(p, at); err != nil && !errors.Is(err, io.EOF) {
			return err
		} else if err != nil && at+int64(len(p)) < size {
			return io.ErrUnexpectedEOF
		}
		if err := each(p); err != nil {
			return err
		}
		at += int64(len(p))
	}
	return nil
}

func (a *apart) discard() {
	_ = a.f.Close()
	_ = a.disk.remove(a.name)
}
