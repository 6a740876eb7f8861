//go:build workers

package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// TestWorkers_RedactionLeavesNoSecret has real workers fail messages whose tokens and bodies differ in length.
func TestWorkers_RedactionLeavesNoSecret(t *testing.T) {
	const messages = 3
	for _, name := range []string{"Spring AMQP", "Spring Cloud Stream", "Celery"} {
		t.Run(name, func(t *testing.T) {
			f := frameworks()[name]
			top := topology{"billing-north", "fanout", ""}
			a := startActing(t, sharedNode.Node(t))
			w := startWorker(t, f.command, a.url, []topology{top})
			s := workerScenario{a, w, f, top}
			s.declare()

			for i := range messages {
				if name == "Celery" {
					w.sendFailing(t, top.name, "secret")
					continue
				}
				secret := "s3cr3t" + strings.Repeat("x", 3*i)
				noError(t, a.ch.Publish(top.name, orderKey, false, false, amqp.Publishing{
					ContentType: "text/plain", Headers: amqp.Table{"authorization": "Bearer " + secret}, Body: fmt.Appendf(nil, `{"card":%q}`, secret),
				}))
			}
			s.untilWaiting(t, s.dlq(), messages)

			whole := filepath.Join(t.TempDir(), "whole.jsonl")
			asked(t, "", "export", "--amqp", a.url, "--queue", s.dlq(), "--out", whole)
			quoting := "x-exception-stacktrace CONTAINS 'Bearer s3cr3t' AND x-exception-stacktrace CONTAINS '\"s3cr3t'"
			readable := "x-exception-stacktrace CONTAINS 'cannot handle' AND x-original-exchange = 'billing-north'"
			if name == "Celery" {
				quoting = "argsrepr CONTAINS s3cr3t AND kwargsrepr CONTAINS s3cr3t"
				readable = "task = 'shop.order' AND $failure.queue = 'billing-north.work'"
			}
			if got := asked(t, "", "query", whole, "--q", quoting, "--count"); got != fmt.Sprintln(messages) {
				t.Fatalf("%s of the messages quote their secrets: %s", got, asked(t, "", "query", whole))
			}

			expectNoSecret(t, a, manualsPatterns, s.dlq(), readable, messages)
		})
	}
}
