package failure

import "bytes"

// readEasyNetQ reads the JSON wrapper that EasyNetQ publishes in place of the failed message.
func readEasyNetQ(r *Reader) bool {
	body := r.body()
	if !bytes.HasPrefix(body, []byte(`{"RoutingKey"`)) &&
		!bytes.HasPrefix(r.message.Exchange(), []byte("ErrorExchange_")) &&
		!bytes.HasPrefix(r.property("type"), []byte("EasyNetQ.SystemMessages.Error")) {
		return false
	}
	r.noteTruncated(body.Member("Exception").Raw() == nil)
	exception := r.jsonText(body.Member("Exception"))
	if len(exception) == 0 {
		return false
	}
	f := r.thrown()
	f.Stack = exception
	f.setException(dotnetException(exception))
	setText(&f.Queue, r.jsonText(body.Member("Queue")))
	f.Exchange, f.RoutingKey = r.jsonText(body.Member("Exchange")), r.jsonText(body.Member("RoutingKey"))
	f.setTime(parseTime(r.jsonText(body.Member("DateTime"))))
	return true
}
