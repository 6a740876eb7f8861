package action

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// fingerprint is the same for every delivery of a message, and for its identical twins.
type fingerprint [16]byte

func (f fingerprint) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, f[:]), nil }

func (f *fingerprint) UnmarshalText(text []byte) error {
	if len(text) != 2*len(f) {
		return errors.New("a fingerprint has 32 digits")
	}
	_, err := hex.Decode(f[:], text)
	return err
}

// fingerprintOf ignores the order of headers, which a broker may change when it adds its own, and every
// header that some broker stamps. Journals store the result, so the function must not change.
func fingerprintOf(m archive.Message) fingerprint {
	sum := sha256.New()
	add := func(parts ...[]byte) {
		for _, part := range parts {
			sum.Write(binary.AppendUvarint(nil, uint64(len(part))))
			sum.Write(part)
		}
	}
	add(m.Exchange(), m.RoutingKey(), binary.AppendUvarint(nil, m.BodySize()), m.Body())
	for p, err := range m.Header().All() {
		if err != nil {
			add(m.Header().Payload())
		} else if p.Form() != wire.FormTable {
			add([]byte(p.Name), p.Raw)
		}
	}
	table, ok := m.HeaderTable()
	var fields [][]byte
	for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
		if err != nil && ok {
			add(table)
		} else if err == nil && !stamps.Named(f.Name) {
			fields = append(fields, table[f.Offset:f.End])
		}
	}
	slices.SortFunc(fields, slices.Compare)
	add(fields...)
	return fingerprint(sum.Sum(nil))
}

// identity is a message's fingerprint, and the headers that the fingerprint leaves out. Which of those belong
// to the message depends on its queue.
type identity struct {
	print     fingerprint
	leftOut   [][]byte // encoded fields, sorted
	delivered time.Time
}

func identityOf(m archive.Message, print fingerprint) identity {
	id := identity{print: print, delivered: m.Received()}
	table, _ := m.HeaderTable()
	for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
		if err == nil && stamps.Named(f.Name) {
			id.leftOut = append(id.leftOut, slices.Clone(table[f.Offset:f.End]))
		}
	}
	slices.SortFunc(id.leftOut, slices.Compare)
	return id
}

// in returns a hash that also covers the headers whose verdict in a queue is at most limit.
func (id identity) in(queue stamps.Set, limit stamps.Verdict) fingerprint {
	sum := id.print
	for _, field := range id.leftOut {
		if queue.Stamped(field, id.delivered) <= limit {
			longer := sha256.Sum256(slices.Concat(sum[:], field))
			sum = fingerprint(longer[:])
		}
	}
	return sum
}
