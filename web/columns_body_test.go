package web

import (
	"strings"
	"testing"
)

func TestEqualBodiesKeepTheirColumn(t *testing.T) {
	for name, headers := range map[string]func(int) []byte{
		"no headers":         func(int) []byte { return nil },
		"equal headers":      func(int) []byte { return table("tenant", "acme") },
		"another tenant":     func(i int) []byte { return table("tenant", nth(i, "acme", "globex")) },
		"another id":         func(i int) []byte { return table("id", generatedID(i)) },
		"one was read twice": func(i int) []byte { return [][]byte{table("x-delivery-count", "1"), nil}[i] },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			for i := range 2 {
				f.add(message{key: "hello", headers: headers(i), body: []byte("Hello World!")})

				if got := lastRow(t, f.get("/")); !strings.HasSuffix(got, "$body=Hello World!") {
					t.Errorf("with %d messages a row is %s, want its body", i+1, got)
				}
			}
		})
	}
}
