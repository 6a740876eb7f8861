package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestTypeOfABodyField(t *testing.T) {
	var all []testMessage
	for _, total := range []string{`"3"`, `3`, `3.5`, `true`, `null`, `{}`, `[3,"4"]`} {
		body := []byte(`{"total":` + total + `}`)
		all = append(all, testMessage{body: body, bodySize: uint64(len(body)), table: encode.Table(func(e *encode.Encoder) { e.Int32("n", 1) })})
	}
	s := archived(archive.Config{MaxBytes: 1 << 20}, append(all, testMessage{body: []byte(`{}`), bodySize: 2})...)
	for filter, want := range map[string]uint64{
		"type($body.total) = string": 1, "type($body.total) = number": 2, "type($body.total) = int64": 1, "type($body.total) <> number": 5,
		"type($body.total) IN (boolean, 'null', object, array)": 4, "type($body.total[*]) = string": 1, "type($body.total) = null": 1,
		"type(n) = number": 7, "type(n) = string": 0,
	} {
		q := compile(t, compile(t, filter).String())
		if n, err := q.Count(t.Context(), s, PageRequest{}); err != nil || n.Matched != want {
			t.Errorf("%s matches %d, want %d: %v", filter, n.Matched, want, err)
		}
	}
	for _, filter := range []string{"type($body) = string", "type($body.total) = S"} {
		if _, err := Compile(filter); err == nil {
			t.Errorf("%s compiles", filter)
		}
	}
}
