package failure

import (
	"github.com/headerglass/headerglass/fieldtable"
)

// readCelery adds the task's retries to a dead-lettering. Celery keeps exceptions in its result
// backend, not in the message.
func readCelery(r *Reader) bool {
	if r.failure.Reason == nil || !fromCelery(func(name string) bool { return r.header(name) != nil }) {
		return false
	}
	if isRejection(r.failure.Reason) {
		r.failure.setRetries(r.number("retries"))
	}
	return true
}

// fromCelery tells Celery's tasks from other messages with a header named task.
func fromCelery(hasText func(header string) bool) bool { return hasText("origin") || hasText("lang") }

// IsCeleryTask recognizes version 2 of Celery's protocol, whether or not the task has failed.
func IsCeleryTask(headers fieldtable.Table) bool {
	return !field(headers, "task").IsZero() && fromCelery(func(name string) bool {
		kind := field(headers, name).Kind()
		return kind == fieldtable.KindLongStr || kind == fieldtable.KindBytes
	})
}
