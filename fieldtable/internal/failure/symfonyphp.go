package failure

import (
	"bytes"
	"encoding/base64"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/internal/phpvalue"
)

// Symfony's default serializer writes addslashes(serialize($envelope)), in base64 if that is not UTF-8.
const (
	phpEnvelope       = `O:36:\"Symfony\\Component\\Messenger\\Envelope\"`
	phpEnvelopeBase64 = "TzozNjpcIlN5bWZvbnlcXENvbXBvbmVudFxcTWVzc2VuZ2VyXFxFbnZlbG9wZVwi"
	phpStamp          = `Symfony\Component\Messenger\Stamp\`
)

// appendEnvelope appends the serialized envelope in a body, or nothing if it is none.
func appendEnvelope(dst, body []byte) []byte {
	start := len(dst)
	switch {
	case bytes.HasPrefix(body, []byte(phpEnvelope)):
		dst = append(dst, body...)
	case bytes.HasPrefix(body, []byte(phpEnvelopeBase64)):
		dst, _ = base64.StdEncoding.AppendDecode(dst, body) // a truncated body gives what it has
	}
	n := start
	for i := start; i < len(dst); i, n = i+1, n+1 {
		escaped := dst[i] == '\\' && i+1 < len(dst)
		if escaped {
			i++
		}
		if dst[n] = dst[i]; escaped && dst[n] == '0' {
			dst[n] = 0
		}
	}
	return dst[:n]
}

// readSymfonyPHP reads the stamps in the body. The queue is the name of a transport.
func readSymfonyPHP(r *Reader) bool {
	start := len(r.text)
	r.text = appendEnvelope(r.text, r.body())
	envelope := phpvalue.Value(r.text[start:])
	if len(envelope) == 0 {
		return false
	}

	stamps := envelope.Member("stamps")
	r.noteTruncated(stamps == nil || envelope.Member("message") == nil) // the message follows the stamps
	details, sent := stamps.Member(phpStamp+"ErrorDetailsStamp").Last(), stamps.Member(phpStamp+"SentToFailureTransportStamp").Last()
	if details == nil && sent == nil {
		return false
	}
	f := r.thrown()
	f.Type, f.Message = details.Member("exceptionClass").Text(), details.Member("exceptionMessage").Text()
	f.flattenedPHP = details.Member("flattenException")
	f.Stack = f.flattenedPHP.Member("traceAsString").Text()
	setText(&f.Queue, sent.Member("originalReceiverName").Text())
	// The last of these stamps is added on the way to the failure transport, with the count reset.
	var last phpvalue.Value
	for _, last = range stamps.Member(phpStamp + "RedeliveryStamp").Entries() {
		f.setRetries(last.Member("retryCount").Uint())
	}
	if sent != nil {
		f.setTime(r.phpTime(last.Member("redeliveredAt")))
	}
	return true
}

func (r *Reader) phpTime(v phpvalue.Value) time.Time {
	date, zone := v.Member("date").Text(), v.Member("timezone").Text()
	if len(date) == 0 || len(zone) == 0 {
		return time.Time{}
	}
	if t, err := time.Parse(time.DateTime+"-07:00", string(date)+string(zone)); err == nil {
		return plausible(t)
	}
	if r.zone == nil || r.zone.String() != string(zone) {
		var err error
		if r.zone, err = time.LoadLocation(string(zone)); err != nil {
			return time.Time{}
		}
	}
	t, _ := time.ParseInLocation(time.DateTime, string(date), r.zone)
	return plausible(t)
}

// WithoutSymfonyStamps returns a body of Symfony's default serializer without the stamps of its failure and its
// retries, and any other body as it is. ok is false if that cannot be done exactly.
func WithoutSymfonyStamps(body []byte) (_ []byte, ok bool) {
	envelope := phpvalue.Value(appendEnvelope(nil, body))
	if len(envelope) == 0 {
		return body, true
	}
	serialized, ok := phpvalue.Without(envelope, envelope.Member("stamps"), func(key []byte) bool {
		name, ours := bytes.CutPrefix(key, []byte(phpStamp))
		return ours && slices.Contains([]string{"SentToFailureTransportStamp", "ErrorDetailsStamp", "RedeliveryStamp", "DelayStamp"}, string(name))
	})
	if !ok {
		return body, false
	}
	var slashed []byte
	for _, c := range serialized {
		switch c {
		case 0:
			slashed = append(slashed, '\\', '0')
		case '\'', '"', '\\':
			slashed = append(slashed, '\\', c)
		default:
			slashed = append(slashed, c)
		}
	}
	if !utf8.Valid(slashed) {
		return base64.StdEncoding.AppendEncode(nil, slashed), true
	}
	return slashed, true
}
