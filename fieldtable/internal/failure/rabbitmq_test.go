package failure

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestRabbitMQ(t *testing.T) {
	for want, deaths := range map[string][]death{
		"rejected|orders|shop|placed|||09:00:00|3":       {{"expired", "orders.retry", 3}, {"rejected", "orders", 3}, {"rejected", "old", 1}},
		"delivery_limit|orders|shop|placed|||09:00:00|1": {{"maxlen", "dlq", 1}, {"delivery_limit", "orders", 1}},
		"maxlen|orders|shop|placed|||09:00:00|1":         {{"maxlen", "orders", 1}, {"expired", "delay", 1}},
		"expired|orders|shop|placed|||09:00:00|1":        {{"expired", "dlq", 1}, {"expired", "orders", 1}},
	} {
		message{deaths: deaths}.expect(t, "rabbitmq|"+want)
	}
	message{headers: []string{"x-first-death-reason", "expired", "x-first-death-queue", "orders"}}.
		expect(t, "rabbitmq|expired|orders||||||0")
	message{headers: []string{"x-death", "text"}}.expect(t, "none")
	message{table: encode.Table(func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("reason", "rejected")
				e.Str("time", "2026-12-01T10:00:00+01:00") // as a dump has it
			})
		})
	})}.expect(t, "rabbitmq|rejected||||||09:00:00|0")
	message{deaths: []death{}}.expect(t, "none")
}
