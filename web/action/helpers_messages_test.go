package action

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func messageWith(t *testing.T, exchange, key, body string, headers fields) archive.Message {
	t.Helper()
	header := wire.AppendContentHeaderPayload(nil, uint64(len(body)), wire.Property{Name: "headers", Raw: encode.Table(headers)})
	return delivered(t, exchange, key, header, []byte(body))
}

func rejectedIn(name string, queues ...string) fields {
	return func(e *encode.Encoder) {
		e.Array(name, func(e *encode.Encoder) {
			for _, queue := range queues {
				e.Nested("", func(e *encode.Encoder) { e.Str("queue", queue); e.Str("reason", "rejected") })
			}
		})
	}
}

func delivered(t *testing.T, exchange, key string, header, body []byte) archive.Message {
	t.Helper()
	d := wire.Delivery{Exchange: []byte(exchange), RoutingKey: []byte(key), Header: header, BodySize: uint64(len(body))}
	m, err := new(sources.Batch).Put(d, time.Now(), body, nil)
	must(t, err)
	return m
}

func storeDeadLetter(w deliveryWriter, tag uint64, origin string) uint64 {
	headers := encode.Table(func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("queue", origin)
				e.Str("reason", map[bool]string{true: "expired", false: "rejected"}[strings.HasSuffix(origin, "waiting")])
			})
		})
	})
	d := delivery(origin)
	d.DeliveryTag, d.Header = tag, wire.AppendContentHeaderPayload(nil, d.BodySize,
		wire.Property{Name: "headers", Raw: headers}, wire.Property{Name: "message_id", Raw: fmt.Append(nil, "id-", tag)})
	w.Begin(&d, time.Now())
	w.Body([]byte(origin))
	return w.Commit()
}

// bareDeadLetter returns a message without properties.
func bareDeadLetter(t *testing.T, exchange string, received time.Time) archive.Message {
	t.Helper()
	header := make([]byte, 14)
	header[1] = 60 // the class basic

	m, err := new(sources.Batch).Put(wire.Delivery{Exchange: []byte(exchange), RoutingKey: []byte("pay"), Header: header}, received, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

type fields = func(e *encode.Encoder)

func delivery(body string) wire.Delivery {
	size := uint64(len(body))
	return wire.Delivery{RoutingKey: []byte("key"), Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}
}

// deliveryWriter is what a Writer and an *archive.Writer have in common.
type deliveryWriter interface {
	Begin(d *wire.Delivery, received time.Time)
	Body(chunk []byte)
	Commit() (seq uint64)
}
