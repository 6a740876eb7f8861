package action

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// death is an entry of x-death.
type death struct {
	queue, reason, key string
	exchange           string
	hasKey             bool
	count              uint64
	expiration         time.Duration // the message's own, if it had one
	copied             bool          // it was also routed by the keys in CC
	encoded            []byte
}

func (d death) rejected() bool { return d.reason == "rejected" || d.reason == "delivery_limit" }

// trail is what a message records of its way into the queue.
type trail struct {
	headers       fieldtable.Table
	exchange, key string // that it has now
	// What has happened in the queue that is being read does not count, neither for failure nor for deaths.
	failure  *query.Failure // nil if it records none
	deaths   []death        // the newest first
	diedHere bool
	// rekeyedBy is the queue whose dead-letter routing key the message has, if that can be seen.
	rekeyedBy string
	// redrivenTo is the target of its last redrive, unless that is the queue being read.
	redrivenTo string
	// redrivenFrom and overruledOrigin are sourceHeader and overruledHeader.
	redrivenFrom, overruledOrigin string
	// addressInherited says that home-made headers with an exchange and key were left out of failure.
	addressInherited bool
	// originUnproven says that the origin is redrivenTo only because nothing speaks against it.
	originUnproven bool
	// overruled says that x-death has replaced what was guessed about the place of the failure.
	overruled bool
}

func headersOf(m archive.Message) fieldtable.Table {
	table, _ := m.HeaderTable()
	return fieldtable.View(table, fieldtable.Lenient())
}

func (p *preparer) trailOf(m archive.Message) *trail {
	t := &trail{headers: headersOf(m), exchange: string(m.Exchange()), key: string(m.RoutingKey())}
	if target := queueNameIn(t.headers, targetHeader); target != p.Queue {
		t.redrivenTo = target
	}
	t.redrivenFrom = queueNameIn(t.headers, sourceHeader)
	t.overruledOrigin = queueNameIn(t.headers, overruledHeader)

	recorded := readDeaths(t.headers, "x-death")
	saved := slices.DeleteFunc(savedDeaths(t.headers), func(d death) bool {
		return slices.ContainsFunc(recorded, func(other death) bool { return other.queue == d.queue })
	})
	for i, d := range append(recorded, saved...) {
		if i == 0 && d.hasKey && d.key != t.key {
			t.rekeyedBy = d.queue
		}
		if d.queue == p.Queue {
			t.diedHere = true
		} else if d.queue != "" {
			t.deaths = append(t.deaths, d)
		}
	}
	if t.diedHere || len(saved) > 0 {
		m = p.withDeaths(m, t.deaths)
	}
	// A framework that parks a message gives it a key of its own choice.
	t.failure = p.failures.of(m, p.Dialect)
	if t.message().Parked() {
		t.rekeyedBy = ""
	}
	return t
}

func queueNameIn(headers fieldtable.Table, header string) string {
	if name, _ := framework.Text(headers, header); len(name) <= math.MaxUint8 {
		return name
	}
	return ""
}

// withDeaths returns m with only these entries in x-death, and without the headers that repeat its first entry.
func (p *preparer) withDeaths(m archive.Message, deaths []death) archive.Message {
	table, _ := m.HeaderTable()
	table = headeredit.Without(table, "x-first-death-reason")
	return p.withTable(m, headeredit.With(table, "x-death", encodeDeaths(deaths)))
}

func (p *preparer) withTable(m archive.Message, table []byte) archive.Message {
	header := headeredit.Rebuild(m.Header(), table[4:], true, func(string) bool { return false })
	other, err := p.scratch.Put(wire.Delivery{Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: header, BodySize: m.BodySize()}, m.Received(), m.Body(), nil)
	if err != nil {
		return m
	}
	return other
}

func readDeaths(headers fieldtable.Table, name string) (deaths []death) {
	v, _ := headers.Get(name)
	entries, ok := v.Array()
	for scan := entries.Scan(); ok && scan.Next(); {
		entry, _ := scan.Value().Table()
		d := readDeath(entry)
		d.encoded = scan.Value().Encoded()
		deaths = append(deaths, d)
	}
	return deaths
}

