package main

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/static/manual"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/programs"
)

const (
	guidePrefix = "guide-"
	guideBroker = "amqp://user:password@broker/shop" // #nosec G101 -- placeholders
	guideSite   = "http://127.0.0.1:8080"
)

func guideNames() []string {
	return slices.DeleteFunc(manual.Names(), func(name string) bool { return !strings.HasPrefix(name, guidePrefix) })
}

// guideReader follows one guide on a broker of its own.
type guideReader struct {
	*publishing
	t    *testing.T
	site string
	end  func() // stops the explorer
}

// TestNodeGuides runs the console blocks of the guides and of the reference, and expects each line of output that they
// show. With -update it takes the guides' pictures too.
func TestNodeGuides(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"bash", "curl", "jq"} {
		programs.Need(t, program)
	}

	for _, name := range manual.Names() {
		if len(guideCommands(t, name)) == 0 {
			continue
		}
		t.Run(name, func(t *testing.T) {
			if !*updateManual { // the pictures share the name of their virtual host
				t.Parallel()
			}
			r := &guideReader{publishing: startShop(t), t: t}
			defer r.stopExplorer()

			for _, c := range guideCommands(t, name) {
				if c.prints != "headerglass: "+guideSite+"/" {
					r.runInShell(c)
					continue
				}
				r.stopExplorer()
				r.startExplorer(c.line)
				if *updateManual && strings.HasPrefix(name, guidePrefix) {
					takeGuidePicture(t, name, r.site)
				}
			}

			r.stopExplorer()
			r.untilWaiting(t, "orders.dlq", shopTimeouts+shopBadCasts)
		})
	}
	if *updateManual {
		t.Run("result", takeResultPicture)
	}
}

func guideCommands(t *testing.T, name string) (all []documented) {
	page := strings.ReplaceAll(read(t, filepath.Join(manualDir, name+".md")), "\\\n", "")
	for _, block := range regexp.MustCompile("(?s)```console(\n.*?)\n```").FindAllStringSubmatch(page, -1) {
		for _, step := range strings.Split(block[1], "\n$ ")[1:] {
			line, prints, _ := strings.Cut(step, "\n")
			if line != "echo $?" {
				all = append(all, documented{line: line, prints: prints})
				continue
			}

			code, err := strconv.Atoi(prints)
			noError(t, err)
			all[len(all)-1].exitCode = code
		}
	}
	return all
}

func (r *guideReader) journalVariable() string {
	return "HEADERGLASS_JOURNAL=" + filepath.Join(r.dir, "journal")
}

// startExplorer returns when the explorer has its messages.
func (r *guideReader) startExplorer(line string) {
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(r.t, err)
	replacements := []string{guideBroker, r.url}
	for name, content := range map[string]string{"broker-url": r.url, "users": "alice:" + string(hash), "audit.jsonl": ""} {
		path := filepath.Join(r.dir, name)
		noError(r.t, os.WriteFile(path, []byte(content), 0o600))
		replacements = append(replacements, name, path)
	}

	args := strings.Fields(line)[1:]
	for i, arg := range args {
		args[i] = strings.NewReplacer(replacements...).Replace(arg)
	}
	r.site, r.end = startPickingWith(r.t, environment{r.journalVariable()}, args...)

	switch append(args, "")[1] {
	case "orders.dlq":
		awaitRead(r.t, r.site, shopTimeouts+shopBadCasts)
	case "orders":
		awaitCopy(r.t, r.site)
		r.placeOrders(shopArrivals)
	case "--traffic":
		r.showCheckout()
	}
}

func (r *guideReader) placeOrders(n int) {
	for i := range n {
		noError(r.t, r.ch.Publish("events", "order.placed", false, false, shopOrder(i, time.Now())))
	}
	awaitStored(r.t, r.site, uint64(n)) // #nosec G115 -- a few
}

