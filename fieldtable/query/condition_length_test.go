package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestLength(t *testing.T) {
	headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { e.Str("length", "acme") })}
	expectVerdicts(t, bodyMessage(orderBody, 0, headers), map[string]Verdict{
		`length($body.same) = 4`: Yes, `length($body.same) > 4`: No, `length($body.same) <= 4`: Yes,
		`length($body.order.n) > 0`: Unknown, `length(absent) < 9`: Unknown,
		`length(length) <> 3`: Yes, `length(length) < 5`: Yes, `length = acme`: Yes,
	})

	for _, src := range []string{`length(a)`, `length(a) > x`, `length(a) >`, `length($body) > 1`, `length() > 1`, `malformed($body.)`} {
		if _, err := Compile(src); err == nil {
			t.Errorf("%s compiles, want an error", src)
		}
	}
}
