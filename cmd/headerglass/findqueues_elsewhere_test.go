package main

import (
	"html"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// The test has a node of its own, because it needs the virtual host "/".
func TestNodeEmptyAnswerNamesTheOtherVHost(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	lazy := rabbittest.NewLazy(rabbittest.Options{})
	t.Cleanup(lazy.Stop)
	node := lazy.Node(t)

	const password = "made-up-zq"
	user := func(name, tags string, vhosts ...string) string {
		node.Do(t, http.MethodPut, "users/"+name, map[string]any{"password": password, "tags": tags})
		for _, vhost := range vhosts {
			node.Do(t, http.MethodPut, "permissions/"+url.PathEscape(vhost)+"/"+name, map[string]any{"configure": ".*", "write": ".*", "read": ".*"})
		}
		return "amqp://" + name + ":" + password + "@" + node.Addr()
	}

	shop := startActing(t, node)
	shop.queue("aside", nil) // only its wiring makes it a dead-letter queue
	shop.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "aside"})
	shop.put("", "orders", 0, 7)
	shop.take("orders", 7, true)
	shop.untilWaiting(t, "aside", 7)
	node.Do(t, http.MethodPut, "vhosts/private", struct{}{})
	node.Do(t, http.MethodPut, "queues/private/aside", map[string]any{"durable": true})
	node.Do(t, http.MethodPut, "queues/private/billing.dlq", map[string]any{"durable": true})

	open := user("open", "management", "/", shop.vhost)
	admin := user("admin", "administrator", "/", shop.vhost)
	closed := user("closed", "management", shop.vhost)
	closedAdmin := user("closedadmin", "administrator", shop.vhost)
	corrected := func(address string) string { return address + "/" + shop.vhost }
	offer := func(address string) string {
		return "Try: '" + corrected(strings.Replace(address, password, "PASSWORD", 1)) + "'"
	}

	env := environment{"HEADERGLASS_JOURNAL=" + shop.journal}
	saved := shop.numberedFile(1, "key")
	command := func(line, address string) (code int, out, errs string) {
		line = strings.NewReplacer("URL", address, "FILE", filepath.Join(t.TempDir(), "out.jsonl"), "SAVED", saved).Replace(line)
		return runCLIWith(t, env, "", strings.Fields(line)...)
	}

	for _, tc := range []struct {
		line               string
		whenOpen, whenShut int
	}{
		{"query URL --dead-letters --count", exitOK, exitFailed},
		{"query --amqp URL --dead-letters --failures", exitOK, exitFailed},
		{"export URL --dead-letters --out FILE", exitOK, exitFailed},
		{"redrive URL --dead-letters --all --yes", exitOK, exitFailed},
		{"query URL", exitUsage, exitUsage},
		{"query URL aside", exitFailed, exitFailed},
		{"query --amqp URL --queue aside --follow", exitFailed, exitFailed},
		{"query URL asi*", exitFailed, exitFailed},
		{"redrive URL aside --all --yes", exitFailed, exitFailed},
		{"delete --amqp URL --queue aside --all --yes", exitFailed, exitFailed},
		{"publish URL --to aside --yes SAVED", exitFailed, exitFailed},
		{"URL aside --exit-on-error --listen 127.0.0.1:0", exitFailed, exitFailed},
	} {
		for address, want := range map[string]int{open: tc.whenOpen, admin: tc.whenOpen, closed: tc.whenShut, closedAdmin: tc.whenShut} {
			code, out, errs := command(tc.line, address)
			named := strings.Contains(errs, `vhost "`+shop.vhost+`" has`) && strings.Contains(errs, offer(address))
			mayList := address == closedAdmin && code == tc.whenOpen // the API shows an administrator every virtual host
			if (code != want && !mayList) || !named || strings.Contains(out+errs, password) || strings.Contains(out+errs, "private") {
				t.Errorf("%s as %s: exit code %d, want %d and %s:\n%s\non standard error:\n%s", tc.line, address, code, want, offer(address), out, errs)
			}
		}
	}

	for _, address := range []string{open, closed} {
		_, plan, _ := command("redrive URL --queue aside --queue other --all --yes", address)
		wantSaid(t, plan, `Queue "aside" is left out`, offer(address))

		explorer := startChild(t, nil, address, "aside", "--listen", "127.0.0.1:0")
		page := func() string { return html.UnescapeString(string(get(t, explorer.site+"/", http.StatusOK))) }
		eventually.Contains(t, hangTimeout, "the page offers the URL", page, offer(address))
		explorer.end(t)
	}

	withoutAPI := environment{"HEADERGLASS_MANAGEMENT=off"}
	if _, _, errs := runCLIWith(t, withoutAPI, "", "publish", open, "--to", "aside", "--yes", saved); errs != "headerglass: queue \"aside\" does not exist in vhost \"/\"\n" {
		t.Errorf("publish without the API: got %q, want the virtual host that lacks the queue, and no offer", errs)
	}

	const granted = "authenticated and granted access to vhost '"
	if n := strings.Count(node.Log(), granted+shop.vhost); n != 1 {
		t.Errorf("got %d connections to the other virtual host, want only the test's own", n)
	}
	if _, out, errs := command("query URL --dead-letters --count", corrected(closed)); out != "7\n" {
		t.Errorf("the offered URL gives %q, want 7: %s", out, errs)
	}

	wantNoOffer := func(line string) {
		t.Helper()
		if _, out, errs := command(line, open); strings.Contains(out+errs, shop.vhost) {
			t.Errorf("%s: got an offer:\n%s%s", line, out, errs)
		}
	}
	wantSilence := func(line string) {
		t.Helper()
		if code, out, errs := command(line, open); code != exitOK || out != "0\n" || errs != "" {
			t.Errorf("%s: exit code %d, want 0 and a count of 0 alone:\n%s%s", line, code, out, errs)
		}
	}
	wantNoOffer("query URL aside --management off")
	wantNoOffer("query URL/%2F aside")
	wantNoOffer("delete URL aside --vhost / --all --yes")
	wantSilence("query URL/%2F --dead-letters --count")
	wantSilence("query URL/ --dead-letters --count")

	node.Do(t, http.MethodPut, "queues/%2F/mail.dlq", map[string]any{"durable": true})
	wantSilence("query URL --dead-letters --count")
	wantNoOffer("redrive URL --dead-letters --all --yes")
}
