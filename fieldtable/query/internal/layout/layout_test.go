package layout

import (
	"fmt"
	"testing"
)

func TestStrip(t *testing.T) {
	for text, want := range map[string]string{
		"{\n  \"a\": [ 1, 2 ]\n}": `{"a":[1,2]}`,
		" two \t\r\n words ":      "two words",
		`two\n\twords`:            "two words",
		`K\u00f6ln \ud83d\ude00`:  "Köln 😀",
		`\\\"\/a\\\"`:             `"/a"`,
		`App\\Order`:              `App\Order`,
		"\xff" + `\xff`:           "ÿÿ",
		`\uZZZZ \U7fffffff \`:     `\uZZZZ \U7fffffff`,
	} {
		if got := Strip(nil, []byte(text)); string(got) != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestPieces(t *testing.T) {
	got := fmt.Sprintf("%s", Pieces([]byte(`"order-id": "K\u00f6ln/7",\nat App\Order`)))
	if want := "[order-id K ln 7 at App Order]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzSpans(f *testing.F) {
	f.Add([]byte("{ \"a\\u00f6\": \\ud83d\\ude00 \xff}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		stripped, spans := StripWithSpans(text)
		if len(spans) != len(stripped) {
			t.Fatalf("got %d spans for %d bytes", len(spans), len(stripped))
		}

		for i, span := range spans {
			if span.From >= span.To || span.To > len(text) || (i > 0 && span.From < spans[i-1].From) {
				t.Fatalf("span %d of %q is %v", i, text, span)
			}
		}
	})
}
