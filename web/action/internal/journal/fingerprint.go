package journal

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// Fingerprint is the same for every delivery of a message, and for its identical twins.
type Fingerprint [16]byte

func (f Fingerprint) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, f[:]), nil }

func (f *Fingerprint) UnmarshalText(text []byte) error {
	if len(text) != 2*len(f) {
		return errors.New("a fingerprint has 32 digits")
	}
	_, err := hex.Decode(f[:], text)
	return err
}

// FingerprintOf ignores the order of headers, which a broker may change when it adds its own, and every
// header that some broker stamps. Journals store the result, so the function must not change.
func FingerprintOf(m archive.Message) Fingerprint {
	return fingerprint(m, m.Exchange(), m.RoutingKey(), nil)
}

// FingerprintWithoutRoute also ignores the exchange, the routing key and the named headers. Journals do not store it.
func FingerprintWithoutRoute(m archive.Message, headers ...string) Fingerprint {
	return fingerprint(m, nil, nil, headers)
}

func fingerprint(m archive.Message, exchange, key []byte, ignored []string) Fingerprint {
	sum := sha256.New()
	var digits [binary.MaxVarintLen64]byte
	add := func(parts ...[]byte) {
		for _, part := range parts {
			sum.Write(binary.AppendUvarint(digits[:0], uint64(len(part))))
			sum.Write(part)
		}
	}
	add(exchange, key, binary.AppendUvarint(nil, m.BodySize()), m.Body())

	for p, err := range m.Header().All() {
		if err != nil {
			add(m.Header().Payload())
		} else if p.Form() != wire.FormTable {
			add([]byte(p.Name), p.Raw)
		}
	}

	table, ok := m.HeaderTable()
	omits := func(field []byte) bool {
		name := stamps.NameOf(field)
		return stamps.Named(name) || slices.Contains(ignored, string(name))
	}
	fields, _, damage := stamps.Walk{Dialect: fieldtable.RabbitMQ(), Omits: omits}.Sorted(table)
	if ok && damage != nil {
		add(table)
	}
	for field := range fields {
		add(field)
	}
	return Fingerprint(sum.Sum(nil))
}
