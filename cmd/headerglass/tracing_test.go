package main

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/browsertest"
)

const tracingNotice = "headerglass has switched tracing on"

// tracedVHost has the queue "q" with a worker, and settings that a careless PUT would reset. Explorers reach its
// management API through a proxy.
type tracedVHost struct {
	*actingOn
	settings         vhostSettings
	sent             int
	received, marked atomic.Int64

	puts atomic.Int64
	// aroundPut, if set, decides when a PUT is forwarded, and what its sender gets.
	aroundPut atomic.Pointer[func(w http.ResponseWriter, forward func(http.ResponseWriter))]
}

type vhostSettings struct {
	Tracing  bool
	Metadata map[string]any
}

func startTracedVHost(t *testing.T, node *rabbittest.Node) *tracedVHost {
	t.Helper()
	v := &tracedVHost{actingOn: startActing(t, node)}
	v.describe("Zoë's shop", false)

	deliveries, err := v.ownChannel(t).Consume("q", "worker", true, false, false, false, nil)
	noError(t, err)
	go func() {
		for d := range deliveries {
			if d.Redelivered {
				v.marked.Add(1)
			}
			v.received.Add(1)
		}
	}()

	api, err := url.Parse(v.management)
	noError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(api)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			proxy.ServeHTTP(w, r)
			return
		}

		v.puts.Add(1)
		forward := func(w http.ResponseWriter) { node.SwitchTracing(func() { proxy.ServeHTTP(w, r) }) }
		if around := v.aroundPut.Swap(nil); around != nil {
			(*around)(w, forward)
		} else {
			forward(w)
		}
	}))
	t.Cleanup(server.Close)
	v.management = server.URL
	return v
}

// describe plays an administrator.
func (v *tracedVHost) describe(description string, tracing bool) {
	v.node.SwitchTracing(func() {
		v.node.Do(v.t, http.MethodPut, "vhosts/"+v.vhost, map[string]any{
			"description": description, "tags": []string{"production", "eu west"}, "default_queue_type": "quorum", "tracing": tracing,
		})
	})
	noError(v.t, v.node.API(http.MethodGet, "vhosts/"+v.vhost, nil, &v.settings))
}

// want also checks that nothing else of the virtual host has changed.
func (v *tracedVHost) want(tracing bool, puts int64) {
	v.t.Helper()
	var got vhostSettings
	noError(v.t, v.node.API(http.MethodGet, "vhosts/"+v.vhost, nil, &got))
	if want := (vhostSettings{tracing, v.settings.Metadata}); !reflect.DeepEqual(got, want) || v.puts.Load() != puts {
		v.t.Fatalf("got %+v after %d PUTs, want %+v after %d", got, v.puts.Load(), want, puts)
	}
}

func (v *tracedVHost) arguments(more ...string) []string {
	return append([]string{"--amqp", v.url, "--management", v.management}, more...)
}

// explore returns once the queue's page offers tracing.
func (v *tracedVHost) explore(more ...string) (page tracingPage, end func()) {
	site, end := startPicking(v.t, v.arguments(append(more, "--queue", "q")...)...)
	page = tracingPage{v.t, site}
	page.awaitOffer()
	return page, end
}

// sendOne expects the message on the page, and unmarked at the worker.
func (v *tracedVHost) sendOne(page tracingPage) {
	v.t.Helper()
	v.sent++
	noError(v.t, v.ch.Publish("", "q", false, false, amqp.Publishing{Headers: amqp.Table{"tenant": "acme"}}))
	awaitMatches(v.t, page.site, "tenant = acme", v.sent)

	eventual(v.t, "the worker has it", func() bool { return v.received.Load() == int64(v.sent) })
	v.untilWaiting(v.t, "q", 0)
	if n := v.marked.Load(); n != 0 {
		v.t.Errorf("the worker got %d redeliveries, want none", n)
	}
}

// tracingPage is an explorer, as one user sees it.
type tracingPage struct {
	t    *testing.T
	site string
}

func (p tracingPage) text(path string) string {
	return html.UnescapeString(string(get(p.t, p.site+path, http.StatusOK)))
}

