package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestNodeCompatMessagesHeldWithGetMakeAnswersIncomplete(t *testing.T) {
	t.Parallel()
	type outcome struct {
		code int
		said string
	}
	const readyOnly = "only ready messages are included"
	for kind, want := range map[string]struct{ managed, unmanaged, action outcome }{
		"classic": {
			outcome{exitIncomplete, "incomplete (held): searched 60 of 100 messages"},
			outcome{exitOK, readyOnly},
			outcome{exitIncomplete, "only 60 of the queue's 100 messages were read"},
		},
		"quorum": { // it counts the client as consumers
			outcome{exitIncomplete, "incomplete (held): searched 60 of"},
			outcome{exitIncomplete, "incomplete (held): searched 60 of"},
			outcome{exitIncomplete, "only 60 of its messages were read"},
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			p := startPublishing(t)
			p.fill(t, "held", false, amqp.Table{"x-queue-type": kind}, 100)
			for range 40 {
				if _, ok, err := p.ch.Get("held", false); !ok || err != nil {
					t.Fatal(ok, err)
				}
			}
			expect := func(command []string, management string, ready int, want outcome) {
				t.Helper()
				p.untilWaiting(t, "held", ready)
				code, out, errs := runCLI(t, "", slices.Concat(command,
					[]string{"--amqp", p.url, "--queue", "held", "--management", management, "--accept-redelivery-count", "--accept", "unknown-limit,shared-queue"})...)
				if code != want.code || !strings.Contains(out+errs, want.said) || strings.Contains(errs, readyOnly) != (want.said == readyOnly) {
					t.Errorf("%s, management %s: exit code %d, want %d and %q: %s%s", command[0], management, code, want.code, want.said, out, errs)
				}
			}
			count := []string{"query", "--count", byReading}
			export := func() []string { return []string{"export", "--out", filepath.Join(t.TempDir(), "backup.jsonl")} }
			plan := []string{"delete", "--all", "--dry-run", "--journal", t.TempDir()}
			expect(count, p.management, 60, want.managed)
			expect([]string{"query", "--count"}, p.management, 60, want.managed)
			expect(export(), p.management, 60, want.managed)
			expect(plan, p.management, 60, want.action)
			expect(count, "off", 60, want.unmanaged)
			if want.unmanaged.code == exitOK {
				expect(export(), "off", 60, want.unmanaged)
				expect(plan, "off", 60, want.unmanaged)
			}

			// Publishes and gets that are reported after an explorer's opening may be of other messages, so it names no total.
			p.untilReported(t, "held", rabbittest.Counters{Published: 100, Gets: 40})
			for management, want := range map[string]outcome{p.management: want.managed, "off": want.unmanaged} {
				p.untilWaiting(t, "held", 60)
				site, end := startPicking(t, "serve", "--amqp", p.url, "--queue", "held", "--management", management,
					"--accept-redelivery-count", "--accept", "unknown-limit,shared-queue")
				if kind == "quorum" && management == "off" { // what seems to be consumers could take arrivals that are not copied
					want.said = "incomplete (gap): searched 60 of"
				}
				isRead := func(s checkedSource) bool { return s.Stored == 60 }
				for _, form := range []string{"--count", "--format=flat"} {
					what := fmt.Sprintf("query --server %s, management %s, answers %+v", form, management, want)
					eventually.Value(t, hangTimeout, what, func() outcome {
						sourcesWhen(t, site, "it is read", isRead)
						code, _, errs := runCLI(t, "", "query", "--server", site, form)
						return outcome{code, errs}
					}, func(got outcome) bool { return got.code == want.code && strings.Contains(got.said, want.said) })
				}
				end()
			}

			// What the run before has requeued does not pass for held.
			noError(t, p.ch.Nack(0, true, true))
			expect(count, p.management, 100, outcome{exitOK, "100\n"})
			expect(plan, p.management, 100, outcome{exitOK, "100 messages"})
			expect(count, p.management, 100, outcome{exitOK, "100\n"})
		})
	}
}

// untilReported waits until the statistics of the shared node have caught up with a queue's traffic.
func (p *publishing) untilReported(t *testing.T, queue string, want rabbittest.Counters) {
	t.Helper()
	uri, err := amqp.ParseURI(p.url)
	noError(t, err)

	eventually.Equal(t, hangTimeout, "the counters of "+queue, func() rabbittest.Counters {
		return sharedNode.Node(t).Counters(t, uri.Vhost, queue)
	}, want)
}
