package traffic

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// consume is the estate's consumer for the orders that a client sends back. It cannot read a retries that is a string,
// and parks such an order again.
func consume(ctx context.Context, s *demoserver.Server, m demoserver.Message) {
	content := wire.ViewContentHeader(m.Header)
	table, _ := content.HeaderTable()
	if retries, ok := fieldtable.View(table, fieldtable.RabbitMQ()).Get("retries"); !ok || retries.Kind() != fieldtable.KindLongStr {
		return
	}
	o := new(order)
	o.die(death{reason: "rejected", queue: Orders, exchange: shop, key: m.RoutingKey, time: time.Now()})
	o.failToCast()
	failed := encode.Table(func(e *encoder) {
		e.Raw(table[4:]...)
		for _, h := range append(o.exceptionHeaders(), header{"x-death", o.writeDeaths}) {
			h.write(e, h.name)
		}
	})
	var properties []wire.Property
	for p, err := range content.All() {
		if err != nil {
			break
		}
		if p.Name == "headers" {
			p.Raw = failed
		}
		properties = append(properties, p)
	}
	m.Header = wire.AppendContentHeaderPayload(nil, content.BodySize(), properties...)
	m.Exchange, m.RoutingKey = "", Dead
	_ = s.Publish(ctx, Dead, m) // it fails only when the demo ends
}