func encodeDeaths(deaths []death) []byte {
	var entries []byte
	for _, d := range deaths {
		entries = append(entries, d.encoded...)
	}
	return append([]byte{'A'}, headeredit.WithLength(entries)...)
}

func readDeath(entry fieldtable.Table) (d death) {
	const (
		queue = iota
		reason
		exchange
		count
		keys
		expires
	)

	names := [...]string{queue: "queue", reason: "reason", exchange: "exchange", count: "count", keys: "routing-keys", expires: "original-expiration"}
	var values [len(names)]fieldtable.Value
	_, _ = entry.Project(names[:], values[:]) // what lies beyond damage is absent

	d.queue, _ = framework.TextOf(values[queue])
	d.reason, _ = framework.TextOf(values[reason])
	d.exchange, _ = framework.TextOf(values[exchange])
	d.count, _ = values[count].Uint64()
	if list, ok := values[keys].Array(); ok {
		first, _ := list.Index(0)
		second, _ := list.Index(1)
		d.copied = !second.IsZero()
		key, isText := first.Text()
		d.key, d.hasKey = string(key), isText
	}
	if expiration, ok := framework.TextOf(values[expires]); ok {
		ms, _ := strconv.ParseUint(expiration, 10, 40)
		d.expiration = time.Duration(ms) * time.Millisecond // #nosec G115 -- 40 bits
	}
	return d
}

func (t *trail) message() framework.Message {
	return framework.Message{Headers: t.headers, Key: t.key, Failure: t.failure}
}

// parkedAfterWaiting reports whether an application has parked the message, and x-death has its way through retries.
func (t *trail) parkedAfterWaiting() bool {
	m := t.message()
	return m.Framework().HomeMade && m.Parked() && len(t.deaths) > 0
}

// deathIn returns the index of the newest death in a queue, or -1.
func (t *trail) deathIn(queue string) int {
	return slices.IndexFunc(t.deaths, func(d death) bool { return d.queue == queue })
}

// deathsBefore returns the deaths with which the message arrived in a queue that it died in.
func (t *trail) deathsBefore(queue string) []death {
	i := t.deathIn(queue)
	if i < 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(t.deaths[i:]), func(d death) bool { return d.queue == queue })
}

// rejection returns the newest one, or nil.
func (t *trail) rejection() *death {
	if i := slices.IndexFunc(t.deaths, death.rejected); i >= 0 {
		return &t.deaths[i]
	}
	return nil
}

// originalKey returns the routing key that the message had at its origin. Where nothing records one, that is the
// key that it has now: with an empty one, a direct dead-letter exchange would lose it at its next failure.
func (t *trail) originalKey(reading string) string {
	key, f := t.key, t.failure
	header := t.message().Framework().KeyHeader
	switch recorded, isRecorded := framework.Text(t.headers, header); {
	case f == nil:
	case f.RoutingKey != "":
		key = f.RoutingKey
	case isRecorded && header != "":
		key = recorded
	case !t.message().Parked() && slices.ContainsFunc(t.deaths, func(d death) bool { return d.hasKey && d.queue == f.Queue }):
		key = "" // the broker has recorded that it had none
	}
	return t.behindQueueName(key, reading)
}

// recordsKey reports whether the key that keyAt has chosen comes from a record, and is not just the current one.
func (t *trail) recordsKey(key string) bool {
	if key != t.key || (t.failure != nil && key != "" && key == t.failure.RoutingKey) {
		return true
	}
	return slices.ContainsFunc(t.deaths, func(d death) bool { return d.hasKey && d.key == key })
}

// behindQueueName undoes the route byNameWithKey.
func (t *trail) behindQueueName(key, reading string) string {
	saved, ok := framework.Text(t.headers, keyHeader)
	if ok && (key == reading || (t.failure != nil && key == t.failure.Queue)) {
		return saved
	}
	return key
}
