package query

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// Two defects each, as transformErrorToHeaders of moleculer-channels and the handler of advanced-sneakers-activejob wrote them.
const (
	moleculerPrice = "VHlwZUVycm9yOiBDYW5ub3QgcmVhZCBwcm9wZXJ0aWVzIG9mIHVuZGVmaW5lZCAocmVhZGluZyAnYW1vdW50JykKICAgIGF0IHBy" +
		"aWNlT2YgKC9hcHAvb3JkZXJzLmpzOjE6NDYp"
	moleculerDiscount = "VHlwZUVycm9yOiBDYW5ub3QgcmVhZCBwcm9wZXJ0aWVzIG9mIHVuZGVmaW5lZCAocmVhZGluZyAnYW1vdW50JykKICAgIGF0IGRp" +
		"c2NvdW50T2YgKC9hcHAvb3JkZXJzLmpzOjI6NTIp"
	moleculerData = "eyJvcmRlciI6Ik9SRC03NzgxIiwic3RlcCI6InByaWNpbmcifQ=="
	sneakersCard  = "H4sIAJBGN2sAA33MPQ6CQBAF4FpOMR1ayAgxFttTeQjcXYYfWXbIDMRwe8FE\n" +
		"S6t5mffyoZ0mfLJTZKlJqi1m4szV9BEeDc2+Sw0MtELkGRpeYm3AeCs1HO+0\n" +
		"liIsp+TQCI+A/yjfWWkp/U4XFQzsbUC3kYGwpVFRI9mBRM9FlhfZBUPvfj98\n" +
		"sWx3F2/5h5yEPalWe5Emb9tWxs/JAAAA\n"
	sneakersAddress = "H4sIAJBGN2sAA32OwQ6CMBBEz/IVvaEHu0KMh949+RHY0kWQ0m12IYa/t5jo\n" +
		"0dNMZiYvAzYleJITIPbITbaanTmbIap7h3Pbl0aNuKpIs+poid4oY71nFFH7\n" +
		"G65XZuJDseuYJgX/aNIPqfwOF2EI1NoALjMDwgMnAYloR2Q51rqq9QnC4H4Z\n" +
		"vIizbrxL9QEmpjbfaLaiLN47OyuTygAAAA==\n"
)

func textHeaders(pairs ...string) []byte {
	return encode.Table(func(e *encode.Encoder) {
		for i := 0; i < len(pairs); i += 2 {
			e.Str(pairs[i], pairs[i+1])
		}
	})
}

func moleculerHeaders(stack string) []byte {
	return textHeaders("x-original-channel", "order.created", "x-error-message", "Cannot read properties of undefined (reading 'amount')",
		"x-error-name", "TypeError", "x-error-stack", stack, "x-error-data", moleculerData)
}

func sneakersHeaders(details string) []byte {
	return textHeaders("x-last-error-name", "KeyError", "x-last-error-details", details,
		"x-first-death-queue", "orders", "x-first-death-reason", "rejected")
}