// showCheckout switches tracing on, and publishes a few orders and the conversation of one more.
func (r *guideReader) showCheckout() {
	const orders = 4

	noError(r.t, r.ch.ExchangeDeclare("notify", "headers", true, false, false, false, nil))
	for _, queue := range []string{"pricing.rpc", "tax.rpc", "stock.rpc", "checkout.replies", "pricing.replies"} {
		r.fill(r.t, queue, false, nil, 0)
	}
	sharedNode.Node(r.t).TraceOn(r.t, r.url[strings.LastIndex(r.url, "/")+1:])
	eventual(r.t, "the firehose is copied", func() bool {
		list := getJSON[struct{ Sources []struct{ State, Notes any } }](r.t, r.site+"/api/sources")
		return fmt.Sprint(list.Sources) == "[{consuming [Dead-lettering through the default exchange is unseen.]}]"
	})
	r.placeOrders(orders)

	const trace = "00-f8a1cff959593ed4c5c830793c03384b-51c0e7aa90b4d2f1-01"
	call := func(app, id, replyTo, body string) amqp.Publishing {
		m := amqp.Publishing{AppId: app, CorrelationId: id, ReplyTo: replyTo, ContentType: "application/json", Body: []byte(body)}
		if replyTo != "" {
			m.Headers = amqp.Table{"traceparent": trace}
		}
		return m
	}
	order := func(retries int32) amqp.Publishing {
		m := shopOrder(orders, time.Now().Truncate(time.Hour))
		m.MessageId = "ORD-1004"
		m.Headers["traceparent"] = trace
		m.Headers["retries"] = retries
		return m
	}
	fax := call("checkout", "", "", `{"to":"+1 555 0100"}`)
	fax.Headers = amqp.Table{"traceparent": trace, "medium": "fax"}

	conversation := []struct {
		exchange, key string
		message       amqp.Publishing
	}{
		{"", "pricing.rpc", call("checkout", "9d76b3c1-2e2a", "checkout.replies", `{"cart":"C-1004"}`)},
		{"", "tax.rpc", call("pricing", "51c0e7aa-90b4", "pricing.replies", `{"net":100}`)},
		{"", "pricing.replies", call("tax", "51c0e7aa-90b4", "", `{"vat":19}`)},
		{"", "checkout.replies", call("pricing", "9d76b3c1-2e2a", "", `{"total":119}`)},
		{"", "stock.rpc", call("checkout", "c2f4a81d-77e3", "checkout.replies", `{"sku":"A-1"}`)},
		{"notify", "", fax},
		{"events", "order.placed", order(0)},
		{"", "orders", order(1)},
	}
	for _, step := range conversation {
		time.Sleep(30 * time.Millisecond) // the picture shows the times between them
		noError(r.t, r.ch.Publish(step.exchange, step.key, false, false, step.message))
	}
	awaitStored(r.t, r.site, orders+uint64(len(conversation)))
}

func (r *guideReader) stopExplorer() {
	if r.end != nil {
		r.end()
		r.end = nil
		r.untilWaiting(r.t, "orders.dlq", shopTimeouts+shopBadCasts)
	}
}

func (r *guideReader) runInShell(c documented) {
	if strings.Contains(c.line, guideBroker) || strings.Contains(c.line, "audit.jsonl") { // an entry can follow its response
		r.stopExplorer()
	}

	const prelude = `set -o pipefail; headerglass() { TEST_CHILD=1 "$0" '-test.run=^TestChild$' -- "$@"; }; `
	self, err := os.Executable()
	noError(r.t, err)
	line := strings.NewReplacer(guideBroker, r.url, guideSite, r.site).Replace(c.line)
	shell := exec.CommandContext(r.t.Context(), programs.Need(r.t, "bash"), "-c", prelude+line, self) // #nosec G204 G702 -- the manual's
	shell.Dir = r.dir
	shell.Env = append(os.Environ(), r.journalVariable(), "no_proxy=*", "TZ=UTC")
	out, err := shell.CombinedOutput()
	if shell.ProcessState.ExitCode() != c.exitCode {
		r.t.Fatalf("%s: got %v, want exit code %d\n%s", c.line, err, c.exitCode, out)
	}

	shown := strings.ReplaceAll(c.prints, `vhost "shop"`, `vhost "…"`) // each test has its own
	for want := range strings.Lines(shown) {
		if !shownLine(want).Match(out) {
			r.t.Errorf("%s\ngot:\n%s\nwant the line: %s", c.line, out, want)
		}
	}
}

