package action

import (
	"strconv"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// deadLetter has no id if that is empty, and no count of redrives if that is 0.
func deadLetter(t *testing.T, id, body string, redrives int32, failure fields) archive.Message {
	t.Helper()
	properties := []wire.Property{{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
		failure(e)
		if redrives > 0 {
			e.Int32(counterHeader, redrives)
		}
	})}}
	if id != "" {
		properties = append(properties, wire.Property{Name: "message_id", Raw: []byte(id)})
	}
	return delivered(t, "", "dlq", wire.AppendContentHeaderPayload(nil, uint64(len(body)), properties...), []byte(body))
}

func TestOnlyOwnMessagesHaveComeBack(t *testing.T) {
	broker := rejectedIn("x-death", "orders")
	spring := func(e *encode.Encoder) {
		e.Str("x-exception-message", "no")
		e.Str("x-exception-stacktrace", "java.lang.Error: no")
	}
	ownCode := func(e *encode.Encoder) { e.Str("x-error", "no") }

	for name, tt := range map[string]struct {
		sentID, id, body string
		redrives         int32
		failure          fields
		restored         bool
		want             kinship
	}{
		"rejected":                         {"a", "a", "x", 1, broker, false, returned},
		"rejected without an id":           {"", "", "x", 1, broker, false, returned},
		"republished with another body":    {"a", "a", "y", 1, spring, false, returned},
		"republished without its id":       {"a", "", "x", 1, ownCode, false, returned},
		"republished without headers":      {"a", "a", "x", 0, ownCode, false, returned},
		"republished with a new id":        {"a", "b", "x", 1, ownCode, false, doubtful},
		"republished with nothing":         {"a", "", "x", 0, ownCode, false, doubtful},
		"encoded anew":                     {"", "", "y", 1, ownCode, false, doubtful},
		"published again with the same id": {"a", "a", "x", 0, broker, false, doubtful},
		"a stranger with the same body":    {"a", "b", "x", 0, spring, false, stranger},
		"an equal stranger without an id":  {"", "", "x", 0, broker, false, stranger},
		"of another redrive":               {"a", "b", "y", 1, broker, false, stranger},
		"of a later redrive":               {"a", "a", "x", 2, broker, false, stranger},
		"restored":                         {"a", "a", "x", 0, ownCode, true, stranger},
		"rejected after a restore":         {"a", "a", "x", 1, broker, true, returned},
	} {
		in := &preparer{Request: &Request{Queue: "dlq"}}
		sent := in.arrivalOf(deadLetter(t, tt.sentID, "x", 1, func(*encode.Encoder) {})).signature
		r := newRecognizer(&sentRecord{signatures: []signature{sent}})
		r.restored = tt.restored

		a := in.arrivalOf(deadLetter(t, tt.id, tt.body, tt.redrives, tt.failure))
		if got := r.take(&a); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
		if r.take(&a) == returned {
			t.Errorf("%s: one message has come back twice", name)
		}
	}
}

func equalBodies(n int) *recognizer {
	sent := new(sentRecord)
	for id := range uint64(n) { // #nosec G115 -- a count
		sent.signatures = append(sent.signatures, signature{id: id + 1, body: 7, redrives: 1})
	}
	return newRecognizer(sent)
}

func TestEqualBodiesAreToldApartByTheirIDs(t *testing.T) {
	const n = 40_000
	r := equalBodies(n)
	for id := range uint64(n) {
		other := arrival{signature: signature{id: n + id + 1, body: 7}, trail: new(trail)}
		own := arrival{signature: signature{id: n - id, body: 7, redrives: 1}, trail: new(trail)}
		if r.take(&other) != stranger || r.take(&own) != returned || r.take(&own) == returned {
			t.Fatalf("arrival %d is misjudged", id)
		}
	}
}

func BenchmarkStrangersWithTheSameBody(b *testing.B) {
	for _, n := range []int{400, 40_000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			r := equalBodies(n)
			a := arrival{signature: signature{id: 1 << 40, body: 7}, trail: new(trail)}
			r.index()
			for b.Loop() {
				r.take(&a)
			}
		})
	}
}
