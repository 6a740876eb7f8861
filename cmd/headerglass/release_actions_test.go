package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

// What scripts read of actions is as the releases had it: exit codes, and the JSON of the API, the journal and the audit log.
func TestNodeReleasedActionSurfaceIsKept(t *testing.T) {
	t.Parallel()
	wantSurfacesKept(t, "testdata/releases/actions", "2abac08", append(commandSurface(t), actionAPISurface(t)...))
}

// withTwoDeadLetterQueues has 9 messages in "a.dlq" and 6 in "b.dlq".
func withTwoDeadLetterQueues(t *testing.T) *actingOn {
	t.Helper()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 0, 9)
	a.service("b", "b.dlq", nil, 0, 6)
	return a
}

// releasedCommand runs the program that -release.binary names, or else this one.
func releasedCommand(t *testing.T, args ...string) *exec.Cmd {
	if *releaseBinary == "" {
		return childCommand(t.Context(), args...)
	}
	return exec.CommandContext(t.Context(), *releaseBinary, args...) // #nosec G204 -- named by whoever runs the test
}

// jsonValues parses one JSON value after another.
func jsonValues(t *testing.T, text string) (values []any) {
	t.Helper()
	for decoder := json.NewDecoder(strings.NewReader(text)); decoder.More(); {
		var value any
		noError(t, decoder.Decode(&value))
		values = append(values, value)
	}
	return values
}

// objectSurface lists an object's fields, and the values of those that are the same in every run.
func objectSurface(prefix string, object any, stable ...string) []string {
	lines := jsonSurface(prefix+" ", object)[1:]
	for _, key := range stable {
		if value := jsonAt(object, key); value != nil {
			lines = append(lines, fmt.Sprintf("%s .%s = %#v", prefix, key, value))
		}
	}
	return lines
}

func commandSurface(t *testing.T) (lines []string) {
	t.Helper()
	a := withTwoDeadLetterQueues(t)
	for _, flags := range []string{"--failures", "--failures --by i", "--top i", "--format flat", "--format jsonl"} {
		args := strings.Fields("query --queue a.dlq --queue b.dlq " + flags)
		out, err := releasedCommand(t, append(args, "--amqp", a.url, "--management", a.management)...).Output()
		noError(t, err)
		for _, value := range jsonValues(t, string(out)) {
			lines = append(lines, objectSurface("query "+flags, value)...)
		}
		a.untilWaiting(t, "a.dlq", 9)
		a.untilWaiting(t, "b.dlq", 6)
	}

	for _, step := range []struct {
		command  string
		inA, inB int
	}{
		{"delete --queue a.dlq --all", 9, 6},
		{"move --queue a.dlq --all --to missing --yes", 9, 6},
		{"delete --queue a.dlq --q i=0 --yes", 8, 6},
		{"move --queue a.dlq --all --limit 1 --to q --yes", 7, 6},
		{"redrive --queue a.dlq --q i=2 --set n=0 --yes", 6, 6},
		{"redrive --queue a.dlq --queue b.dlq --all --dry-run", 6, 6},
		{"redrive --queue a.dlq --queue missing --q i=3 --yes", 5, 6},
		{"redrive --queue a.dlq --queue b.dlq --q i=4 --yes", 4, 5},
		{"restore last --yes", 5, 6},
	} {
		words := strings.Fields(step.command)
		cmd := releasedCommand(t, a.args(words[0], words[1:]...)...)
		out, err := cmd.CombinedOutput()
		t.Logf("%s: %v\n%s", step.command, err, out)
		lines = append(lines, fmt.Sprint("exit ", step.command, " = ", cmd.ProcessState.ExitCode()))
		if bytes.Contains(out, []byte("\nJournal id: ")) {
			lines = append(lines, "output "+step.command+" has a journal id")
		}
		a.untilWaiting(t, "a.dlq", step.inA)
		a.untilWaiting(t, "b.dlq", step.inB)
	}

	a.expect("a", "2 3 4")
	a.expect("b", "4")
	a.expect("q", "1")
	return append(lines, journalSurface(t, "command", a.journal)...)
}

func journalSurface(t *testing.T, writer, dir string) (lines []string) {
	t.Helper()
	for name, text := range contentsOf(t, dir) {
		switch path.Base(name) {
		case "action.json":
			record := jsonValues(t, text)[0]
			prefix := fmt.Sprintf("journal %s %s %s %q", writer, jsonAt(record, "verb"), jsonAt(record, "queue"), jsonAt(record, "filter"))
			lines = append(lines, objectSurface(prefix, record, "to", "limit", "chosen", "planned", "finished")...)
			runs, _ := jsonAt(record, "runs").([]any)
			for i, run := range runs {
				lines = append(lines, objectSurface(fmt.Sprint(prefix, " run ", i), run, "verb", "done", "failed")...)
			}
		case "originals.jsonl":
			for _, original := range jsonValues(t, text) {
				lines = append(lines, objectSurface("originals", original, "target")...)
			}
		}
	}
	return lines
}

