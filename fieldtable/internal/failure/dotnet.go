package failure

import (
	"bytes"
	"strconv"
	"time"
)

func readMassTransit(r *Reader) bool {
	f := r.thrown()
	setText(&f.Reason, r.header("MT-Reason"))
	f.Type, f.Message = r.header("MT-Fault-ExceptionType"), r.header("MT-Fault-Message")
	f.Stack = r.header("MT-Fault-StackTrace")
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

func readNServiceBus(r *Reader) bool {
	f := r.thrown()
	f.Type = r.header("NServiceBus.ExceptionInfo.ExceptionType")
	f.Message = r.header("NServiceBus.ExceptionInfo.Message")
	f.Stack = r.header("NServiceBus.ExceptionInfo.StackTrace")
	setText(&f.Queue, r.header("NServiceBus.FailedQ"))
	// The fraction follows a colon, for which Go has no layout: 2026-12-01 10:00:01:123456 Z.
	if text := r.header("NServiceBus.TimeOfFailure"); len(text) == len("2006-01-02 15:04:05:000000 Z") {
		t, _ := time.Parse(time.DateTime, string(text[:19])+"."+string(text[20:26]))
		f.setTime(plausible(t))
	}
	f.setRetries(r.number("NServiceBus.Retries"))
	return true
}

// readRebus parses "N unhandled exceptions: TIME: TYPE: MESSAGE" and the stack below it. The time is
// in the sender's locale, so it is not read.
func readRebus(r *Reader) bool {
	f := r.thrown()
	f.Stack = r.header("rbs2-error-details")
	setText(&f.Queue, r.header("rbs2-source-queue"))
	line := firstLine(f.Stack)
	if before, _, ok := bytes.Cut(line, []byte(" unhandled exceptions")); ok {
		if n, err := strconv.ParseUint(string(before[bytes.LastIndexByte(before, ' ')+1:]), 10, 32); err == nil {
			f.Attempts = n
		}
	}
	// The consumer's exception follows the times and the AggregateException that wraps it.
	for rest, ok := line, true; ok; {
		var part []byte
		whole := rest
		part, rest, ok = bytes.Cut(rest, []byte(": "))
		if ok && bytes.HasSuffix(part, []byte("Exception")) && !bytes.HasSuffix(part, []byte("AggregateException")) {
			line = whole[bytes.LastIndexAny(part, " (")+1:]
			break
		}
	}
	f.setException(line)
	return true
}

func readWolverine(r *Reader) bool {
	f := r.thrown()
	f.Type, f.Message = r.header("exception-type"), r.header("exception-message")
	f.Stack = r.header("exception-stack")
	setText(&f.Queue, queueOf(r.header("original-destination")))
	f.setTime(unixTime(r.number("failed-at")))
	f.Attempts = max(f.Attempts, r.number("attempts"))
	return true
}

// readEasyNetQ reads the JSON wrapper that EasyNetQ publishes in place of the failed message.
func readEasyNetQ(r *Reader) bool {
	body := r.body()
	if !bytes.HasPrefix(body, []byte(`{"RoutingKey"`)) &&
		!bytes.HasPrefix(r.message.Exchange(), []byte("ErrorExchange_")) &&
		!bytes.HasPrefix(r.property("type"), []byte("EasyNetQ.SystemMessages.Error")) {
		return false
	}
	exception := r.jsonText(body.Member("Exception"))
	if len(exception) == 0 {
		return false
	}
	f := r.thrown()
	f.Stack = exception
	line := firstLine(exception)
	if _, inner, ok := bytes.Cut(exception, []byte("---> ")); ok && bytes.Contains(line, []byte("AggregateException")) {
		line = firstLine(inner)
	}
	f.setException(line)
	setText(&f.Queue, r.jsonText(body.Member("Queue")))
	f.Exchange, f.RoutingKey = r.jsonText(body.Member("Exchange")), r.jsonText(body.Member("RoutingKey"))
	f.setTime(parseTime(r.jsonText(body.Member("DateTime"))))
	return true
}
