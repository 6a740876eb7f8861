package failure

import "bytes"

// readDramatiq reads the body of a message that a worker rejected into a queue named *.XQ. The
// traceback is that of the attempt before the last: without a retry there is none.
func readDramatiq(r *Reader) bool {
	if !bytes.HasSuffix(r.message.RoutingKey(), []byte(".XQ")) || r.body().Member("actor_name") == nil {
		return false
	}
	f := r.thrown()
	setText(&f.Queue, r.jsonText(r.body().Member("queue_name")))
	options := r.body().Member("options")
	r.noteTruncated(options.Raw() == nil)
	retries, _ := options.Member("retries").Uint()
	f.setRetries(retries)
	f.Stack = r.jsonText(options.Member("traceback"))
	f.setException(raised(f.Stack))
	return true
}

// raised returns the line that names the exception: the first one without indentation after the last
// frame. It is nil if the traceback is truncated before it.
func raised(traceback []byte) []byte {
	frame := bytes.LastIndex(traceback, []byte("\n  File \""))
	for line := range bytes.Lines(traceback[frame+1:]) {
		if frame >= 0 && line[0] != ' ' {
			return line
		}
	}
	return nil
}
