package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// putSecrets publishes 3 failures that have s3cr3t in the header token, or in a repeat of it.
func (a *actingOn) putSecrets(queue string) {
	for i, p := range []amqp.Publishing{
		{Headers: amqp.Table{"token": "s3cr3t-1", "x-exception-message": "declined"}, Body: []byte(`{"n":1}`)},
		{Body: []byte(`{"RoutingKey":"k","Exception":"Shop.Declined: no","BasicProperties":{"Headers":{"token":"s3cr3t-2"}}}`)},
		{Headers: amqp.Table{"retry_info": `{"num_attempts":2,"error_class":"KeyError","properties":{"headers":{"token":"s3cr3t-3"}}}`}},
	} {
		a.put("", queue, i, i+1, func(into *amqp.Publishing) { *into = p })
	}
}

func TestNodeCommandsHonourRedaction(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	a.putSecrets("dlq")
	dir := t.TempDir()
	whole, history := filepath.Join(dir, "whole.jsonl"), filepath.Join(dir, "history")
	a.ask(exitOK, "export", "--queue", "dlq", "-o", whole)

	recorder := startChild(t, nil, "--amqp", a.url, "--queue", "dlq", "--mode", "peek", "--history", history, "--listen", "127.0.0.1:0")
	awaitMatches(t, recorder.site, "", 3)
	recorder.end(t)
	open := startChild(t, nil, "replay", whole, "--listen", "127.0.0.1:0")
	redacting := startChild(t, nil, "replay", whole, "--redact", "other,Token", "--listen", "127.0.0.1:0")
	awaitMatches(t, open.site, "", 3)
	awaitMatches(t, redacting.site, "", 3)

	env := environment{"HEADERGLASS_REDACT=token"}
	for name, from := range map[string][]string{
		"queue": {"--amqp", a.url, "--queue", "dlq"}, "file": {whole}, "history": {history},
		"explorer": {"--server", open.site}, "redacting explorer": {"--server", redacting.site},
	} {
		for question, want := range map[string]string{
			"--format|flat":               "KeyError",
			"--sort|token":                "Shop.Declined",
			"--failures":                  "KeyError",
			"--top|retry_info":            "KeyError",
			"--top|$body":                 "Shop.Declined",
			"--count|-q|token = S3CR3T-1": "0",
			"--count|-q|$body.BasicProperties.Headers.token = S3CR3T-2": "0",
		} {
			code, out, errs := runCLIWith(t, env, "", append(append([]string{"query"}, from...), strings.Split(question, "|")...)...)
			if code != exitOK || !strings.Contains(out, want) || strings.Contains(out+errs, "s3cr3t") {
				t.Errorf("%s, %s: exit code %d, want %q and no secret:\n%s%s", name, question, code, want, out, errs)
			}
		}
		if from[0] != "--server" {
			checkRedactedExport(t, env, from)
		}
	}
	a.expectOnly(map[string]int{"dlq": 3})
}

func checkRedactedExport(t *testing.T, env environment, from []string) {
	t.Helper()
	for _, format := range []string{"jsonl", "pcapng", "parquet"} {
		file := filepath.Join(t.TempDir(), "redacted."+format)
		args := append([]string{"export", "-o", file}, from...)
		code, _, errs := runCLIWith(t, env, "", args...)
		if _, err := os.Stat(file); code != exitFailed || !strings.Contains(errs, "--accept redacted") || err == nil {
			t.Fatalf("%q without consent: exit code %d, file %v: %s", args, code, err, errs)
		}

		askedWith(t, env, "", append(args, "--accept", "redacted")...)
		flat := asked(t, "", "query", file)
		written, err := os.ReadFile(file) // #nosec G304 -- the test's own
		noError(t, err)
		if strings.Count(flat, `"redacted":true`) != 3 || strings.Contains(flat, "s3cr3t") || bytes.Contains(written, []byte("s3cr3t")) {
			t.Errorf("%q: the file has a secret, or lacks a mark:\n%s", args, flat)
		}

		// A placeholder is not a value.
		if got := asked(t, "", "query", file, "--count", "-q", "$body.BasicProperties.Headers.token != x"); got != "0\n" {
			t.Errorf("%q: %s of the redacted values differ from x", args, got)
		}
	}
}

func TestCommandsRefuseAnInvalidRedaction(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"query", "-"}, {"export", "-", "-o", "-", "--accept", "redacted"}} {
		code, _, errs := runCLIWith(t, environment{"HEADERGLASS_REDACT=$nothing"}, "", args...)
		if code != exitUsage || !strings.Contains(errs, "HEADERGLASS_REDACT") {
			t.Errorf("%q: exit code %d: %s", args, code, errs)
		}
	}
}

func TestNodePlanHintsHonourRedaction(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	a.putSecrets("dlq")

	for _, c := range []struct {
		filter, says string
		code         int
	}{
		{"token = S3CR3T-1", "redacted value", exitOK},
		{"$body.BasicProperties.Headers.token = S3CR3T-2", "redacted value", exitOK},
		{"token != S3CR3T-1", "--accept filter", exitFailed}, // the hidden hint still cancels --yes
		{"x-exception-message = Declined", "Did you mean", exitOK},
	} {
		code, out, errs := runCLIWith(t, environment{"HEADERGLASS_REDACT=token"}, "", a.args("delete", "--queue", "dlq", "-q", c.filter, "--yes")...)
		if said := out + errs; code != c.code || !strings.Contains(said, c.says) || strings.Contains(said, "s3cr3t") {
			t.Errorf("%s: exit code %d, want %d, %q and no secret:\n%s", c.filter, code, c.code, c.says, said)
		}
	}
	a.expectOnly(map[string]int{"dlq": 3})
}
