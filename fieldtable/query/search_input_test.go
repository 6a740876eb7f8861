package query

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func FuzzInputRoundTrip(f *testing.F) {
	for _, typed := range []string{`a OR "b c" and not (4711)`, "it's\t\xff", `$x`, `tenant = 1 AND 'search(x)'`, `[a] OR b`, `0 OR"a"`} {
		f.Add(typed)
	}

	f.Fuzz(func(t *testing.T, typed string) {
		in := ReadInput(typed, []archive.KeyCount{{Key: "tenant"}})
		if in.Typed == "" || len(typed) > MaxSource/8 {
			return
		}

		if got := InputOf(in.AsText(time.Time{})); got != in.Typed {
			t.Errorf("as text, %q is shown as %q", in.Typed, got)
		}
		if _, err := Compile(in.AsFilter(func(LoneWord) bool { return true })); (err == nil) != (in.Err == nil) {
			t.Errorf("%q: the input has the error %v, and its filter %v", in.Typed, in.Err, err)
		}
	})
}
