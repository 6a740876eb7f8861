package failure

// readCelery adds the task's retries to a dead-lettering. Celery keeps exceptions in its result
// backend, not in the message.
func readCelery(r *Reader) bool {
	if r.failure.Reason == nil || (r.header("origin") == nil && r.header("lang") == nil) {
		return false
	}
	if isRejection(r.failure.Reason) {
		r.failure.setRetries(r.number("retries"))
	}
	return true
}
