package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

// withTwoDeadLetterQueues has 9 messages in "a.dlq" and 6 in "b.dlq".
func withTwoDeadLetterQueues(t *testing.T) *actingOn {
	t.Helper()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 0, 9)
	a.service("b", "b.dlq", nil, 0, 6)
	return a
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

// jsonAt returns the value below a path of keys, or nil.
func jsonAt(value any, keys ...string) any {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	return value
}

// wantMembers checks that a JSON object has the members, which are separated by spaces. "name=value" also checks the value.
func wantMembers(t *testing.T, what string, value any, members string) {
	t.Helper()
	object, _ := value.(map[string]any)
	for member := range strings.FieldsSeq(members) {
		name, want, exact := strings.Cut(member, "=")
		if got, found := object[name]; !found || (exact && fmt.Sprint(got) != want) {
			t.Errorf("%s: got %v, want the member %s", what, value, member)
		}
	}
}

func TestNodeDocumentedFieldsOfQuery(t *testing.T) {
	t.Parallel()
	a := withTwoDeadLetterQueues(t)
	const group = "count filter first last since until new in_common explanations other_failures times_of "
	for flags, members := range map[string]string{
		"--failures":        group + "cause reason type message site queue",
		"--failures --by i": group + "value value_type",
		"--top i":           "count type text",
		"--format flat":     "seq source time exchange routing_key properties headers failure body",
		"--format jsonl": "seq source received exchange routing_key redelivered dialect damaged content_header_base64 " +
			"content_header_checksum body_base64 body_bytes body_kept body_checksum",
	} {
		args := strings.Fields("query --queue a.dlq --queue b.dlq " + flags)
		code, out, errs := runCLI(t, "", append(args, "--amqp", a.url, "--management", a.management)...)
		if code != exitOK || out == "" {
			t.Fatalf("%s: got exit code %d, want 0 and rows: %s", flags, code, errs)
		}
		for _, value := range jsonValues(t, out) {
			wantMembers(t, flags, value, members)
			if flags == "--format flat" {
				wantMembers(t, "failure", jsonAt(value, "failure"), "reason type message stack queue exchange routing_key time attempts convention")
			}
		}
		a.untilWaiting(t, "a.dlq", 9)
		a.untilWaiting(t, "b.dlq", 6)
	}
}

func wantJournalFields(t *testing.T, dir string) {
	t.Helper()
	records := 0
	for name, text := range contentsOf(t, dir) {
		switch path.Base(name) {
		case "action.json":
			records++
			wantMembers(t, name, jsonValues(t, text)[0], "verb user broker cluster queue filter planned runs")
		case "originals.jsonl":
			for _, original := range jsonValues(t, text) {
				wantMembers(t, name, original, "content_header_base64 body_base64")
			}
		}
	}
	if records == 0 {
		t.Error("got no action in the journal, want one for each queue")
	}
}

// actionClient takes steps through the API.
type actionClient struct {
	t           *testing.T
	site, token string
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

	wantMembers(c.t, name+" "+stage, actions[0],
		"id source action count trial trial_result done failed partial others others_unknown plan report queues journal error")
	return path
}

// Scripts read the JSON of /api/actions, the journal and the audit log.
func TestNodeDocumentedFieldsOfActions(t *testing.T) {
	t.Parallel()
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
			server := startChild(t, nil, a.args("serve", "--queue", "a.dlq", "--queue", "b.dlq", "--listen", "127.0.0.1:0",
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
				wantJournalFields(t, a.journal)
			}
			server.end(t)

			a.untilWaiting(t, "a.dlq", 9)
			a.untilWaiting(t, "b.dlq", 6)
			for _, target := range []string{"a", "b", "q"} {
				a.expect(target, tt.bodies[target])
			}
			wantAuditFields(t, contentsOf(t, logs)["audit"])
		})
	}
}

func wantAuditFields(t *testing.T, log string) {
	t.Helper()
	const signedIn = "user=ann by=password role=operator "
	for event, members := range map[string]string{
		"login":    signedIn + "outcome=ok",
		"refusal":  "outcome=refused status=401",
		"read":     signedIn + "outcome=ok status=200 path=/api/messages",
		"export":   signedIn + "outcome=ok status=200 path=/export.jsonl",
		"download": signedIn + "outcome=ok status=200 path",
		"action":   signedIn + "outcome step verb",
	} {
		entries := slices.DeleteFunc(jsonValues(t, log), func(entry any) bool { return jsonAt(entry, "event") != event })
		if len(entries) == 0 {
			t.Errorf("got the audit log %s, want the event %s", log, event)
		}
		for _, entry := range entries {
			wantMembers(t, event, entry, "time address "+members)
		}
	}
}
