package failure

import "bytes"

// readSpring reads what RepublishMessageRecoverer adds. It names no queue.
func readSpring(r *Reader) bool {
	stack := r.header("x-exception-stacktrace")
	if r.header("x-original-routingKey") == nil && r.imitatesSpring(stack) {
		return false
	}

	f := r.thrown()
	f.Stack = r.unpacked(Exception|Stack, stack)
	line, wrappers := listenerException(f.Stack)
	f.setException(line)
	// The header has the whole message of the first cause, which after two wrappers is not the listener's.
	if wrappers < 2 {
		setText(&f.Message, r.unpacked(Exception, r.header("x-exception-message")))
	}
	if exchange := r.header("x-original-exchange"); exchange != nil {
		f.Exchange = exchange
	}
	setText(&f.RoutingKey, r.header("x-original-routingKey"))
	return true
}

// imitatesSpring reports whether an application uses Spring's name for the message, beside headers of its own.
func (r *Reader) imitatesSpring(stack []byte) bool {
	var headers record
	r.collectTable(&headers, r.table, scope{})
	return headers.hasError() && (headers.has(roleQueue, telling) || (stack == nil && headers.has(roleType, telling)))
}

// listenerException returns the line of the first exception in a stack trace that is not a wrapper, and how many
// wrappers precede it. Spring AMQP adds one, and Spring Cloud Stream several.
func listenerException(stack []byte) (line []byte, wrappers int) {
	for {
		line = firstLine(stack)
		_, cause, ok := bytes.Cut(stack, []byte("\nCaused by: "))
		if !ok || !isSpringWrapper(line) {
			return line, wrappers
		}
		stack = cause
		wrappers++
	}
}

func isSpringWrapper(line []byte) bool {
	class, _, _ := bytes.Cut(line, []byte(":"))
	switch string(class) {
	case "org.springframework.messaging.MessagingException", "org.springframework.messaging.MessageHandlingException",
		"org.springframework.messaging.MessageDeliveryException", "org.springframework.core.retry.RetryException":
		return true
	}
	return bytes.HasSuffix(class, []byte("ListenerExecutionFailedException")) // its package has changed
}
