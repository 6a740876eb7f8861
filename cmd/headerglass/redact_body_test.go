package main

import (
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/tinylib/msgp/msgp"
)

const bodyPatterns = "authorization,$body.card"

// putSecretBodies publishes a JSON body and a MessagePack one, which have a card and repeat a token. It returns them.
func (a *actingOn) putSecretBodies(queue string) (bodies [][]byte) {
	members := map[string]any{"n": 1, "card": "s3cr3t-card", "auth": "Bearer s3cr3t-token", "error": "refused s3cr3t-token"}
	packed, err := msgp.AppendMapStrIntf(nil, members)
	noError(a.t, err)

	bodies = [][]byte{[]byte(`{"n":1,"card":"s3cr3t-card","auth":"Bearer s3cr3t-token","a":[{"card":7,"error":"no s3cr3t-token"}]}`), packed}
	for i, body := range bodies {
		a.put("", queue, i, i+1, func(p *amqp.Publishing) {
			p.Body = body
			p.Headers["authorization"] = "Bearer s3cr3t-token"
			p.Headers["x-exception-message"] = "s3cr3t-token cannot pay with s3cr3t-card"
		})
	}
	return bodies
}

func TestNodeRedactionOverwritesValuesInBodies(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	a.queue("target", nil)
	bodies := a.putSecretBodies("dlq")
	a.untilWaiting(t, "dlq", len(bodies))
	expectNoSecret(t, a, bodyPatterns, "dlq", "$failure.message CONTAINS 'cannot pay'", len(bodies))

	site, end := startPicking(t, "--amqp", a.url, "--queue", "dlq", "--mode", "peek", "--redact", bodyPatterns)
	awaitMatches(t, site, "$body.n = 1", len(bodies))
	for _, filter := range []string{"search('s3cr3t')", "$body CONTAINS s3cr3t", "$body.card != x", "$body.a[0].card = 0"} {
		awaitMatches(t, site, filter, 0)
	}
	for _, path := range []string{
		"/m/1", "/m/2", "/m/1/body.bin", "/m/2/body.bin", "/api/messages.jsonl", "/?q=" + url.QueryEscape("$body CONTAINS Bearer"),
	} {
		got := string(get(t, site+path, http.StatusOK))
		if strings.Contains(got, "s3cr3t") || strings.Contains(got, hex.EncodeToString([]byte("s3cr3t"))) {
			t.Errorf("%s has a secret: %s", path, got)
		}
	}
	end()

	env := environment{"HEADERGLASS_REDACT=" + bodyPatterns}
	a.untilWaiting(t, "dlq", len(bodies))
	if got := askedWith(t, env, "", "query", "--amqp", a.url, "--queue", "dlq", "--failures"); strings.Contains(got, "s3cr3t") {
		t.Errorf("the failures have a secret: %s", got)
	}

	a.untilWaiting(t, "dlq", len(bodies))
	code, out, errs := runCLIWith(t, env, "", a.args("move", "--queue", "dlq", "--to", "target", "-q", "$body.card = s3cr3t-card", "--yes")...)
	if code != exitOK {
		t.Fatalf("the move has the exit code %d: %s%s", code, out, errs)
	}
	for i, moved := range a.take("target", len(bodies), false) {
		if !bytes.Equal(moved.Body, bodies[i]) || moved.Headers["authorization"] != "Bearer s3cr3t-token" {
			t.Errorf("message %d was moved as %q with %v", i+1, moved.Body, moved.Headers)
		}
	}
	a.expectOnly(map[string]int{})
}

func TestNodeDrainLeavesABodyThatCannotBeEdited(t *testing.T) {
	t.Parallel()
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write([]byte(`{"card":"s3cr3t-card"}`))
	noError(t, errors.Join(err, w.Close()))
	uneditable := [][]byte{compressed.Bytes(), []byte(`{"card":"s3cr3t-card"`), []byte("\x82\xa4card\xabs3cr3t-card")}

	history := filepath.Join(t.TempDir(), "history")
	for store, flags := range map[string][]string{"memory": {"--accept", "loss"}, "history": {"--history", history}} {
		a := startActing(t, sharedNode.Node(t))
		a.queue("dlq", nil)
		for i, body := range uneditable {
			a.put("", "dlq", i, i+1, func(p *amqp.Publishing) { p.Body = body })
		}
		editable := len(a.putSecretBodies("dlq"))
		a.untilWaiting(t, "dlq", len(uneditable)+editable)

		for range 2 {
			site, end := startPicking(t, append(flags, "--amqp", a.url, "--queue", "dlq", "--mode", "drain", "--redact", bodyPatterns)...)
			a.awaitText(site+"/api/status", fmt.Sprint(len(uneditable), " messages with a wrapper or body"))
			awaitMatches(t, site, "$body.n = 1", editable)
			end()

			a.untilWaiting(t, "dlq", len(uneditable))
			if store == "memory" {
				editable = 0 // they have gone with the process
			}
		}

		for i, left := range a.take("dlq", len(uneditable), false) {
			if !bytes.Equal(left.Body, uneditable[i]) {
				t.Errorf("%s: the queue has %q, want %q", store, left.Body, uneditable[i])
			}
		}
	}

	files, _ := filepath.Glob(filepath.Join(history, "*")) // the pattern is valid
	for _, file := range files {
		if content, _ := os.ReadFile(file); bytes.Contains(content, []byte("s3cr3t")) { // #nosec G304 -- the test's own
			t.Errorf("%s has a secret", file)
		}
	}
}

func TestNodeEmptyQueueHidesRedactedBindings(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders", nil)
	a.exchange("shop", "headers")
	noError(t, a.ch.QueueBind("orders", "", "shop", false, amqp.Table{"x-match": "all", "tenant": "s3cr3t", "region": "north"}))

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--pick", "--queue", "orders", "--redact", "tenant")
	defer end()
	a.awaitText(site, "tenant = (redacted)")
	if page := pageText(t, site); strings.Contains(page, "s3cr3t") || !strings.Contains(page, "north") {
		t.Errorf("the page has the tenant, or lacks the region: %s", page)
	}
}
