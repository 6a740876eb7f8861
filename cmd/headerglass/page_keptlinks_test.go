package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// namesake is one of the queues that have the same names in two virtual hosts of two brokers.
type namesake struct {
	broker       int
	vhost, queue string
}

// mark begins the id and the body of each of its messages.
func (q namesake) mark() string {
	return fmt.Sprintf("home_%d_%s_%s", q.broker, q.vhost, strings.TrimSuffix(q.queue, ".dlq"))
}

func namesakesAt(broker int) (all []namesake) {
	for _, vhost := range []string{"staging", "production"} {
		for _, queue := range []string{"orders.dlq", "billing.dlq"} {
			all = append(all, namesake{broker, vhost, queue})
		}
	}
	return all
}

// keptLink is a link that a page has offered, and what it stood for.
type keptLink struct {
	kind, link string
	queues     []namesake
	address    string // of the broker, in that run
	journalID  string // of a result
}

// namesakeWorld is an explorer that is restarted at either broker, directly or through one tunnel.
type namesakeWorld struct {
	*staleWorld
	nodes    [2]*rabbittest.Node
	clusters [2]string
	tunnel   string
	broker   atomic.Int32

	address string
	open    map[namesake]string // the names of their sources
	kept    []keptLink
	// redriven has the journal's ids.
	redriven map[namesake][]string
	outcomes map[string]int
}

const messagesOfNamesake = 12

// actIn creates a virtual host, unless the node has it.
func actIn(t *testing.T, node *rabbittest.Node, vhost string) *actingOn {
	node.Do(t, http.MethodPut, "vhosts/"+vhost, struct{}{})
	node.Do(t, http.MethodPut, "permissions/"+vhost+"/"+rabbittest.Username, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})

	conn, err := amqp.Dial(node.URL(vhost))
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	ch, err := conn.Channel()
	noError(t, err)
	return &actingOn{publishing: &publishing{ch: ch}, t: t}
}

func urlWithoutVHost(address string) string {
	return "amqp://" + rabbittest.Username + ":" + rabbittest.Password + "@" + address
}

func (w *namesakeWorld) startBroker(i int) {
	node := rabbittest.NewLazy(rabbittest.Options{Config: "cluster_name = " + w.clusters[i]})
	w.t.Cleanup(node.Stop)
	w.nodes[i] = node.Node(w.t)

	for _, q := range namesakesAt(i) {
		a := actIn(w.t, w.nodes[i], q.vhost)
		work := strings.TrimSuffix(q.queue, ".dlq")
		a.queue(work, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": q.queue})
		a.queue(q.queue, nil)
		a.put("", work, 0, messagesOfNamesake, func(m *amqp.Publishing) {
			m.MessageId = q.mark() + "_" + string(m.Body)
			m.Body = []byte(m.MessageId)
		})
		a.take(work, messagesOfNamesake, true)
		a.untilWaiting(w.t, q.queue, messagesOfNamesake)
	}
}

// startTunnel forwards one port to whichever broker is in use.
func (w *namesakeWorld) startTunnel() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	noError(w.t, err)
	w.t.Cleanup(func() { _ = listener.Close() })
	w.tunnel = listener.Addr().String()

	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // until either end closes
		_ = to.Close()
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", w.nodes[w.broker.Load()].Addr()); err == nil {
				go forward(server, client)
				go forward(client, server)
			}
		}
	}()
}

func (w *namesakeWorld) restart(broker int32, tunnelled bool) {
	if w.end != nil {
		w.end()
	}
	w.broker.Store(broker)
	node := w.nodes[broker]

	w.address = node.Addr()
	if tunnelled {
		w.address = w.tunnel
	}
	w.open = map[namesake]string{}
	w.changingWorld, w.end = w.follow(urlWithoutVHost(w.address), "--management", node.ManagementURL())

	all := namesakesAt(int(broker))
	for _, i := range w.random.Perm(len(all))[:1+w.random.IntN(len(all))] {
		w.noteOpened(all[i], w.request("/queues", w.withToken(url.Values{"do": {"look"}, "vhost": {all[i].vhost}, "queue": {all[i].queue}})))
	}
}

func (w *namesakeWorld) withToken(form url.Values) url.Values {
	form.Set("token", getJSON[struct{ Token string }](w.t, w.site+"/api/actions").Token)
	return form
}

