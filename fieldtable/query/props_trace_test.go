package query

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// storeRouted stores a publication with the headers channel and token, which two queues and a copy have got.
func storeRouted(t *testing.T, redact string) archive.Message {
	t.Helper()
	redaction, err := archive.ParseRedaction(redact)
	if err != nil {
		t.Fatal(err)
	}

	table := encode.Table(func(e *encode.Encoder) {
		e.Int32("channel", 7)
		e.Str("exchange_name", "shop")
		e.Nested("properties", func(e *encode.Encoder) {
			e.Nested("headers", func(e *encode.Encoder) {
				e.Str("token", "a long enough secret")
				e.Str("channel", "mail")
			})
		})
		e.Array("routed_queues", func(e *encode.Encoder) {
			for _, queue := range []string{archive.CopyQueuePrefix + "X", "billing", "audit"} {
				e.Str("", queue)
			}
		})
		e.Str("user", "checkout")
	})

	a := archive.New(archive.Config{Redact: redaction})
	w := a.Writer()
	w.Begin(&wire.Delivery{
		Exchange: []byte(archive.TraceExchange), RoutingKey: []byte("publish.shop"),
		Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table}),
	}, time.Now())
	seq := w.Commit()
	m, _ := a.Snapshot().Get(seq)
	return m
}

func TestABareNameIsNeverAFieldOfTheTrace(t *testing.T) {
	expectVerdicts(t, storeRouted(t, "token"), map[string]Verdict{
		`user IS NULL`: Yes, `user = checkout`: Unknown, `routed_queues`: No, `channel = mail`: Yes, `$header_count = 2`: Yes,

		`$trace.user = checkout`: Yes, `$trace.channel = 7 AND channel = mail`: Yes, `$trace.channel + 1 = 8`: Yes,
		`$trace.node IS NULL`: Yes, `$trace.user IS NULL`: No, `NOT EXISTS($trace.queue)`: Yes, `$trace.user LIKE 'check%'`: Yes,

		`$trace.routed_queues = audit`: Yes, `$trace.routed_queues[0] = billing`: Yes, `length($trace.routed_queues) = 2`: Yes,
		`$trace.routed_queues[*] LIKE 'headerglass%'`: No, `type($trace.channel) = int32`: Yes,
	})
}

func TestARedactedFieldOfTheTraceIsUnknown(t *testing.T) {
	m := storeRouted(t, "user")
	expectVerdicts(t, m, map[string]Verdict{`$trace.user <> nobody`: Unknown, `$trace.routed_queues = audit`: Yes, `channel = mail`: Yes})

	for filter, want := range map[string]bool{"$trace.user = a": true, "$trace.channel = 7": false, "channel = mail": false} {
		f, _ := Compile(filter)
		if got := f.ReadsRedacted(nil)(m); got != want {
			t.Errorf("%s reads a redacted value: got %t, want %t", filter, got, want)
		}
	}
}

func TestTheNextMessageHasNoneOfTheLastTrace(t *testing.T) {
	a := archive.New(archive.Config{})
	a.Writer().Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}, time.Now())
	seq := a.Writer().Commit()
	copied, _ := a.Snapshot().Get(seq)

	f, _ := Compile("$trace.user IS NULL")
	var s Scratch
	if first, second := f.Match(storeRouted(t, "token"), nil, &s), f.Match(copied, nil, &s); first != No || second != Yes {
		t.Errorf("got %v for the trace and %v for the copy, want no and yes", first, second)
	}
}

func TestAPatternLeavesATracedMessageItsAddress(t *testing.T) {
	for _, pattern := range []string{"*", "*name*,token,*ers"} {
		expectVerdicts(t, storeRouted(t, pattern), map[string]Verdict{
			`$exchange = shop`: Yes, `$header_count = 2 AND EXISTS(channel)`: Yes, `token LIKE '%secret'`: Unknown,
		})
	}
}

func TestAFieldOfTheTraceGetsAHint(t *testing.T) {
	for filter, want := range map[string]string{"user IS NULL": "$trace.user IS NULL", "channel = 7": "$trace.channel = 7", "channel = mail": ""} {
		f, m := compile(t, filter), storeRouted(t, "token")
		e := Evidence{Names: []archive.KeyCount{{Key: "channel"}, {Key: "token"}}, Values: f.NewValueSample()}
		e.Matched = f.Match(m, nil, new(Scratch)) == Yes
		e.Values.Add(m, nil)

		var offered []string
		for _, note := range f.NearMisses(e) {
			offered = append(offered, note.Readings...)
		}
		if slices.Contains(offered, want) != (want != "") || (want == "" && offered != nil) {
			t.Errorf("%s: got the offers %q, want %q", filter, offered, want)
		}
	}
}
