package failure

import "github.com/headerglass/headerglass/fieldtable/internal/jsonpath"

const symfonyStamp = `X-Message-Stamp-Symfony\Component\Messenger\Stamp\`

const symfonySent = symfonyStamp + "SentToFailureTransportStamp"

// readSymfony reads the stamps of the JSON serializer. Each header is an array, oldest first. The
// queue is the name of a transport.
func readSymfony(r *Reader) bool {
	f := r.thrown()
	details := jsonpath.Value(r.header(symfonyStamp + "ErrorDetailsStamp")).Last()
	f.Type, f.Message = r.jsonText(details.Member("exceptionClass")), r.jsonText(details.Member("exceptionMessage"))
	f.flattenedJSON = details.Member("flattenException")
	f.Stack = r.jsonText(f.flattenedJSON.Member("trace_as_string"))
	sent := jsonpath.Value(r.header(symfonySent)).Last()
	setText(&f.Queue, r.jsonText(sent.Member("originalReceiverName")))
	// The last of these stamps is added on the way to the failure transport, with the count reset.
	var last jsonpath.Value
	for last = range jsonpath.Value(r.header(symfonyStamp + "RedeliveryStamp")).Elements() {
		retries, _ := last.Member("retryCount").Uint()
		f.setRetries(retries)
	}
	f.setTime(parseTime(r.jsonText(last.Member("redeliveredAt"))))
	return true
}