func (w *namesakeWorld) noteOpened(q namesake, page answered) {
	w.open[q] = inPage(page.Request.URL.Path, `^/s/([^/]+)`)
	if w.open[q] == "" {
		w.t.Fatalf("%v: got %s and %q, want its page", q, page.Request.URL, problemOn(page))
	}
	awaitMatches(w.t, w.site+"/s/"+w.open[q], "", messagesOfNamesake-len(w.redriven[q]))
}

func problemOn(page answered) string { return inPage(page.text, `class="empty problem"(.*?)</div>`) }

func linkIn(page answered, pattern string) string {
	return html.UnescapeString(inPage(page.text, pattern))
}

func (w *namesakeWorld) keep(kind, link string, queues ...namesake) {
	if link == "" || strings.Contains(link, rabbittest.Password) {
		w.t.Fatalf("%s: got the link %q, want one without the password", kind, link)
	}
	w.kept = append(w.kept, keptLink{kind: kind, link: link, queues: queues, address: w.address})
}

const (
	summaryLink = `id="copy-summary".*?data-link="([^"]+)"`
	causeLink   = `href="([^"]*[?&;]cause=[^"]+)"`
	savedLink   = `id="save"[^>]*action="([^"]+)"`
)

func (w *namesakeWorld) openQueues() []namesake {
	return slices.SortedFunc(maps.Keys(w.open), func(a, b namesake) int { return strings.Compare(a.mark(), b.mark()) })
}

func (w *namesakeWorld) keepLinks() {
	open := w.openQueues()
	q := open[w.random.IntN(len(open))]
	own := "/s/" + w.open[q]

	cause := linkIn(w.request(own+"/failures", nil), causeLink)
	page := w.request(cause, nil)
	w.keep("cause", cause, q)
	w.keep("summary", linkIn(page, summaryLink), q)
	w.keep("saved view", linkIn(w.request(own+"/views", nil), savedLink), q)
	w.keep("saved view of all", linkIn(w.request("/views", nil), savedLink), open...)
	w.keep("saved source", linkIn(w.request("/views?q="+url.QueryEscape("$source = '"+w.open[q]+"'"), nil), savedLink), open...)
	w.kept[len(w.kept)-1].kind += " " + q.mark()

	id := inPage(cause, `cause=(\w+)`)
	ofAll := w.request("/?cause="+id, nil)
	alike := slices.DeleteFunc(slices.Clone(open), func(other namesake) bool { return other.queue != q.queue })
	w.keep("summary of all", linkIn(ofAll, summaryLink), alike...)
	w.expectLabels(page, q)
	w.expectLabels(ofAll, alike...)

	w.redriveOne(q, own+"/actions?cause="+id)
	for _, other := range open {
		w.expectActionsTaken(other, "/s/"+w.open[other]+"/?cause="+id, other.queue == q.queue)
	}

	// The last message stays, since each redrive takes the first.
	hits := w.request("/?q="+url.QueryEscape(fmt.Sprintf("i = %d AND $source = '%s'", messagesOfNamesake-1, w.open[q])), nil)
	hit := linkIn(hits, `href="(/s/[^"]+/m/\d+[^"]*)"`)
	w.expectLabels(hits)
	w.expectLabels(w.request("/failures?by=%24source", nil))
	w.keep("message", linkIn(w.request(hit, nil), `id="link" data-link="([^"]+)"`), q)
	w.keep("search hit", hit+"&view=full", q)
}

// expectLabels checks that a page shows no hash, and that its summary names each of these queues.
func (w *namesakeWorld) expectLabels(page answered, summed ...namesake) {
	hash := regexp.MustCompile(`dlq-[0-9a-f]{8}`)
	for _, n := range page.elements(w.t) {
		text := attributeOf(n, "aria-label")
		if n.Type == html.TextNode && n.Parent.Data != "noscript" {
			text = n.Data
		}
		if hash.MatchString(text) && !strings.Contains(text, "$source") { // a filter is shown as it can be typed
			w.t.Errorf("%s shows %q", page.Request.URL, text)
		}
	}

	summary := linkIn(page, `id="copy-summary" data-text="([^"]+)"`)
	for _, q := range summed {
		if !strings.Contains(summary, q.queue+" in "+q.vhost) {
			w.t.Errorf("%s: got the summary %q, want it to name %v", page.Request.URL, summary, q)
		}
	}
}

