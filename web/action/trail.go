package action

import (
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// death is an entry of x-death.
type death struct {
	queue, reason, key string
	hasKey             bool
	count              uint64
	expiration         time.Duration // the message's own, if it had one
}

func (d death) rejected() bool { return d.reason == "rejected" || d.reason == "delivery_limit" }

// trail is what a message records of its way into the queue.
type trail struct {
	headers fieldtable.Table
	key     string // that it has now
	// What has happened in the queue that is being read does not count, neither for failure nor for deaths.
	failure  *query.Failure // nil if it records none
	deaths   []death        // the newest first
	diedHere bool
	// rekeyedBy is the queue whose dead-letter routing key the message has, if that can be seen.
	rekeyedBy string
}

func textIn(t fieldtable.Table, name string) (string, bool) {
	v, _ := t.Get(name)
	text, ok := v.Text()
	if !ok { // .NET clients send bytes for strings
		text, ok = v.Bytes()
	}
	return string(text), ok
}

func headersOf(m archive.Message) fieldtable.Table {
	table, _ := m.HeaderTable()
	return fieldtable.View(table, fieldtable.Lenient())
}

func (p *preparer) trailOf(m archive.Message) *trail {
	t := &trail{headers: headersOf(m), key: string(m.RoutingKey())}
	v, _ := t.headers.Get("x-death")
	entries, ok := v.Array()
	var elsewhere []byte
	for scan, i := entries.Scan(), 0; ok && scan.Next(); i++ {
		entry, _ := scan.Value().Table()
		d := readDeath(entry)
		if i == 0 && d.hasKey && d.key != t.key {
			t.rekeyedBy = d.queue
		}
		if d.queue == p.Queue {
			t.diedHere = true
		} else if d.queue != "" {
			t.deaths, elsewhere = append(t.deaths, d), append(elsewhere, scan.Value().Encoded()...)
		}
	}
	if t.diedHere {
		m = p.withDeaths(m, elsewhere)
	}
	// A framework that parks a message gives it a key of its own choice.
	t.failure = query.FailureOf(m, p.Dialect)
	if t.parkedByFramework() {
		t.rekeyedBy = ""
	}
	return t
}

// withDeaths returns m with only these entries in x-death, and without the headers that repeat its first entry.
func (p *preparer) withDeaths(m archive.Message, entries []byte) archive.Message {
	table, _ := m.HeaderTable()
	table, _ = editTable(table, topLevel("x-first-death-reason"), edit{kind: unsetValue}.apply)
	table, _ = editTable(table, topLevel("x-death"), func(fieldtable.Value) ([]byte, string) {
		return append([]byte{'A'}, withLength(entries)...), ""
	})
	header := rebuild(m.Header(), table[4:], true, func(string) bool { return false })
	other, err := p.scratch.Put(wire.Delivery{Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: header, BodySize: m.BodySize()}, m.Received(), m.Body(), nil)
	if err != nil {
		return m
	}
	return other
}

func readDeath(entry fieldtable.Table) (d death) {
	d.queue, _ = textIn(entry, "queue")
	d.reason, _ = textIn(entry, "reason")
	count, _ := entry.Get("count")
	d.count, _ = count.Uint64()
	keys, _ := entry.Get("routing-keys")
	if list, ok := keys.Array(); ok {
		first, _ := list.Index(0)
		key, isText := first.Text()
		d.key, d.hasKey = string(key), isText
	}
	expiration, _ := textIn(entry, "original-expiration")
	ms, _ := strconv.ParseUint(expiration, 10, 40)
	d.expiration = time.Duration(ms) * time.Millisecond // #nosec G115 -- 40 bits
	return d
}

// parkedByFramework reports whether the consumer's framework has published the message to this queue.
func (t *trail) parkedByFramework() bool {
	f := t.failure
	return f != nil && !slices.Contains([]string{"rejected", "delivery_limit", "expired", "maxlen"}, f.Reason)
}

// parkedBySpring is false for the nil trail of a message that is restored.
func (t *trail) parkedBySpring() bool {
	return t != nil && t.parkedByFramework() && t.failure.Convention == "spring"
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
	switch spring, isSpring := textIn(t.headers, "x-original-routingKey"); {
	case f == nil:
	case f.RoutingKey != "":
		key = f.RoutingKey
	case isSpring && f.Convention == "spring":
		key = spring
	case !t.parkedByFramework() && slices.ContainsFunc(t.deaths, func(d death) bool { return d.hasKey && d.queue == f.Queue }):
		key = "" // the broker has recorded that it had none
	}
	return t.behindQueueName(key, reading)
}

// behindQueueName undoes the route byNameWithKey.
func (t *trail) behindQueueName(key, reading string) string {
	saved, ok := textIn(t.headers, keyHeader)
	if ok && (key == reading || (t.failure != nil && key == t.failure.Queue)) {
		return saved
	}
	return key
}
