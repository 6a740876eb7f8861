package failure

import "time"

func readNServiceBus(r *Reader) bool {
	f := r.thrown()
	f.Type = r.header("NServiceBus.ExceptionInfo.ExceptionType")
	f.Message = r.unpacked(Exception, r.header("NServiceBus.ExceptionInfo.Message"))
	f.Stack = r.unpacked(Stack, r.header("NServiceBus.ExceptionInfo.StackTrace"))
	setText(&f.Queue, r.header("NServiceBus.FailedQ"))
	f.setTime(nServiceBusTime(r.header("NServiceBus.TimeOfFailure")))
	// NServiceBus removes this header before it parks a message, so without it the attempts are unknown.
	if retries := r.number("NServiceBus.Retries"); retries > 0 {
		f.setRetries(retries)
	}
	return true
}

// nServiceBusTime reads 2026-12-01 10:00:01:123456 Z. The fraction follows a colon, for which Go has no layout.
func nServiceBusTime(text []byte) time.Time {
	if len(text) != len("2006-01-02 15:04:05:000000 Z") {
		return time.Time{}
	}

	t, _ := time.Parse(time.DateTime, string(text[:19])+"."+string(text[20:26]))
	return plausible(t)
}