func (w *namesakeWorld) redriveOne(q namesake, actions string) {
	plan := w.step(strings.Replace(actions, "/actions", "/api/actions", 1), "do=redrive&limit=1")
	w.step("/api/actions?id="+plan.ID, "do=confirm-all")

	result := w.request(actions+"&id="+plan.ID, nil)
	id := linkIn(result, `Journal id: (\S+)`)
	w.redriven[q] = append(w.redriven[q], id)
	w.keep("result", linkIn(result, summaryLink), q)
	w.kept[len(w.kept)-1].journalID = id
}

func (w *namesakeWorld) expectActionsTaken(q namesake, cause string, hasCause bool) {
	var want []string
	if hasCause {
		want = slices.Sorted(slices.Values(w.redriven[q]))
	}

	var got []string
	for _, found := range regexp.MustCompile(`journal id ([^<\s]+)`).FindAllStringSubmatch(w.request(cause, nil).text, -1) {
		got = append(got, found[1])
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		w.t.Errorf("%v: got the actions %q, want %q", q, got, want)
	}
}

func marksOn(page answered) []string {
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`home_\d_[a-z]+_[a-z]+`).FindAllString(page.text, -1))))
}

func (w *namesakeWorld) expectShown(k *keptLink, page answered) {
	var want []string
	for _, q := range k.queues {
		if !strings.HasPrefix(k.kind, "saved source") || strings.HasSuffix(k.kind, q.mark()) {
			want = append(want, q.mark())
		}
	}
	if got := marksOn(page); page.StatusCode != http.StatusOK || !slices.Equal(got, want) {
		w.t.Errorf("%s %s: got the status %d, %q and %q, want %q", k.kind, k.link, page.StatusCode, problemOn(page), got, want)
	}
}

func (w *namesakeWorld) expectProblem(k *keptLink, page answered, says ...string) {
	redirected := page.Request.URL.RequestURI() != k.link
	lacks := func(words string) bool { return !strings.Contains(problemOn(page), words) }
	if page.StatusCode != http.StatusNotFound || redirected || len(marksOn(page)) > 0 || slices.ContainsFunc(says, lacks) {
		w.t.Errorf("%s %s: got the status %d at %s and %q, want %q", k.kind, k.link, page.StatusCode, page.Request.URL, problemOn(page), says)
	}
}

// followLink returns what has become of a link.
func (w *namesakeWorld) followLink(k *keptLink) string {
	page := w.request(k.link, nil)
	q, broker := k.queues[0], int(w.broker.Load())
	isClosed := func(q namesake) bool { return w.open[q] == "" }
	hasCauseToo := func(other namesake) bool { return other.queue == q.queue && !slices.Contains(k.queues, other) }

	switch {
	case k.kind == "result":
		place := "Virtual host " + q.vhost + " of cluster " + w.clusters[q.broker]
		if strings.Count(page.text, `<li class="card">`) != 1 || !strings.Contains(page.text, k.journalID) || !strings.Contains(page.text, place) {
			w.t.Errorf("%s: got %s, want only the entry %s, in %s", k.link, page.Request.URL, k.journalID, place)
		}
		return "journal"
	case q.broker != broker && k.address == w.address:
		w.expectProblem(k, page, w.clusters[0], w.clusters[1], "is now cluster", "<a ")
		return "other cluster"
	case q.broker != broker:
		w.expectProblem(k, page, w.clusters[q.broker], "opens the queues of cluster "+w.clusters[broker])
		if strings.Contains(problemOn(page), "look=") {
			w.t.Errorf("%s offers a queue of another broker", k.link)
		}
		return "elsewhere"
	case slices.ContainsFunc(k.queues, isClosed):
		closed := k.queues[slices.IndexFunc(k.queues, isClosed)]
		w.expectProblem(k, page, "look="+closed.queue, "vhost="+closed.vhost)
		if len(k.queues) > 1 || w.random.IntN(3) > 0 {
			return "offered"
		}

		w.acceptOffer(k, page)
		return "opened"
	case k.kind == "summary of all" && len(k.queues) > 1 && slices.ContainsFunc(w.openQueues(), hasCauseToo):
		w.expectProblem(k, page, "have its cause too")
		return "offered"
	}

	w.expectShown(k, page)
	return "reached"
}

