package failure

import (
	"bytes"
	"strconv"
)

// readRebus parses "N unhandled exceptions: TIME: TYPE: MESSAGE" and the stack below it. The time is
// in the sender's locale, so it is not read.
func readRebus(r *Reader) bool {
	f := r.thrown()
	f.Stack = r.unpacked(Exception|Stack, r.header("rbs2-error-details"))
	setText(&f.Queue, r.header("rbs2-source-queue"))
	line := firstLine(f.Stack)
	if before, _, ok := bytes.Cut(line, []byte(" unhandled exceptions")); ok {
		if n, err := strconv.ParseUint(string(before[bytes.LastIndexByte(before, ' ')+1:]), 10, 32); err == nil {
			f.Attempts = n
		}
	}
	if hasPrefix(line, "System.AggregateException") { // before version 8
		f.setException(dotnetException(f.Stack))
		return true
	}
	// The consumer's exception follows the count and the time.
	for rest, ok := line, true; ok; _, rest, ok = bytes.Cut(rest, []byte(": ")) {
		part, _, _ := bytes.Cut(rest, []byte(": "))
		if kind, _ := splitException(part); len(kind) > 0 && !isDigit(kind[0]) {
			line = f.Stack[bytes.Index(f.Stack, rest):]
			break
		}
	}
	f.setException(dotnetException(line))
	return true
}
