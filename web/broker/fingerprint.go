package broker

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"hash/maphash"
	"io"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// fingerprint tells whether two deliveries are the same message: it hashes exchange, routing key,
// content header and body. What the broker changes when a message comes back is left out: the
// top-level headers that it stamps, the order of the fields, and whether there is a header table at
// all when nothing else is in it. Where it does not stamp a header, a publisher has written it, and
// it tells messages apart.
//
// The hash is keyed, so a publisher cannot aim at a collision.
type fingerprint struct {
	hash   hash64
	field  func([]byte) uint64
	digits [8]byte // for number, so that it does not allocate
	// annotations says that no x-opt-* header counts.
	annotations bool
	// shortTimestamp says that only the low 32 bits of the timestamp count, which is all that a trace has.
	shortTimestamp bool
	shortened      []byte        // the content header of the message begun last, if it had more; otherwise empty
	route          reading.Route // of that message
	stamps         stamps.Set
	arrived        time.Time // of the message begun last
}

type hash64 interface {
	io.Writer
	Reset()
	Sum64() uint64
}

// newFingerprint returns one with a key of this process.
func newFingerprint() *fingerprint {
	seed := maphash.MakeSeed()
	h := new(maphash.Hash)
	h.SetSeed(seed)
	return &fingerprint{hash: h, field: func(b []byte) uint64 { return maphash.Bytes(seed, b) }}
}

// newLastingFingerprint returns one whose sums mean the same in every process that has the key.
func newLastingFingerprint(key [32]byte) *fingerprint {
	whole, part := &keyedSHA256{Hash: sha256.New(), key: key}, &keyedSHA256{Hash: sha256.New(), key: key}
	return &fingerprint{hash: whole, field: func(b []byte) uint64 {
		part.Reset()
		_, _ = part.Write(b)
		return part.Sum64()
	}}
}

// keyedSHA256 puts the key before what is hashed. Its sums are never shown to publishers.
type keyedSHA256 struct {
	hash.Hash
	key [32]byte
	sum [sha256.Size]byte // for Sum64, so that it does not allocate
}

func (k *keyedSHA256) Reset() {
	k.Hash.Reset()
	_, _ = k.Write(k.key[:])
}

func (k *keyedSHA256) Sum64() uint64 {
	return binary.BigEndian.Uint64(k.Sum(k.sum[:0]))
}

// begin starts the next message.
func (f *fingerprint) begin(d *wire.Delivery, arrived time.Time) {
	f.arrived = arrived
	f.hash.Reset()
	f.number(uint64(len(d.Exchange))<<32 | uint64(len(d.RoutingKey)))
	f.body(d.Exchange)
	f.body(d.RoutingKey)
	f.route = routeOf(d)
	header := f.shorten(d.Header)
	h := wire.ViewContentHeader(header)
	table, ok := h.HeaderTable()
	if !ok {
		f.number(0)
		f.body(header)
		return
	}
	sum, sound := f.fields(table)
	if !sound {
		f.number(1)
		f.body(header)
		return
	}
	// Class, weight and body size; the flags with the headers bit only when fields are left; the
	// properties around the table.
	const fixed = wire.ContentHeaderFixed
	flags := h.Flags()
	if sum == 0 {
		flags &^= wire.FlagHeaders
	}
	f.number(sum)
	f.body(header[:fixed-2])
	f.body(binary.BigEndian.AppendUint16(f.digits[:0], flags))
	f.body(header[fixed:h.HeaderTableOffset()])
	f.body(header[h.HeaderTableOffset()+len(table):])
}

func (f *fingerprint) shorten(header []byte) []byte {
	f.shortened = f.shortened[:0]
	if !f.shortTimestamp {
		return header
	}
	at, _, set := wire.ViewContentHeader(header).PropertyExtent(flagTimestamp)
	if !set || binary.BigEndian.Uint32(header[at:]) == 0 {
		return header
	}

	f.shortened = append(f.shortened, header...)
	clear(f.shortened[at : at+4])
	return f.shortened
}

// fields is the sum of the fields' hashes, which does not depend on their order; sound is false
// when the table cannot be read to its end.
func (f *fingerprint) fields(table []byte) (sum uint64, sound bool) {
	walk := stamps.Walk{Dialect: fieldtable.Lenient(), Omits: f.stamped}
	_, damage := walk.Each(table, func(_ int, field []byte) { sum += f.field(field) })
	return sum, damage == nil
}

// stamped reports whether the broker may write this header anew each time it delivers the message.
//
// Peek leaves every annotation out: to take two messages for one costs it nothing, since it counts
// equal ones. Drain acknowledges what it takes for known, so it leaves out only what this broker
// stamps.
func (f *fingerprint) stamped(field []byte) bool {
	return f.stamps.Stamped(field, f.arrived) >= stamps.Likely ||
		f.annotations && bytes.HasPrefix(stamps.NameOf(field), []byte("x-opt-"))
}

func (f *fingerprint) body(b []byte) { _, _ = f.hash.Write(b) }

func (f *fingerprint) number(v uint64) {
	binary.BigEndian.PutUint64(f.digits[:], v)
	f.body(f.digits[:])
}

// sum is the fingerprint of the message begun last and its body so far.
func (f *fingerprint) sum() uint64 { return f.hash.Sum64() }