func (p tracingPage) awaitOffer() {
	p.t.Helper()
	eventual(p.t, "tracing is offered", func() bool { return strings.Contains(p.text("/api/sources"), "trace_on -p") })
}

// press sends a form as the page of the source does. fields are names and values.
func (p tracingPage) press(do string, wantStatus int, fields ...string) (body string) {
	p.t.Helper()
	form := url.Values{"do": {do}, "token": {p.token()}}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}

	resp, err := http.PostForm(p.site+"/tracing", form)
	if err != nil {
		p.t.Error(err)
		return ""
	}
	defer func() { _ = resp.Body.Close() }()

	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != wantStatus {
		p.t.Errorf("%s got %s and %v, want %d: %.300s", do, resp.Status, err, wantStatus, text)
	}
	return html.UnescapeString(string(text))
}

// token is empty if the page has no form.
func (p tracingPage) token() string {
	return firstGroup([]byte(p.text("/")+p.text("/queues")), `name="token" value="([^"]+)"`)
}

func (p tracingPage) wantNotice(shown bool) {
	p.t.Helper()
	for _, path := range []string{"/", "/queues", "/help", "/tracing"} {
		if got := strings.Contains(p.text(path), tracingNotice); got != shown {
			p.t.Errorf("%s has the notice: %t, want %t", path, got, shown)
		}
	}
}

func TestNodeCompatOneClickShowsAWorkersMessages(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	page, end := v.explore()
	page.wantNotice(false)
	page.press("trace-on", http.StatusForbidden, "token", "of an earlier run")
	page.press("trace-on", http.StatusNotFound, "source", "other")
	v.want(false, 0)

	var clicks sync.WaitGroup
	for range 2 {
		clicks.Go(func() { wantSaid(t, page.press("trace-on", http.StatusOK), tracingNotice, "Stop tracing") })
	}
	clicks.Wait()
	v.sendOne(page)
	v.want(true, 1)
	page.wantNotice(true)

	v.describe("changed while it is on", true)
	for range 2 {
		page.press("trace-off", http.StatusOK)
	}
	v.want(false, 2)
	page.wantNotice(false)

	page.awaitOffer()
	page.press("trace-on", http.StatusOK)
	v.sendOne(page)
	v.describe("changed before the exit", true)
	end()
	v.want(false, 4)
}

func TestNodeCompatASignalEndsOurTracingOfAllTraffic(t *testing.T) {
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	explorer := startChild(t, nil, v.arguments("--traffic", "--pick", "--listen", "127.0.0.1:0")...)
	page := tracingPage{t, explorer.site}
	page.awaitOffer()

	page.press("trace-on", http.StatusOK)
	v.sendOne(page)
	v.want(true, 1)

	explorer.end(t)
	v.want(false, 2)
}

func TestNodeTwoSourcesShareOneSwitch(t *testing.T) {
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	w, end := v.follow(v.arguments("--pick")...)
	page := tracingPage{t, w.site}
	w.post("/queues", url.Values{"do": {"open"}, "queue": {"q"}}, nil)
	page.awaitOffer()
	w.post("/queues", url.Values{"do": {shell.OpenAllTraffic}}, nil)

	wantSaid(t, page.press("trace-on", http.StatusConflict), "Choose one source.")
	page.press("trace-on", http.StatusOK, "source", "q")
	v.sendOne(tracingPage{t, w.site + "/s/q"})
	awaitMatches(t, w.site, "tenant = acme", 2)

	w.post("/queues", url.Values{"do": {"end"}, "source": {"q"}}, nil)
	v.want(true, 1)
	page.wantNotice(true)
	end()
	v.want(false, 2)
}