func storedWith(t *testing.T, table []byte, redact string) archive.Message {
	t.Helper()
	var cfg archive.Config
	if redact != "" {
		var err error
		if cfg.Redact, err = archive.ParseRedaction(redact); err != nil {
			t.Fatal(err)
		}
	}

	a := archive.New(cfg)
	appendWithBody(a.Writer(), &testMessage{received: testTime, table: table}, nil)
	m, err := a.Snapshot().Get(1)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func inGzip(text string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return packed.String()
}

func TestPackedFailures_HaveTheirOwnCauses(t *testing.T) {
	for want, table := range map[string][]byte{
		"TypeError|Cannot read properties of undefined (reading 'amount')|app/orders.js:priceOf":    moleculerHeaders(moleculerPrice),
		"TypeError|Cannot read properties of undefined (reading 'amount')|app/orders.js:discountOf": moleculerHeaders(moleculerDiscount),
		"KeyError|key not found: :card|jobs/order_job.rb:charge":                                    sneakersHeaders(sneakersCard),
		"KeyError|key not found: :address|jobs/order_job.rb:ship":                                   sneakersHeaders(sneakersAddress),
	} {
		f := FailureOf(storedWith(t, table, ""), nil)
		if got := f.Type + "|" + f.Message + "|" + f.Site; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPackedFailures_EqualPlainOnes(t *testing.T) {
	const stack = "java.lang.IllegalStateException: no stock\n\tat shop.Orders.place(Orders.java:12)\n\tat shop.Main.run(Main.java:3)"
	coloured := strings.Replace(stack, "no stock", "\x1b[1;4mno stock\x1b[m", 1)

	for _, headers := range [][]string{
		{"x-exception-stacktrace", "x-exception-message", "no stock"},
		{"MT-Fault-StackTrace", "MT-Reason", "fault"},
		{"MT-Fault-Message", "MT-Reason", "fault"},
		{"NServiceBus.ExceptionInfo.StackTrace", "NServiceBus.FailedQ", "orders"},
		{"NServiceBus.ExceptionInfo.Message", "NServiceBus.FailedQ", "orders"},
		{"exception-stack", "exception-type", "Stock"},
		{"exception-message", "exception-type", "Stock"},
		{"rbs2-error-details"},
		{"reason_poisoned"},
		{"x-stacktrace"},
		{"x-error"},
	} {
		with := func(value string) archive.Message {
			return storedWith(t, textHeaders(append([]string{headers[0], value}, headers[1:]...)...), "")
		}

		want := *FailureOf(with(stack), nil)
		for _, packed := range []string{inBase64(stack), inGzip(stack), inBase64(inGzip(stack)), inBase64(coloured)} {
			m := with(packed)
			if got := *FailureOf(m, nil); got != want {
				t.Errorf("%s: got %+v, want %+v", headers[0], got, want)
			}
			checkVerdicts(t, m, []verdictCase{{searchFor("Orders.java:12"), Yes}})
		}
	}
}

func TestSearch_InPackedFailures(t *testing.T) {
	checkVerdicts(t, storedWith(t, moleculerHeaders(moleculerPrice), ""), []verdictCase{
		{searchFor("PRICEOF"), Yes},
		{searchFor("discountOf"), No},
		{searchFor("ORD-7781"), No}, // x-error-data is neither the stack nor the exception
		{Anywhere("priceOf"), No},
		{"$failure.stack CONTAINS priceOf", Yes},
		{`"x-error-stack" CONTAINS priceOf`, No},
	})
	checkVerdicts(t, storedWith(t, sneakersHeaders(sneakersCard), ""), []verdictCase{
		{searchFor("KeyError: key not found"), Yes},
		{"$failure.message = 'key not found: :card'", Yes},
		{"$failure.template LIKE 'key not found%'", Yes},
	})
	checkVerdicts(t, storedWith(t, textHeaders("note", moleculerPrice), ""), []verdictCase{{searchFor("priceOf"), No}})

	bomb := inGzip("x-marks" + strings.Repeat("ä", 4*MaxBodyLayerBytes) + "the end")
	checkVerdicts(t, storedWith(t, textHeaders("x-error", bomb), ""), []verdictCase{
		{searchFor("x-marks"), Yes},
		{searchFor("the end"), Damaged},
	})

	redacted := storedWith(t, moleculerHeaders(moleculerPrice), "x-error-st*")
	checkVerdicts(t, redacted, []verdictCase{{searchFor("priceOf"), Unknown}})
	if f := FailureOf(redacted, nil); f.Stack != "(redacted)" || f.Site != "" {
		t.Errorf("a redacted stack is %q, at %q", f.Stack, f.Site)
	}
}

func TestPackedFailures_AreOpenedOnDemand(t *testing.T) {
	m := storedWith(t, moleculerHeaders(moleculerPrice), "")
	for filter, want := range map[string]bool{"$time > 0": false, "$failure.message = x": false, "$failure.site = x": true} {
		var s Scratch
		compile(t, filter).Match(m, nil, &s)
		if got := s.failed.unpacker.Produced > 0; got != want {
			t.Errorf("%s opens the stack: %t, want %t", filter, got, want)
		}
	}
}

func TestSearch_GivesTheSameThroughTheIndex(t *testing.T) {
	d := newIndexedDrawer(nil)
	a := archive.New(archive.Config{MaxBytes: 640 << 10, SegmentBytes: 64 << 10, Shelf: d})
	add := func(table []byte, body string) {
		appendWithBody(a.Writer(), &testMessage{received: testTime, table: table, bodySize: uint64(len(body))}, []byte(body))
		d.fill(a)
	}

	add(moleculerHeaders(moleculerDiscount), "")
	add(moleculerHeaders("plain, and of the same shape"), "")
	add(sneakersHeaders(sneakersAddress), "")
	add(textHeaders("street", "η ΟΔΟΣ Αθηνάς", "heat", "the 300\u212aelvin mark"), "")
	add(nil, "μια οδος, a Wa\u017f\u017ferglas here")
	add(textHeaders("x-error", inGzip(strings.Repeat("x", 2*MaxBodyLayerBytes))), "")
	for i := range 5000 {
		add(textHeaders("id", idOf(i)), strings.Repeat("filler ", 20))
	}

	for text, want := range map[string]uint64{
		"at Object.discountOf (": 0, "at discountOf (": 1, "key not found: :address": 1,
		"οδος": 2, "ΟΔΟΣ": 2, "οδοσ": 2, "the 300kelvin mark": 1, "a wasserglas here": 1, "ju\u017ft filler": 0, "a WA\u017fSERGLAS here": 1,
	} {
		for _, plain := range []bool{false, true} {
			n, err := compile(t, searchFor(text)).Count(t.Context(), a.Snapshot(), PageRequest{Budget: time.Hour, plain: plain})
			if err != nil || n.Matched != want || n.Damaged != 1 {
				t.Errorf("%s, without the index %t: got %d and %d undecided, %v, want %d and 1", text, plain, n.Matched, n.Damaged, err, want)
			}
		}
	}
}
