package journal

import (
	"bytes"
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
	const usualBytes, usualFields = 2048, 32

	sum := sha256.New()
	text := make([]byte, 0, usualBytes) // one write costs less than many
	add := func(parts ...[]byte) {
		for _, part := range parts {
			text = append(binary.AppendUvarint(text, uint64(len(part))), part...)
		}
	}
	add(exchange, key, binary.AppendUvarint(nil, m.BodySize()))
	sum.Write(binary.AppendUvarint(text, uint64(len(m.Body()))))
	sum.Write(m.Body())
	text = text[:0]

	for p, err := range m.Header().All() {
		if err != nil {
			add(m.Header().Payload())
		} else if p.Form() != wire.FormTable {
			add([]byte(p.Name), p.Raw)
		}
	}
	table, ok := m.HeaderTable()
	fields := make([][]byte, 0, usualFields)
	for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
		if err != nil && ok {
			add(table)
		} else if err == nil && !stamps.Named(f.Name) && !slices.Contains(ignored, string(f.Name)) {
			fields = append(fields, table[f.Offset:f.End])
		}
	}
	slices.SortFunc(fields, bytes.Compare)
	add(fields...)
	sum.Write(text)
	return Fingerprint(sum.Sum(nil))
}
