package failure

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
)

// readSneakers reads the JSON that the Maxretry handler of Sneakers and Kicks publishes to the error exchange. After a
// second parking it is an array, newest first. The message's own headers, and x-death with them, are inside it.
func readSneakers(r *Reader) bool {
	info := jsonpath.Value(r.header("retry_info"))
	for newest := range info.Elements() {
		info = newest
		break
	}
	attempts, ok := info.Member("num_attempts").Uint()
	if !ok {
		return false
	}
	f := r.thrown()
	f.Attempts = max(f.Attempts, attempts)
	f.setTime(parseTime(r.jsonText(info.Member("failed_at"))))
	f.Type, f.Message = r.jsonText(info.Member("error_class")), r.jsonText(info.Member("error_message"))
	if f.Type == nil { // the worker has returned :reject
		setText(&f.Reason, r.jsonText(info.Member("error")))
	}
	setText(&f.Stack, r.jsonLines(info.Member("backtrace")))
	if queue, ok := bytes.CutSuffix(r.message.Exchange(), []byte("-error")); ok {
		setText(&f.Queue, queue)
	}
	for death := range info.Member("properties").Member("headers").Member("x-death").Elements() {
		if isRejection(r.jsonText(death.Member("reason"))) {
			setText(&f.Queue, r.jsonText(death.Member("queue")))
			break
		}
	}
	return true
}
