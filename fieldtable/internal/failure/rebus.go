package failure

import (
	"bytes"
	"strconv"
)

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
