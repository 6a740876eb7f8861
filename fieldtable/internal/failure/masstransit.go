package failure

import "bytes"

func readMassTransit(r *Reader) bool {
	f := r.thrown()
	setText(&f.Reason, r.header("MT-Reason"))
	f.Type = r.header("MT-Fault-ExceptionType")
	f.Message = r.unpacked(Exception, r.header("MT-Fault-Message"))
	f.Stack = r.unpacked(Stack, r.header("MT-Fault-StackTrace"))
	// Without the input address, the queue is the one that the error or skipped exchange is named after.
	for _, suffix := range []string{"_error", "_skipped"} {
		if queue, ok := bytes.CutSuffix(r.message.Exchange(), []byte(suffix)); ok {
			setText(&f.Queue, queue)
		}
	}
	setText(&f.Queue, queueOf(r.header("MT-Fault-InputAddress")))
	f.setTime(parseTime(r.header("MT-Fault-Timestamp")))
	f.setRetries(r.number("MT-Fault-RetryCount"))
	return true
}
