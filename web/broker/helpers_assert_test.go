package broker

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checked runs a consumer until its preflight check has decided, and returns it with its status.
func checked(t *testing.T, cfg Config, want string) (*running, source.Status) {
	t.Helper()
	r := run(t, cfg)
	until(t, "it reads or stops", func() bool { st := r.Status(); return st.State.Ready() || st.Error != "" })
	st := r.Status()
	if got := outline(st.Preflight); got != want || st.Error != st.Preflight.Refusal {
		t.Fatalf("management %q: got %q, want %q; error: %s", cfg.ManagementURL, got, want, st.Error)
	}
	return r, st
}

// outline is a preflight result in short: each risk with its verdict, and "?" if it is unknown.
func outline(p source.Preflight) string {
	var parts []string
	for _, f := range p.Findings {
		part := fmt.Sprintf("%s %s", f.Verdict, f.Risk)
		if !f.Known {
			part += "?"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

func sameMessages(t *testing.T, what string, got, want []string) {
	t.Helper()
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("%s: got %d: %v\nwant %d in any order: %v", what, len(got), got, len(want), want)
	}
}

// sameOrder takes everything out of the queue, and compares it with what was sent.
func (c *client) sameOrder(t *testing.T, queue string, sent []string) {
	t.Helper()
	c.ready(t, queue, len(sent))
	must(t, c.Qos(500, 0, false))
	deliveries, err := c.Consume(queue, "", false, false, false, false, nil)
	must(t, err)
	for i, want := range sent {
		d := <-deliveries
		if string(d.Body) != want {
			t.Fatalf("message %d of the queue is %q, want %q", i, d.Body, want)
		}
		if i%100 == 99 {
			must(t, d.Ack(true))
		}
	}
}
