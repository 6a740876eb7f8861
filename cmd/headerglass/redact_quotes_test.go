package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

const manualsPatterns = "authorization,x-api-*,$user_id,$body"

func TestNodeRedactionOverwritesQuotes(t *testing.T) {
	t.Parallel()
	const messages = 3
	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	a.put("", "dlq", 0, messages, func(p *amqp.Publishing) {
		secret := "s3cr3t" + strings.Repeat("x", 5*int(p.Body[0]-'0'))
		p.Body = fmt.Appendf(nil, `{"card":%q}`, secret)
		p.Headers["authorization"] = "Bearer " + secret
		p.Headers["argsrepr"] = "('s3cr3t',)"
		p.Headers["x-exception-message"] = fmt.Sprintf("Bearer %s cannot handle %s", secret, p.Body)
	})
	a.untilWaiting(t, "dlq", messages)
	expectNoSecret(t, a, manualsPatterns, "dlq", "$failure.message CONTAINS 'cannot handle'", messages)
}

// expectNoSecret tries each way in which the n messages of a queue leave the program, and leaves them in the queue.
// They must have no s3cr3t, be one cause, and still match a filter.
func expectNoSecret(t *testing.T, a *actingOn, patterns, queue, filter string, n int) {
	t.Helper()
	check := func(what, got string) {
		t.Helper()
		if at := strings.Index(got, "s3cr3t"); at >= 0 {
			t.Errorf("%s has a secret: %q", what, got[max(at-200, 0):min(at+50, len(got))])
		}
	}

	dir := t.TempDir()
	history, lake := filepath.Join(dir, "history"), filepath.Join(dir, "lake")
	whole := filepath.Join(t.TempDir(), "whole.pcapng")
	a.ask(exitOK, "export", "--queue", queue, "-o", whole)

	peek := []string{"--amqp", a.url, "--queue", queue, "--mode", "peek"}
	for name, args := range map[string][]string{
		"memory":  append([]string{"--body-limit", "0"}, peek...),
		"history": append([]string{"--history", history, "--lake", lake}, peek...),
		"replay":  {"replay", whole, "--body-limit", "0"},
	} {
		a.untilWaiting(t, queue, n)
		site, end := startPicking(t, append(args, "--redact", patterns)...)
		awaitMatches(t, site, filter, n)
		for _, path := range []string{
			"/", "/failures", "/m/1", "/m/1/headers.bin", "/m/1/content-header.bin", "/api/messages", "/api/messages/1",
			"/api/messages.jsonl", "/api/failures",
		} {
			check(name+" "+path, string(get(t, site+path, http.StatusOK)))
		}
		if groups := getJSON[struct{ Groups []struct{} }](t, site+"/api/failures").Groups; len(groups) != 1 {
			t.Errorf("%s: got %d causes, want 1", name, len(groups))
		}
		end()
	}

	env := environment{"HEADERGLASS_REDACT=" + patterns}
	stored := []string{history, lake}
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		a.untilWaiting(t, queue, n)
		file := filepath.Join(dir, "redacted."+format)
		askedWith(t, env, "", "export", "--amqp", a.url, "--queue", queue, "-o", file, "--accept", "redacted")
		stored = append(stored, file)
	}
	for _, from := range stored {
		got := asked(t, "", "query", from, "--q", filter)
		check(from, got)
		if strings.Count(got, "\n") != n {
			t.Errorf("%s has not %d matches: %s", from, n, got)
		}
	}
	noError(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		content, _ := fs.ReadFile(os.DirFS(dir), path) // a directory has none
		if bytes.Contains(content, []byte("s3cr3t")) {
			t.Errorf("the file %s has a secret", path)
		}
		return err
	}))

	check("a query", askedWith(t, env, "", "query", whole, "--body-limit", "0"))
	a.untilWaiting(t, queue, n)
	code, plan, notes := runCLIWith(t, env, "", a.args("delete", "--queue", queue, "--all", "--dry-run")...)
	check("a plan", plan+notes)
	if code != exitOK {
		t.Errorf("the plan has the exit code %d: %s%s", code, plan, notes)
	}
	a.untilWaiting(t, queue, n)
}

func TestNodeActionsTakeACauseAsItWasShown(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	a.put("", "dlq", 0, 10, func(p *amqp.Publishing) {
		p.Headers["authorization"] = "Bearer abcdefgh"
		p.Headers["x-exception-message"] = "Disk full"
		if p.Body[0] < '6' {
			p.Headers["x-exception-message"] = "Token Bearer abcdefgh was refused"
		}
	})
	a.untilWaiting(t, "dlq", 10)

	redacting := environment{"HEADERGLASS_REDACT=" + manualsPatterns}
	var largest struct{ Cause string }
	causes := askedWith(t, redacting, "", "query", "--amqp", a.url, "--queue", "dlq", "--failures")
	noError(t, json.NewDecoder(strings.NewReader(causes)).Decode(&largest))

	waiting := 10
	for _, c := range []struct {
		env        environment
		op, says   string
		code, left int
	}{
		{environment{}, "!=", "Set HEADERGLASS_REDACT", exitFailed, 10},
		{redacting, "!=", "delete 4 messages", exitOK, 6},
		{redacting, "=", "delete 6 messages", exitOK, 0},
	} {
		a.untilWaiting(t, "dlq", waiting)
		filter := "$failure.cause " + c.op + " " + largest.Cause
		code, out, errs := runCLIWith(t, c.env, "", a.args("delete", "--queue", "dlq", "-q", filter, "--yes")...)
		if said := out + errs; code != c.code || !strings.Contains(said, c.says) || strings.Contains(said, "hint") {
			t.Fatalf("%s with %q: exit code %d, want %d, %q and no hint:\n%s", filter, c.env, code, c.code, c.says, said)
		}
		waiting = c.left
	}
	a.expectOnly(map[string]int{})
}