func TestNodeCompatOthersTracingStaysOn(t *testing.T) {
	t.Parallel()
	t.Run("switched on just before the click", func(t *testing.T) {
		t.Parallel()
		v := startTracedVHost(t, sharedNode.Node(t))
		page, end := v.explore()
		v.describe("shop", true)

		page.press("trace-on", http.StatusOK)
		page.wantNotice(false)
		page.press("trace-off", http.StatusOK)
		end()
		v.want(true, 0)
	})

	t.Run("switched off and on again", func(t *testing.T) {
		t.Parallel()
		v := startTracedVHost(t, sharedNode.Node(t))
		page, end := v.explore()
		page.press("trace-on", http.StatusOK)

		v.describe("shop", false)
		eventual(t, "the notice goes", func() bool { return !strings.Contains(page.text("/tracing"), tracingNotice) })
		v.describe("shop", true)
		end()
		v.want(true, 1)
	})

	t.Run("by another explorer", func(t *testing.T) {
		t.Parallel()
		v := startTracedVHost(t, sharedNode.Node(t))
		first, endFirst := v.explore()
		second, endSecond := v.explore()
		third, endThird := v.explore()
		first.press("trace-on", http.StatusOK)
		second.press("trace-on", http.StatusOK)
		endSecond()
		v.want(true, 1)

		eventual(t, "the offer goes", func() bool { return !strings.Contains(third.text("/api/sources"), "trace_on -p") })
		endFirst()
		v.want(false, 2)

		third.awaitOffer()
		third.press("trace-on", http.StatusOK)
		v.sendOne(third)
		endThird()
		v.want(false, 4)
	})
}

func TestNodeCompatADeletedVHostStaysDeleted(t *testing.T) {
	t.Parallel()
	for name, puts := range map[string]int64{"before the exit": 1, "between the read and the PUT": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := startTracedVHost(t, sharedNode.Node(t))
			page, end := v.explore()
			page.press("trace-on", http.StatusOK)

			remove := func() {
				if err := v.node.API(http.MethodDelete, "vhosts/"+v.vhost, nil, nil); err != nil {
					t.Error(err)
				}
			}
			if puts == 1 {
				remove()
			}
			v.aroundPut.Store(new(func(w http.ResponseWriter, forward func(http.ResponseWriter)) {
				remove()
				forward(w)
			}))
			end()

			err := v.node.API(http.MethodGet, "vhosts/"+v.vhost, nil, nil)
			if err == nil || !strings.Contains(err.Error(), "404") || v.puts.Load() != puts {
				t.Errorf("asking for the virtual host got %v after %d PUTs, want 404 after %d", err, v.puts.Load(), puts)
			}
		})
	}
}

func TestNodeTracingEndsAlthoughItsResponseWasLost(t *testing.T) {
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	page, end := v.explore()
	v.aroundPut.Store(new(func(w http.ResponseWriter, forward func(http.ResponseWriter)) {
		forward(httptest.NewRecorder())
		w.WriteHeader(http.StatusGatewayTimeout)
	}))

	wantSaid(t, page.press("trace-on", http.StatusConflict), "Tracing may be on", "504")
	v.want(true, 1)
	page.wantNotice(true)

	v.aroundPut.Store(new(func(w http.ResponseWriter, _ func(http.ResponseWriter)) { w.WriteHeader(http.StatusBadGateway) }))
	wantSaid(t, page.press("trace-off", http.StatusConflict), "was not switched off", "rabbitmqctl trace_off -p")
	page.wantNotice(true)
	end()
	v.want(false, 3)
}

func TestNodeCompatOnlyAnAdministratorSwitchesTracing(t *testing.T) {
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	v.url = v.user("watcher", "secret", "monitoring", true)
	page, end := v.explore()

	wantSaid(t, page.press("trace-on", http.StatusConflict), "the tag administrator")
	page.wantNotice(false)
	end()
	v.want(false, 0)
}

