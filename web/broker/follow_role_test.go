package broker

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestOnlyFailuresMakeADeadLetterQueue(t *testing.T) {
	type headers = func(*encode.Encoder)
	died := func(queue, reason string) headers {
		return func(e *encode.Encoder) {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) {
					e.Str("queue", queue)
					e.Str("reason", reason)
				})
			})
		}
	}
	rejected := died("work", "rejected")
	republished := func(e *encode.Encoder) { e.Str("x-exception-message", "boom") }
	delayedAndMarked := func(e *encode.Encoder) {
		died("wait", "expired")(e)
		e.Str("MT-Reason", "fault")
	}

	for name, c := range map[string]struct {
		messages []headers
		want     bool
	}{
		"no message":             {nil, false},
		"rejected":               {[]headers{rejected, died("work", "delivery_limit")}, true},
		"a framework's":          {[]headers{republished}, true},
		"an ordinary one":        {[]headers{func(e *encode.Encoder) { e.Str("tenant", "acme") }, rejected}, false},
		"a delayed job":          {[]headers{rejected, died("wait", "expired")}, false},
		"a delayed retry":        {[]headers{delayedAndMarked}, false},
		"a retry in its queue":   {[]headers{died("q", "rejected")}, false},
		"only a telltale header": {[]headers{func(e *encode.Encoder) { e.Str("x-error-message", "boom") }}, false},
	} {
		var check failureCheck
		stored := archive.New(archive.Config{})
		w := stored.Writer()
		for _, m := range c.messages {
			check.only(stored.Snapshot(), "q", restsIn)
			w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: encode.Table(m)})}, time.Now())
			w.Commit()
		}

		if got := check.only(stored.Snapshot(), "q", restsIn); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAnErrorQueueNeedsItsNameAndAnOrigin(t *testing.T) {
	for _, c := range []struct {
		queue   string
		origins []string
		want    bool
	}{
		{"orders.error", []string{"orders", "billing"}, true},
		{"orders.error", nil, false},
		{"orders.error", []string{"orders", ""}, false},
		{"payment.failed", []string{""}, false},
		{"payment.failed", []string{"payment.failed"}, false},
		{"shipping", []string{"orders"}, false},
	} {
		stored := archive.New(archive.Config{})
		for _, origin := range c.origins {
			headers := encode.Table(func(e *encode.Encoder) {
				e.Str("x-error-message", "boom")
				if origin != "" {
					e.Str("x-original-queue", origin)
				}
			})
			stored.Writer().Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: headers})}, time.Now())
			stored.Writer().Commit()
		}

		f := follower{c: &Consumer{cfg: Config{Queue: c.queue, Archive: stored}}}
		if got := bool(f.errorQueue()); got != c.want {
			t.Errorf("%s with the origins %q: got %t, want %t", c.queue, c.origins, got, c.want)
		}
	}
}
