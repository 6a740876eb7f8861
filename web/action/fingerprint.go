package action

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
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

// perDelivery reports whether the broker changes a header from one delivery to the next.
func perDelivery(name string) bool {
	return name == "x-delivery-count" || name == "x-acquired-count" || name == "x-opt-rabbitmq-sent-time"
}

// fingerprintOf ignores the order of headers, which a broker may change when it adds its own.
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
		} else if err == nil && !perDelivery(string(f.Name)) {
			fields = append(fields, table[f.Offset:f.End])
		}
	}
	slices.SortFunc(fields, slices.Compare)
	add(fields...)
	return fingerprint(sum.Sum(nil))
}

// Chosen is messages that somebody selected in an explorer. They are found again by what the explorer
// stored of them, which may be truncated or redacted. Identical twins are handled by count.
type Chosen struct {
	// shadow stores a delivery as the explorer would have.
	shadow inbox
	byKey  map[fingerprint]*choice
	count  int
}

type choice struct {
	wanted, met int
	first       fingerprint // of the first whole message that was met
	mixed       bool        // those that were met are not all the same
}

// NewChosen returns an empty selection of the messages of an archive.
func NewChosen(of *archive.Archive) *Chosen {
	c := &Chosen{byKey: map[fingerprint]*choice{}}
	if c.shadow.config.BodyLimit, c.shadow.config.Redact = of.BodyLimit(), of.Redaction(); of.BodyLimit() == 0 {
		c.shadow.config.BodyLimit = -1
	}
	return c
}

// Add selects a message.
func (c *Chosen) Add(m archive.Message) {
	key := fingerprintOf(m)
	if c.byKey[key] == nil {
		c.byKey[key] = new(choice)
	}
	c.byKey[key].wanted++
	c.count++
}

// Len returns the number of selected messages.
func (c *Chosen) Len() int { return c.count }

// reset forgets the deliveries of an earlier reading.
func (c *Chosen) reset() {
	for _, one := range c.byKey {
		*one = choice{wanted: one.wanted}
	}
}

// take reports whether a delivered message is one of those selected.
func (c *Chosen) take(m archive.Message, whole fingerprint) (key fingerprint, ok bool) {
	stored, err := c.shadow.put(wire.Delivery{
		Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), BodySize: m.BodySize(),
	}, m.Received(), m.Body())
	if err != nil {
		return key, false
	}
	key = fingerprintOf(stored)
	one := c.byKey[key]
	if one == nil {
		return key, false
	}
	if one.met++; one.met == 1 {
		one.first = whole
	}
	one.mixed = one.mixed || whole != one.first
	return key, one.met <= one.wanted
}

func (c *Chosen) ambiguous(key fingerprint) bool {
	one := c.byKey[key]
	return one.mixed && one.met > one.wanted
}

func (c *Chosen) missing() (n int) {
	for _, one := range c.byKey {
		n += max(one.wanted-one.met, 0)
	}
	return n
}
