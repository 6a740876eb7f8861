package broker

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"maps"
	"math"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// onReturn finds the message that came back. basic.return does not name it; messages come back in
// the order they were sent in, each before its confirm (https://www.rabbitmq.com/docs/confirms).
//
// RabbitMQ 3.13 and later encode the table anew. Of the messages in flight with the same exchange,
// routing key and body it is therefore the one whose headers differ least: on a headers exchange, its
// neighbours may have been routed.
func (p *Publisher) onReturn(r returned) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var found *sent
	least := math.MaxInt
	for _, tag := range slices.Sorted(maps.Keys(p.waiting)) {
		s := p.waiting[tag]
		if s.returned != "" || !bytes.Equal(s.RoutingKey, r.routingKey) ||
			wire.ViewContentHeader(r.header).BodySize() != uint64(len(s.Body)) {
			continue
		}
		n := headerDistance(s.Header, r.header)
		if s.exchange != string(r.exchange) {
			n += math.MaxInt / 4
		}
		if n < least && crc32.ChecksumIEEE(s.Body) != r.bodyCRC {
			n += math.MaxInt / 2 // a last resort: a return that matched nothing would count as confirmed
		}
		if n < least {
			found, least = s, n
			if n == 0 {
				break
			}
		}
	}
	if found != nil {
		found.returned = fmt.Sprintf("the broker returned it: %d %s", r.code, p.dialer.Mask(string(r.text)))
	}
}

// headerDistance counts the properties and top-level headers that only one of two content headers
// has, in any order. It ignores what RabbitMQ changes in a table: BCC is removed, of equal names
// the first is kept, and some types get another tag.
func headerDistance(a, b []byte) (n int) {
	if bytes.Equal(a, b) {
		return 0
	}
	first, second := headerValues(a), headerValues(b)
	for name, value := range first {
		if other, ok := second[name]; !ok || !bytes.Equal(value, other) {
			n++
		}
		delete(second, name)
	}
	return n + len(second)
}

func headerValues(payload []byte) map[string][]byte {
	values := map[string][]byte{}
	h := wire.ViewContentHeader(payload)
	for p, err := range h.All() {
		if err == nil && p.Name != "headers" {
			values["$"+p.Name] = p.Raw
		}
	}
	if table, ok := h.HeaderTable(); ok {
		for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
			name := "." + string(f.Name)
			if _, repeated := values[name]; err == nil && !repeated && name != ".BCC" {
				values[name] = f.Value.Raw()
			}
		}
	}
	return values
}