func (w *namesakeWorld) acceptOffer(k *keptLink, offer answered) {
	dialog := w.request(html.UnescapeString(inPage(problemOn(offer), `href="([^"]+)"`)), nil)
	for _, n := range dialog.elements(w.t) {
		if n.Data == "form" && attributeOf(n, "class") == "ask" {
			page := w.request(attributeOf(n, "action"), fieldsOf(n))
			w.noteOpened(k.queues[0], page)
			w.expectShown(k, w.request(page.Request.URL.RequestURI(), nil))
			return
		}
	}
	w.t.Errorf("%s: %s has no dialog", k.link, dialog.Request.URL)
}

func TestNodeEachKeptLinkReachesItsOwnQueueOrSaysWhyNot(t *testing.T) {
	testtier.Exhaustive(t)
	const seed = 129

	a := &actingOn{t: t, journal: filepath.Join(t.TempDir(), "journal")}
	w := &namesakeWorld{
		staleWorld: &staleWorld{changingWorld: &changingWorld{actingOn: a}},
		clusters:   [2]string{"blue", "green"},
		redriven:   map[namesake][]string{},
		outcomes:   map[string]int{},
	}
	w.random = rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a seeded test
	w.startBroker(0)
	w.startBroker(1)
	w.startTunnel()

	// Each broker is reached in each way twice.
	for _, run := range w.random.Perm(8) {
		w.restart(int32(run%2), run%4 < 2) // #nosec G115 -- 0 or 1
		for i := range w.kept {
			w.outcomes[w.followLink(&w.kept[i])]++
		}
		w.keepLinks()
	}
	w.end()

	t.Logf("%d links: %v", len(w.kept), w.outcomes)
	for _, outcome := range []string{"reached", "offered", "opened", "elsewhere", "other cluster", "journal"} {
		if w.outcomes[outcome] == 0 {
			t.Errorf("no link had the outcome %q", outcome)
		}
	}
}

func TestNodeASummarysLinkOffersItsOwnQueueAfterARestart(t *testing.T) {
	testtier.Exhaustive(t)
	node := sharedNode.Node(t)
	for i, vhost := range []string{"staging", "production"} {
		a := actIn(t, node, vhost)
		a.deadLetters(4+i, nil)
		t.Cleanup(func() { node.Do(t, http.MethodDelete, "vhosts/"+vhost, nil) })
	}

	x := startRestartable(t, urlWithoutVHost(node.Addr()), "--management", node.ManagementURL(), "--allow-actions", "--journal", t.TempDir())
	p := visitRestartable(t, x)
	open := func(vhost string) {
		p.open("/queues?look=dlq&vhost=" + vhost)
		p.click("Open queue")
		p.reads(".picker summary", "dlq in "+vhost)
	}
	kept := func() string { return eval[string](t, p.ctx, `document.querySelector("#copy-summary").dataset.link`) }

	open("production")
	open("staging")
	p.open("/?view=list")
	p.awaitRows(9)
	p.picture("labels")

	p.open("/failures")
	p.hitAmong("a.cause", "Rejected in orders")
	p.reads("#cause", "9 messages")
	ofBoth := kept()

	p.open("/s/dlq/failures")
	p.hitAmong("a.cause", "Rejected in orders")
	p.reads("#cause", "5 messages")
	summary := kept()
	p.click("Redrive…")
	p.hit("Redrive 5 messages")
	p.hasSent("5")
	result := kept()

	p.open("/help")
	x.stop()
	x.start()
	open("staging")

	p.open(result)
	p.reads("#activity", "Redrive of 5 messages from dlq")
	p.reads("#activity .place", "Virtual host production of cluster")
	p.picture("result")

	p.open(ofBoth)
	p.reads("h1", "This link is for 2 queues")
	p.picture("several")

	p.open(summary)
	p.reads("h1", "dlq in production is not open")
	p.picture("offer")
	p.click("Open dlq in production…")
	p.click("Open queue")
	p.reads(".picker summary", "dlq in production")
	p.reads("#taken", "redrive of 5 messages")

	// A tab that stays open must not turn into the namesake that the next run opens first.
	for _, page := range []string{"/failures", "/?view=list"} {
		p.open("/help")
		x.stop()
		x.start()
		open("staging")
		p.open("/s/dlq" + page)
		p.reads(".picker summary", "dlq in staging")

		x.stop()
		x.start()
		token := getJSON[struct{ Token string }](t, x.site+"/api/actions").Token
		resp, err := http.PostForm(x.site+"/queues", url.Values{"token": {token}, "do": {"look"}, "vhost": {"production"}, "queue": {"dlq"}})
		noError(t, err)
		noError(t, resp.Body.Close())
		p.reads("h1", "dlq in staging is not open")
	}
}