func TestNodeOnASharedPageOnlyAnOperatorSwitchesTracing(t *testing.T) {
	t.Parallel()
	v := startTracedVHost(t, sharedNode.Node(t))
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(t, err)
	users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\nbob:"+string(hash)+"\n")
	audit := filepath.Join(t.TempDir(), "audit.jsonl")
	share := func(more ...string) (operator, viewer tracingPage, end func()) {
		site, end := startPicking(t, v.arguments(append(more, "--queue", "q", "--auth-file", users, "--operator", "ann")...)...)
		operator = tracingPage{t, strings.Replace(site, "//", "//ann:secret@", 1)}
		operator.awaitOffer()
		return operator, tracingPage{t, strings.Replace(site, "//", "//bob:secret@", 1)}, end
	}

	operator, _, end := share()
	wantSaid(t, operator.press("trace-on", http.StatusForbidden), "Actions are disabled")
	end()

	operator, viewer, end := share("--allow-actions", "--journal", v.journal, "--audit-log", audit)
	viewer.press("trace-on", http.StatusForbidden)
	v.want(false, 0)

	operator.press("trace-on", http.StatusOK)
	viewer.wantNotice(true)
	if strings.Contains(viewer.text("/"), "Stop tracing") {
		t.Error("a viewer is offered Stop tracing")
	}
	viewer.press("trace-off", http.StatusForbidden, "token", operator.token())
	v.want(true, 1)
	end()
	v.want(false, 2)

	want := []string{"ann trace-on requested", "ann trace-on ok", " trace-off ok"}
	if got := auditedTracing(t, audit, v.vhost); !slices.Equal(got, want) {
		t.Errorf("the audit log has %q, want %q", got, want)
	}
}

func auditedTracing(t *testing.T, path, vhost string) (steps []string) {
	t.Helper()
	log, err := os.ReadFile(path) // #nosec G304 -- the test's own file
	noError(t, err)
	for line := range strings.Lines(string(log)) {
		var e access.Entry
		noError(t, json.Unmarshal([]byte(line), &e))
		if e.Event == "tracing" && e.VHost == vhost {
			steps = append(steps, e.User+" "+e.Step+" "+e.Outcome)
		}
	}
	return steps
}

func TestNodeCompatTracingStaysOnForANewLogOfThePlugin(t *testing.T) {
	testtier.Exhaustive(t)
	node := rabbittest.NewLazy(rabbittest.Options{Plugins: "rabbitmq_tracing"})
	t.Cleanup(node.Stop)
	v := startTracedVHost(t, node.Node(t))
	log := "traces/" + v.vhost + "/log"

	page, end := v.explore()
	page.press("trace-on", http.StatusOK)
	v.node.Do(t, http.MethodPut, log, map[string]string{"format": "json", "pattern": "#"})
	wantSaid(t, page.press("trace-off", http.StatusConflict), `log "log" needs it`)
	page.wantNotice(false)
	v.want(true, 1)

	// A log that somebody has silenced has no claim.
	v.describe("shop", false)
	page.awaitOffer()
	page.press("trace-on", http.StatusOK)
	end()
	v.want(false, 3)
}

func TestNodeEveryPageFollowsOurTracing(t *testing.T) {
	testtier.Exhaustive(t)
	v := startTracedVHost(t, sharedNode.Node(t))
	page, end := v.explore()
	t.Cleanup(end)
	p := visit(t, page.site)
	t.Cleanup(p.leave)

	for i, path := range []string{"/help/relay", "/queues", "/?q=tenant+%3D+acme"} {
		page.awaitOffer()
		p.open(path)
		p.runScript(`window.loadedAt = location.href`)
		page.press("trace-on", http.StatusOK)
		v.sendOne(page)
		p.reads("#tracing-notice", tracingNotice)
		address := eval[string](t, p.ctx, `window.loadedAt`)
		p.fitsPhoneAndDesktop("tracing-" + string(rune('a'+i)))
		browsertest.Axe(t, p.ctx, "the notice of tracing")

		p.hit("Stop tracing")
		p.awaitTrue("the page is back", `!window.loadedAt && document.querySelector("#tracing-notice")?.hidden === true`)
		if got := eval[string](t, p.ctx, `location.href`); got != address {
			t.Errorf("Stop tracing leads from %s to %s", address, got)
		}
		v.want(false, int64(2*i+2))
	}

	page.awaitOffer()
	page.press("trace-on", http.StatusOK)
	p.reads("#tracing-notice", tracingNotice)
	do(t, p.ctx, "close the page", navigate("about:blank"))
	eventual(t, "tracing ends after the last page", func() bool { return v.puts.Load() == 8 })
}
