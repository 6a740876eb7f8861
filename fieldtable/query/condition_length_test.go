package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestLength_CountsElements(t *testing.T) {
	const body = `{"none":[ ],"empty":{},"nested":[[1,2],{"a":1,"b":2},"x,\"]",null],"one":[[]],"object":{"a":[1,2],"b,":3},"text":"[]"}`
	headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
		stringArray(e, "none")
		stringArray(e, "tags", "vip", "eu")
		e.Nested("table", func(e *encode.Encoder) { stringArray(e, "a", "x", "y") })
		e.Str("]a", "x")
		e.Str("b", "x")
	})}

	expectVerdicts(t, bodyMessage(body, 0, headers), map[string]Verdict{
		`length($body.none) = 0`: Yes, `length($body.empty) = 0`: Yes, `length($body.nested) = 4`: Yes,
		`length($body.one) = 1`: Yes, `length($body.object) = 2`: Yes, `length($body.text) = 2`: Yes,
		`length(none) = 0`: Yes, `length(tags) > 1`: Yes, `length(tags) > 2`: No, `length(table) = 1`: Yes,

		`$body.none = []`: Yes, `$body.none = [ ]`: Yes, `$body.none = '[]'`: Yes, `$body.none != '[]'`: No, `$body.none IN ("[]")`: Yes,
		`$body.nested = []`: No, `$body.nested != [] AND b = x`: Yes, `$body.empty = []`: No, `$body.empty = '{}'`: Yes,
		`$body.one = '[[]]'`: Yes, `none = []`: Yes, `tags != []`: Yes, `b = []]a]`: Yes,
	})
}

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
