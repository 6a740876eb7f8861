package traffic

import "strings"

// eventType is the class that the shop's serializer names.
func (o *order) eventType() string {
	if strings.HasSuffix(o.key, "changed") {
		return "OrderChanged"
	}
	return "OrderPlaced"
}

// frameworkHeaders are those of a Spring service with tracing. They follow from the order, so that each of its
// deliveries has the same.
func (o *order) frameworkHeaders() []header {
	const voucherEvery, expressEvery = 8, 3

	oneOf := func(options ...string) string { return options[o.cents%len(options)] }
	list := []header{
		text("__TypeId__", "com.example.shop.orders.events."+o.eventType()),
		text("X-Request-ID", o.session),
		text("baggage", "region=eu-west,channel=marketplace"),
		text("tracestate", "shop=s:1"),
		{"total", func(e *encoder, name string) { e.Decimal(name, 2, int32(o.cents)) }}, // #nosec G115 -- a few hundred euros
		{"shipping", func(e *encoder, name string) {
			e.Nested(name, func(e *encoder) {
				e.Str("country", oneOf("DE", "DE", "FR", "NL", "SE"))
				e.Float64("weight", float64(1+o.number%40)/4)
			})
		}},
	}

	if o.number%expressEvery == 0 {
		list = append(list, header{"express", func(e *encoder, name string) { e.Bool(name, o.cents%2 == 0) }})
	}
	if o.number%voucherEvery == 0 {
		list = append(list, text("x-voucher", oneOf("WINTER10", "WELCOME", "STAFF")))
	}

	if o.ofIncident {
		return append(list, text("app-version", "2.4.0"), text("retries", "2"))
	}
	return append(list, text("app-version", "2.3.1"), header{"retries", func(e *encoder, name string) { e.Int32(name, 2) }})
}
