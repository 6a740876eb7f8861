package sources

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"hash"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// A fingerprint names a message by its content, so that a link finds it under another number. Users save such links,
// so the result must not change between releases.
//
// It is computed from the stored message, when a link is rendered. Redacted values are therefore not in it, and receiving
// costs nothing. The first part covers the exchange, the routing key, the properties, the headers and the body's size.
// It ignores the order of the headers, and those that a broker stamps on a delivery.
//
// One hash of the stored body would change with --body-limit. So each further part covers a longer prefix of the body,
// and is left out if that prefix is not stored. The fingerprint of a shorter copy is then a prefix of a longer copy's.
// With the default limit, a cut body has all parts.
const (
	envelopeLength = 10 // characters
	bodyPartLength = 8
	maxBodyParts   = 3
	// coveredBodyBytes is the longest prefix.
	coveredBodyBytes = 64 << 10
	// maxSortedHeaders bounds the time for a table of millions of fields. Further headers are hashed as they stand,
	// with their order and stamps.
	maxSortedHeaders = 1 << 14

	fingerprintAlphabet = "abcdefghijklmnopqrstuvwxyz234567"
)

func bodyPrefixes() [maxBodyParts]uint64 { return [...]uint64{64, 1 << 10, coveredBodyBytes} }

// fingerprinter keeps its memory for the next message.
type fingerprinter struct {
	hash    hash.Hash
	scratch [sha256.Size]byte
}

func newFingerprinter() *fingerprinter { return &fingerprinter{hash: sha256.New()} }

func fingerprintOf(m archive.Message) string { return newFingerprinter().envelope(m) + bodyParts(m) }

// envelope returns the first part.
func (f *fingerprinter) envelope(m archive.Message) string {
	f.hash.Reset()
	f.addNumber(m.BodySize())
	f.add(m.Exchange())
	f.add(m.RoutingKey())

	for property, err := range m.Header().All() {
		if err != nil {
			f.add(m.Header().Payload())
		} else if property.Form() != wire.FormTable {
			f.add([]byte(property.Name))
			f.add(property.Raw)
		}
	}

	if table, ok := m.HeaderTable(); ok {
		f.addHeaders(table)
	}
	return spell(f.hash.Sum(f.scratch[:0]), envelopeLength)
}

func (f *fingerprinter) addHeaders(table []byte) {
	fields, rest, damage := stamps.Walk{Dialect: fieldtable.RabbitMQ(), Most: maxSortedHeaders}.Sorted(table)
	for field := range fields {
		f.add(field)
	}
	if len(rest) > 0 || damage != nil {
		f.add(rest)
	}
}

// bodyParts returns the further parts.
func bodyParts(m archive.Message) (parts string) {
	body := m.Body()
	var covered uint64
	for _, prefix := range bodyPrefixes() {
		prefix = min(prefix, m.BodySize())
		if prefix == covered || prefix > uint64(len(body)) {
			break
		}

		sum := sha256.Sum256(body[:prefix])
		parts += spell(sum[:], bodyPartLength)
		covered = prefix
	}
	return parts
}

func (f *fingerprinter) add(part []byte) {
	f.addNumber(uint64(len(part)))
	f.hash.Write(part)
}

func (f *fingerprinter) addNumber(n uint64) { f.hash.Write(binary.AppendUvarint(f.scratch[:0], n)) }

// spell returns the start of a hash in the fingerprint's alphabet.
func spell(sum []byte, length int) string {
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:envelopeLength])[:length])
}

// agree reports whether two fingerprints are equal as far as both go.
func agree(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

// IsFingerprint reports whether a text can be [Ref.Fingerprint].
func IsFingerprint(text string) bool {
	rest := len(text) - envelopeLength
	wellSized := rest >= 0 && rest%bodyPartLength == 0 && rest <= maxBodyParts*bodyPartLength
	return wellSized && strings.Trim(text, fingerprintAlphabet) == ""
}

// hidesParts reports whether m is stored without some of its bytes.
func hidesParts(m archive.Message) bool {
	return m.Redacted() || uint64(len(m.Body())) < m.BodySize() || len(m.Header().Payload()) < m.HeaderSize()
}

// hasStamps reports whether m has a header that its fingerprint ignores.
func hasStamps(m archive.Message) bool {
	table, _ := m.HeaderTable()
	scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan()
	for at := scan.Offset(); scan.Skip(); at = scan.Offset() {
		if stamps.Named(stamps.NameOf(table[at:])) {
			return true
		}
	}
	return false
}

// isCovered reports whether the fingerprint of m covers all of it, so that only an identical message has the same.
func isCovered(m archive.Message) bool {
	return !hidesParts(m) && m.BodySize() <= coveredBodyBytes && !hasStamps(m)
}
