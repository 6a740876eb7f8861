package traffic

import "time"

// The backlog: a few orders fail all the time. On the hour, one to two hours ago, release 2.4 of the
// checkout service began to send retries as text, which the worker cannot read.
const (
	backlogSpan   = 4 * time.Hour
	usualEvery    = 40 * time.Second
	incidentEvery = 5 * time.Second
)

// backlog returns the dead letters that have piled up until now, the oldest first.
func (e *Estate) backlog(now time.Time) (dead []Delivery) {
	incident := now.Truncate(time.Hour).Add(-time.Hour)
	for at := now.Add(-backlogSpan).Truncate(usualEvery); at.Before(now); at = at.Add(incidentEvery) {
		usual := at.Truncate(usualEvery).Equal(at)
		if !usual && at.Before(incident) {
			continue
		}
		_, failed := e.deadLetter(at, usual)
		dead = append(dead, failed)
		if at.Equal(incident.Add(-time.Hour)) {
			dead = append(dead, expiredTasks(at)...)
		}
	}
	e.lastIncident = now
	return dead
}

// deadLetter returns an order that has failed for a usual reason, or because of the incident.
func (e *Estate) deadLetter(at time.Time, usual bool) (published, dead Delivery) {
	d := &draw{Rand: e.g.r, now: at}
	o := newOrder(d)
	o.ofIncident = !usual
	published = Delivery{Orders, o.message(shop, o.key, nil)}

	o.die(death{reason: "rejected", queue: Orders, exchange: shop, key: o.key, time: at})
	if usual {
		o.die(death{reason: "expired", queue: Retry, exchange: retryWait, key: o.key, time: at})
		o.die(death{reason: "rejected", queue: Orders, exchange: shop, key: o.key, time: at})
		o.fail(d)
	} else {
		o.failToCast()
		e.lastIncident = at
	}
	return published, Delivery{Dead, o.message("", Dead, nil)}
}

func (o *order) failToCast() {
	o.exception, o.failure = "java.lang.ClassCastException", "class java.lang.String cannot be cast to class java.lang.Integer"
	o.frames = "\tat java.base/jdk.internal.reflect.DirectMethodHandleAccessor.invoke(DirectMethodHandleAccessor.java:103)\n" +
		"\tat org.springframework.messaging.handler.invocation.InvocableHandlerMethod.invoke(InvocableHandlerMethod.java:119)\n" +
		"\tat java.base/java.lang.Thread.run(Thread.java:1583)\n"
}
