package archive

import (
	"bytes"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestRedactionCoversTheCopyOfDeaths(t *testing.T) {
	header := headerOf(table(func(e *encode.Encoder) {
		for _, name := range []string{"x-death", "x-headerglass-deaths"} {
			e.Nested(name, func(e *encode.Encoder) { e.Str("queue", secret) })
		}
	}), 0)

	for list, want := range map[string]int{"x-death": 0, "X-Death*": 0, "*death": 0, "queue": 0, "x-headerglass-*": 1, "token": 2} {
		m := stored(t, redacting(t, list, nil), header)
		if got := bytes.Count(m.Header().Payload(), []byte(secret)); got != want {
			t.Errorf("%s: the queue's name is stored %d times, want %d", list, got, want)
		}
	}
}

func TestRedactionCoversTheCopyOfDeathsAsText(t *testing.T) {
	header := headerOf(table(func(e *encode.Encoder) { e.Str("x-headerglass-deaths", secret) }), 0)

	for list, want := range map[string]int{"x-death": 0, "queue": 0, "routing-*": 0, "token": 1} {
		m := stored(t, redacting(t, list, nil), header)
		if got := bytes.Count(m.Header().Payload(), []byte(secret)); got != want {
			t.Errorf("%s: the text is stored %d times, want %d", list, got, want)
		}
	}
}