// shownLine matches a line of a guide's output, with any text for "…".
func shownLine(line string) *regexp.Regexp {
	pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
	// The offsets that decode prints vary, because the client library writes headers in any order.
	pattern = regexp.MustCompile(`^\d+( \w )`).ReplaceAllString(pattern, `\d+$1`)
	pattern = strings.NewReplacer("…", ".*", " ", " +").Replace(pattern)
	return regexp.MustCompile(`(?m)^ *` + pattern + ` *$`)
}

func TestManual_IsShortAndHasFourParts(t *testing.T) {
	t.Parallel()
	words := func(names []string) (n int) {
		for _, name := range names {
			page, _ := manual.Markdown(name)
			n += len(strings.Fields(string(page)))
		}
		return n
	}
	if n := words(append(guideNames(), manual.Index, "getting-started")); n > 6_000 {
		t.Errorf("Start and Guides have %d words, want at most 6,000", n)
	}

	for _, part := range []string{"start", "guides", "reference", "internals"} {
		if !strings.Contains(read(t, repository+"/README.md"), "(static/manual/index.md#"+part+")") {
			t.Errorf("the README does not link to the part %s", part)
		}
	}
	for _, name := range guideNames() {
		page, _ := manual.Markdown(name)
		_, html, err := manual.HTML(page, func(name string) string { return name })
		if err != nil || !strings.Contains(html, `<img src="data:image/png;base64,`) || len(guideCommands(t, name)) < 2 {
			t.Errorf("%s lacks its picture or its commands (%v)", name, err)
		}
	}
}

const (
	shopTimeouts = 60
	shopBadCasts = 120
	shopArrivals = 40
	shopEmails   = 900
)

// startShop builds the broker of the guides: orders has a consumer, emails lacks one, billing has a binding that matches
// nothing, and orders.dlq has a steady cause and a new one. The consumer rejects the orders with these correlation ids.
func startShop(t *testing.T, rejected ...string) *publishing {
	node := sharedNode.Node(t)
	vhost := node.VHost
	if *updateManual {
		vhost = func(tb testing.TB) string { return node.NamedVHost(tb, "shop") }
	}
	p := startPublishingIn(t, node, vhost(t))
	_, err := p.ch.QueueDelete("q", false, false, false)
	noError(t, err)

	p.fill(t, "orders.dlq", false, nil, 0)
	p.fill(t, "orders", false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}, 0)
	p.fill(t, "billing", false, nil, 0)
	p.fill(t, "emails", false, nil, 0)
	for range shopEmails {
		noError(t, p.ch.Publish("", "emails", false, false, amqp.Publishing{Timestamp: time.Now().Add(-3 * time.Hour)}))
	}
	noError(t, p.ch.ExchangeDeclare("events", "headers", true, false, false, false, nil))
	noError(t, p.ch.QueueBind("orders", "", "events", false, amqp.Table{"x-match": "all", "event": "order.placed"}))
	noError(t, p.ch.QueueBind("billing", "", "events", false, amqp.Table{"x-match": "all", "event": "order.placed", "event-version": "2"}))

	deliveries, err := p.ch.Consume("orders", "application", false, false, false, false, nil)
	noError(t, err)
	go func() {
		for d := range deliveries {
			if slices.Contains(rejected, d.CorrelationId) {
				_ = d.Reject(false) // these fail only when the test ends
			} else {
				_ = d.Ack(false)
			}
		}
	}()

	release := time.Date(2026, time.March, 2, 14, 0, 0, 0, time.UTC)
	for i := range shopTimeouts {
		m := shopOrder(i, release.Add(time.Duration(i-50)*6*time.Minute))
		m.Headers["tenant"] = "hooli"
		p.deadLetter(t, m, "java.net.SocketTimeoutException", "Read timed out", "shop.StockClient.reserve(StockClient.java:88)")
	}
	for i := range shopBadCasts {
		m := shopOrder(shopTimeouts+i, release.Add(time.Duration(i)*30*time.Second))
		m.AppId = "checkout"
		m.Headers["retries"] = fmt.Sprint(m.Headers["retries"])
		p.deadLetter(t, m, "java.lang.ClassCastException", "String cannot be cast to Integer", "shop.OrderListener.onOrder(OrderListener.java:42)")
	}
	p.untilWaiting(t, "orders.dlq", shopTimeouts+shopBadCasts)
	return p
}

