package jsonpath

import (
	"encoding/json"
	"testing"
	"unicode/utf8"
)

func TestMember(t *testing.T) {
	const doc = ` {"args": [{"name": "inner"}, "]}\"", 1], "n" : 12, "name": "a\tb \u00e9\ud83d\ude00\/", "cut": "begi`
	for name, want := range map[string]string{"name": "a\tb é😀/", "cut": "begi"} {
		if got, ok := Value(doc).Member(name).AppendText(nil); !ok || string(got) != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if n, ok := Value(doc).Member("n").Uint(); !ok || n != 12 {
		t.Errorf("n is %d", n)
	}
	if n, ok := Value(doc).Member("args").Last().Uint(); !ok || n != 1 {
		t.Errorf("the last argument is %d", n)
	}
	if _, ok := Value(`{"n": 12`).Member("n").Uint(); ok {
		t.Error("a number that may be cut off was read")
	}
	for _, v := range []Value{Value(doc).Member("inner"), Value(doc).Last(), Value("[ ]").Last(), Value(nil).Member("a")} {
		if v != nil {
			t.Errorf("found %s", v)
		}
	}
}

// FuzzMember compares with encoding/json. Any input may be searched without a panic.
func FuzzMember(f *testing.F) {
	f.Add(`{"a":"\ud83d`, "x\n\"\\\u2028")
	f.Add(`[[{"k":"}"}],`, "")
	f.Fuzz(func(t *testing.T, other, text string) {
		Value(other).Member("k").AppendText(nil)
		Value(other).Last().Uint()
		if !json.Valid([]byte(other)) || !utf8.ValidString(text) {
			other, text = "null", "text"
		}
		quoted, _ := json.Marshal(text)
		got, ok := Value(`{"a":` + other + `,"k":` + string(quoted) + `}`).Member("k").AppendText(nil)
		if !ok || string(got) != text {
			t.Errorf("got %q, want %q", got, text)
		}
	})
}
