package failure

// readWatermill reads the metadata of the PoisonQueue middleware. A Go error has neither a type nor a stack, so the
// handler's name is the site. The queue is the name of a topic.
func readWatermill(r *Reader) bool {
	f := r.thrown()
	f.Message = r.unpacked(Exception|Stack, r.header("reason_poisoned"))
	f.handler = r.header("handler_poisoned")
	if containsAny(f.Message, "\ngoroutine ") { // the Recoverer middleware has caught a panic
		f.Stack = f.Message
	}
	if len(f.Queue) == 0 {
		f.Queue = r.header("topic_poisoned")
	}
	return true
}