func shopOrder(i int, sent time.Time) amqp.Publishing {
	return amqp.Publishing{
		AppId: []string{"checkout", "marketplace"}[i%2], CorrelationId: fmt.Sprint("c-", i), ContentType: "application/json", Timestamp: sent,
		Headers: amqp.Table{
			"event": "order.placed", "event-version": int32(2), "express": i%5 == 0,
			"retries":  []int32{0, 0, 1, 0, 2, 0, 3}[i%7],
			"tenant":   []string{"acme", "globex", "initech"}[i%3],
			"total":    amqp.Decimal{Scale: 2, Value: []int32{1999, 4250, 750, 12900}[i%4]},
			"shipping": amqp.Table{"country": "DE", "weight": 1.25},
		},
		Body: fmt.Appendf(nil, `{"order":"ORD-%d","items":%d}`, 1000+i, 1+i%4),
	}
}

func (p *publishing) deadLetter(t *testing.T, m amqp.Publishing, exception, text, frame string) {
	m.Headers["x-exception-message"] = text
	m.Headers["x-exception-stacktrace"] = fmt.Sprintf("%s: %s\n\tat %s\n", exception, text, frame)
	m.Headers["x-death"] = []any{amqp.Table{
		"reason": "rejected", "queue": "orders", "count": int64(1), "exchange": "events", "routing-keys": []any{"order.placed"}, "time": m.Timestamp,
	}}
	noError(t, p.ch.Publish("", "orders.dlq", false, false, m))
}

// takeGuidePicture follows a guide's steps on the page, and saves what they lead to.
func takeGuidePicture(t *testing.T, name, site string) {
	if name == guidePrefix+"browse" { // the README shows it too
		site = demoOfFive(t)
	}
	user := &newcomer{t: t, ctx: browsertest.Start(t), site: site, unwatch: func() {}}
	noError(t, browsertest.Viewport(user.ctx, 1280, 720, "light"))
	do(t, user.ctx, "log in", navigate(strings.Replace(site, "//", "//alice:secret@", 1)))
	user.open("/")
	defer user.leave()

	switch strings.TrimPrefix(name, guidePrefix) {
	case "browse":
		until(t, user.ctx, "a screenful", `document.querySelectorAll("#rows tr[data-seq]").length > 120`)
		takeSidebarPicture(t)
		do(t, user.ctx, "open a message", browsertest.Click("#rows tr:nth-child(5) a"))
		user.reads("#inspector", "event-version")
	case "find":
		user.reads("#cause-list", "was int32")
		user.find("ORD-1042")
		do(t, user.ctx, "open the match", browsertest.Click("#rows a"))
		user.reads("#inspector", "Copy headers") // the sidebar has a Body too
		user.hit("Body")
		user.reads("#inspector", "ORD-1042")
	case "traffic":
		user.takeTrafficPictures()
	case "failures":
		user.reads("#other-queues", "3 h ago")
		user.pointAt(2, 2)
		noError(t, browsertest.Viewport(user.ctx, 1280, 400, "light"))
		user.saveGuidePicture(guidePrefix + "queues")
		noError(t, browsertest.Viewport(user.ctx, 1280, 720, "light"))
		user.click("orders.dlq")
		user.reads("#cause-list", "was int32")
		user.click("ClassCastException")
		user.reads("#cause .lead", "retries")
	case "redrive":
		user.reads("#cause-list", "was int32")
		user.click("ClassCastException")
		user.click("Redrive them as int32…")
		user.reads("main", "Try 5")
	case "team":
		user.reads("#dead-letters", "180")
	}

	user.pointAt(2, 2)
	user.saveGuidePicture(name)
}

