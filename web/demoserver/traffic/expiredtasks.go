package traffic

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

// expiredTasks returns a few Celery tasks that were rejected at this time, shortly before their deadline. A redrive
// leaves them, and offers to remove the deadline.
func expiredTasks(at time.Time) (dead []Delivery) {
	const (
		count    = 3
		lifetime = 10 * time.Minute
	)

	d := New(0).tick() // a generator of their own keeps the orders of each seed as they are
	rejected := new(order)
	rejected.die(death{reason: "rejected", queue: Orders, key: Orders, time: at})

	for range count {
		id := d.uuid()
		headers := encode.Table(func(e *encoder) {
			e.Str("expires", at.Add(lifetime).UTC().Format(isoMicros))
			e.Str("id", id)
			e.Str("lang", "py")
			e.Str("origin", "gen17@worker-3")
			e.Int32("retries", 0)
			e.Str("task", "shop.tasks.send_invoice")
			rejected.writeDeaths(e, "x-death")
		})
		task := message{
			routingKey: Dead, contentType: "application/json", headers: headers, deliveryMode: 2, correlationID: id,
			body: asJSON([]any{[]any{d.order()}, object{}, object{}}),
		}
		dead = append(dead, Delivery{Dead, task.encode(false)})
	}
	return dead
}