// actionClient takes steps through the API, and collects the surface of the responses.
type actionClient struct {
	t           *testing.T
	site, token string
	lines       []string
}

// step posts a form, waits until the action rests at the stage, and returns the action's path.
func (c *actionClient) step(name, path, form, stage string) string {
	c.t.Helper()
	body := strings.NewReader(form + "&token=" + url.QueryEscape(c.token))
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.site+path, body)
	noError(c.t, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := http.DefaultClient.Do(request) // #nosec G704 -- the test's own explorer
	noError(c.t, err)
	text, err := io.ReadAll(response.Body)
	noError(c.t, err)
	noError(c.t, response.Body.Close())

	actions, _ := jsonAt(jsonValues(c.t, string(text))[0], "actions").([]any)
	if response.StatusCode != http.StatusOK || len(actions) != 1 {
		c.t.Fatalf("%s %s: %s %s, want one action", name, form, response.Status, text)
	}
	path = fmt.Sprint("/api/actions?id=", jsonAt(actions[0], "id"))
	eventual(c.t, name+" is "+stage, func() bool {
		actions = getJSON[struct{ Actions []any }](c.t, c.site+path).Actions
		return jsonAt(actions[0], "stage") == stage
	})

	c.lines = append(c.lines, objectSurface("api "+name+" "+stage, actions[0],
		"source", "action", "count", "trial", "done", "failed", "partial")...)
	return path
}

func actionAPISurface(t *testing.T) (lines []string) {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(t, err)
	users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\n")

	for _, tt := range []struct {
		name, scope, form string
		stop              bool
		bodies            map[string]string // in the targets afterwards
	}{
		{name: "delete", scope: "/s/a.dlq", form: "do=delete"},
		{name: "move", scope: "/s/a.dlq", form: "do=move&to=q&limit=1", bodies: map[string]string{"q": "0"}},
		{name: "redrive", scope: "/s/a.dlq", form: "do=redrive&set=n%3D0", bodies: map[string]string{"a": "0 1"}},
		{name: "several", form: "do=redrive", bodies: map[string]string{"a": "0 1", "b": "0 1"}},
		{name: "stopped", form: "do=redrive&trial=1&trial_wait=1s", stop: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			a := withTwoDeadLetterQueues(t)
			logs := t.TempDir()
			server := startReleased(t, nil, a.args("serve", "--queue", "a.dlq", "--queue", "b.dlq", "--listen", "127.0.0.1:0",
				"--allow-actions", "--auth-file", users, "--operator", "ann", "--audit-log", filepath.Join(logs, "audit"))...)
			c := &actionClient{t: t, site: strings.Replace(server.site, "//", "//ann:secret@", 1)}
			awaitRead(t, c.site, 15)
			c.token = getJSON[struct{ Token string }](t, c.site+"/api/actions").Token
			get(t, strings.Replace(c.site, "secret", "wrong", 1)+"/api/actions", http.StatusUnauthorized)
			for _, audited := range []string{"/api/messages", "/export.jsonl", "/s/a.dlq/m/1/body.bin"} {
				get(t, c.site+audited, http.StatusOK)
			}

			action := c.step(tt.name, tt.scope+"/api/actions?q=i%3C2", tt.form, "planned")
			if tt.stop {
				c.step(tt.name, action, "do=stop", "ended")
			} else {
				c.step(tt.name, action, "do=confirm&count=2", "ended")
				restore := c.step(tt.name+" restore", action, "do=restore", "planned")
				c.step(tt.name+" restore", restore, "do=confirm", "ended")
				lines = append(lines, journalSurface(t, "api "+tt.name, a.journal)...)
			}
			server.end(t)

			a.untilWaiting(t, "a.dlq", 9)
			a.untilWaiting(t, "b.dlq", 6)
			for _, target := range []string{"a", "b", "q"} {
				a.expect(target, tt.bodies[target])
			}
			lines = slices.Concat(lines, c.lines, auditSurface(t, tt.name, contentsOf(t, logs)["audit"]))
		})
	}
	return lines
}

func auditSurface(t *testing.T, action, log string) (lines []string) {
	t.Helper()
	for _, entry := range jsonValues(t, log) {
		prefix := fmt.Sprint("audit ", jsonAt(entry, "event"))
		if jsonAt(entry, "event") == "action" {
			prefix += fmt.Sprintf(" %s: %s %s", action, jsonAt(entry, "step"), jsonAt(entry, "verb"))
		}
		lines = append(lines, objectSurface(prefix, entry, "user", "outcome", "by", "role", "path", "status", "source", "to", "count")...)
	}
	return lines
}
