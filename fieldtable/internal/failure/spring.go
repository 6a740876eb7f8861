package failure

import "bytes"

// readSpring reads what RepublishMessageRecoverer adds. It names no queue.
func readSpring(r *Reader) bool {
	f := r.thrown()
	f.Stack = r.header("x-exception-stacktrace")
	// The listener's exception is the first cause of the container's ListenerExecutionFailedException.
	line := firstLine(f.Stack)
	if _, cause, ok := bytes.Cut(f.Stack, []byte("\nCaused by: ")); ok &&
		bytes.Contains(line, []byte("ListenerExecutionFailedException")) {
		line = firstLine(cause)
	}
	f.setException(line)
	setText(&f.Message, r.header("x-exception-message"))
	if exchange := r.header("x-original-exchange"); exchange != nil {
		f.Exchange = exchange
	}
	setText(&f.RoutingKey, r.header("x-original-routingKey"))
	return true
}