// takeTrafficPictures ends on the list. It sends no copy.
func (p *newcomer) takeTrafficPictures() {
	const replyPatience = 5 * time.Second
	save := func(name string, height int64) {
		noError(p.t, browsertest.Viewport(p.ctx, 1280, height, "light"))
		p.pointAt(2, 2)
		p.saveGuidePicture(guidePrefix + name)
	}

	do(p.t, p.ctx, "open an order", browsertest.Click(`#rows [data-seq="2"] a`))
	p.hit("Route")
	p.reads("#inspector", "billing")
	save("route", 720)

	do(p.t, p.ctx, "open its menu", browsertest.Click("#message-menu summary"))
	p.click("Send a copy…")
	p.reads("#receivers", "orders")
	p.runScript(`((type) => { type.value = "longstr"; type.dispatchEvent(new Event("input", { bubbles: true })); })(
		document.querySelector('[data-name="event-version"] select'))`)
	p.reads("#receivers", "billing, orders")
	save("send", 640)

	time.Sleep(replyPatience)
	p.open("/follow?m=5")
	p.reads("#rows", "no reply with this id")
	save("follow", 420)

	p.open("/")
	p.reads("#rows", "no queue")
	noError(p.t, browsertest.Viewport(p.ctx, 1280, 480, "light"))
}

// takeResultPicture needs a broker of its own, since the guide's commands redrive the same messages.
func takeResultPicture(t *testing.T) {
	r := &guideReader{publishing: startShop(t, "c-100", "c-125", "c-140"), t: t}
	r.startExplorer("headerglass " + guideBroker + " orders.dlq --allow-actions")
	defer r.end()
	user := visit(t, r.site)
	defer user.leave()

	user.reads("#cause-list", "was int32")
	user.click("ClassCastException")
	user.click("Redrive them as int32…")
	user.reads("main", "Try 5")
	user.hit("Try 5 of 120 messages")
	user.reads("#trial", "none came back")
	user.hit("Send the other 115")
	user.hasFigure("#came-back", "3")

	noError(t, browsertest.Viewport(user.ctx, 1280, 400, "light"))
	user.pointAt(2, 2)
	user.saveGuidePicture(guidePrefix + "result")
}

// takeSidebarPicture shows ordinary data, since the demo has few values.
func takeSidebarPicture(t *testing.T) {
	user := visit(t, ordinaryOrders().serve(t, 0))
	defer user.leave()
	user.resize(1280)

	open := url.Values{"facet": {`"__TypeId__"`, "amount", "context", `"context".channel`, "tenant"}, "q": {"amount >= 100"}}
	user.open("/?" + open.Encode())
	user.awaitTrue("the sidebar is ready", isSettled)
	user.clickToLoad(valueLine("ios") + `.querySelector(".check")`)
	user.clickToLoad(`document.querySelectorAll("#facet .check")[0]`)
	user.clickToLoad(`document.querySelectorAll("#facet .check")[2]`)

	user.pointAt(2, 2)
	user.runScript(`document.querySelector("#keys").scrollTop = 0`)
	user.saveGuidePicture(guidePrefix + "facets")
}

// saveGuidePicture shows the broker under the host name of the guides' commands. The test's node has a random port.
func (p *newcomer) saveGuidePicture(name string) {
	const rename = `((address) => {
		const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
		for (let text; (text = texts.nextNode()); ) {
			text.data = text.data.replaceAll(address, "broker:5672").replace(/headerglass-\d+@[\w.-]+/g, "rabbit@broker");
		}
	})(%q)`
	p.runScript(fmt.Sprintf(rename, sharedNode.Node(p.t).Addr()))

	picture, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
	noError(p.t, err)
	noError(p.t, os.WriteFile(filepath.Join(manualDir, name+".png"), picture, 0o600))
}
