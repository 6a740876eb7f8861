package main

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/input"
	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// sendForm is the page Send a copy for a client without scripts.
type sendForm struct {
	t    *testing.T
	url  string
	page string
}

func openSendForm(t *testing.T, address string) *sendForm {
	t.Helper()
	return &sendForm{t, address, string(get(t, address, http.StatusOK))}
}

// post sends the hidden fields of the page with further names and values, and returns the page that follows.
func (f *sendForm) post(fields ...string) *sendForm {
	f.t.Helper()
	form := url.Values{"do": {"send"}}
	for _, hidden := range regexp.MustCompile(`name="(token|once|seen)" value="([^"]*)"`).FindAllStringSubmatch(f.page, -1) {
		form.Set(hidden[1], hidden[2])
	}
	for i := 0; i+1 < len(fields); i += 2 {
		form.Set(fields[i], fields[i+1])
	}

	resp, err := http.PostForm(f.url, form) // #nosec G107 -- the test's own explorer
	noError(f.t, err)
	body, err := io.ReadAll(resp.Body)
	noError(f.t, err)
	noError(f.t, resp.Body.Close())
	return &sendForm{f.t, f.url, string(body)}
}

func (f *sendForm) says(texts ...string) *sendForm {
	f.t.Helper()
	_, content, _ := strings.Cut(f.page, "<main")
	content, _, _ = strings.Cut(content, "<h2>Headers")
	wantSaid(f.t, html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(content, "")), texts...)
	return f
}

func (p *newcomer) retype(selector, text string) {
	p.t.Helper()
	do(p.t, p.ctx, "click "+selector, browsertest.Click(selector))
	p.press("a", "selectAll")
	do(p.t, p.ctx, "type "+text, browsertest.SendKeys(selector, text))
}

func TestNodeSendACopyOnThePage(t *testing.T) {
	testtier.Journey(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(0, nil)
	for _, queue := range []string{"acme", "globex"} {
		a.queue(queue, nil)
		a.exchange("tenants", "headers")
		noError(t, a.ch.QueueBind(queue, "", "tenants", false, amqp.Table{"tenant": queue}))
	}

	const body = "\n{\r\n\"total\": 12,\n\"coupon\": \"WINTER\"\r\n}"
	headers := amqp.Table{
		"tenant": "globex", "schema-version": int8(1), "shipping": amqp.Table{"country": "FR"}, "signature": []byte{0, 0xff},
		"note": "one\r\ntwo\n", "CC": []any{"order.other"},
	}
	noError(t, a.ch.Publish("shop", "order.placed", false, false, amqp.Publishing{MessageId: "m-1", Headers: headers, Body: []byte(body)}))
	a.take("audit", 1, false)
	a.take("orders", 1, true)
	a.untilWaiting(t, "dlq", 1)

	logged := make(chan amqp.Delivery, 10)
	stopWorker := a.work("orders", 1, func(_ *amqp.Channel, d amqp.Delivery) {
		_ = d.Ack(false)
		logged <- d
	})
	delete(headers, "CC")
	headers["tenant"] = "acme"
	wantCopy := func(d amqp.Delivery, body string) {
		t.Helper()
		if !reflect.DeepEqual(d.Headers, headers) || string(d.Body) != body || d.RoutingKey != "order.placed" || d.MessageId != "m-1" {
			t.Errorf("the consumer got %v, %q and the key %q; want %v and %q", d.Headers, d.Body, d.RoutingKey, headers, body)
		}
	}

	site, end := startPicking(t, a.url, "dlq", "--management", a.management, "--allow-send")
	end = sync.OnceFunc(end)
	defer end()
	awaitRead(t, site, 1)
	get(t, site+"/api/actions", http.StatusForbidden)

	user := visit(t, site)
	user.open("/m/1")
	do(t, user.ctx, "open the menu", browsertest.Click("#message-menu summary"))
	user.hit("Send a copy…")
	user.reads(".page-head", "virtual host "+a.vhost)
	user.reads("#reach", "It keeps its routing key, order.placed, and reaches no other queue.")
	user.retype(`[data-name="tenant"] .value`, "acme")
	user.hit("Send to orders")
	user.reads("#result", "to orders, with tenant = acme. The broker confirmed it.")
	wantCopy(<-logged, body)

	secondHalf := func(event *input.DispatchMouseEventParams) { event.ClickCount = 2 }
	do(t, user.ctx, "finish a double click", browsertest.Click("#send", secondHalf))
	user.open(user.currentPath())
	user.reads("#result", "with tenant = acme")
	user.audit("send-a-copy")

	do(t, user.ctx, "add a word", browsertest.Click("#body"), browsertest.SendKeys("#body", "!"))
	user.hit("Send again to orders")
	user.reads("#result", "with a changed body")
	wantCopy(<-logged, body+"!")
	stopWorker()

	do(t, user.ctx, "choose an exchange", browsertest.SendKeys("[name=kind]", "E"))
	user.reads("#reach", "It reaches 2 queues: audit, orders.")
	user.retype("[name=exchange]", "tenants")
	user.reads("#reach", "It reaches 1 queue: acme.")
	user.retype(`[data-name="tenant"] .value`, "globex")
	user.reads("#reach", "It reaches 1 queue: globex.")
	do(t, user.ctx, "keep the failure", browsertest.Click("[name=failure][type=checkbox]"))
	user.reads("#headers", "x-death[0].queue")
	user.hit("Send again to exchange tenants")
	user.reads("#result", "to globex, through exchange tenants")
	if d := a.take("globex", 1, false)[0]; d.Headers["x-death"] == nil || string(d.Body) != body+"!" {
		t.Errorf("got %v and %q, want x-death and the edited body", d.Headers, d.Body)
	}

	user.retype(`[data-name="tenant"] .value`, "nobody")
	user.reads("#reach", "It reaches no queue.")
	user.hit("Send again to exchange tenants")
	user.reads("#result", "No queue has it: the broker returned it")

	user.leave()
	end()
	a.expectOnly(map[string]int{"dlq": 1})
	if len(logged) > 0 {
		t.Errorf("the consumer got %d more copies", len(logged))
	}
}

func TestNodeSendACopyAppliesTheChecksOfPublish(t *testing.T) {
	testtier.Journey(t)
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 1)
	a.untilWaiting(t, "q", 1)
	a.queue("other", nil)
	a.filled("full", amqp.Table{"x-max-length": int32(1)}, 1)
	a.exchange("all", "fanout", "other", "", "full", "")

	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(t, err)
	users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\nbob:"+string(hash)+"\n")
	serve := []string{"--amqp", a.url, "--queue", "q", "--management", a.management, "--allow-send", "--auth-file", users}
	if code, _, errs := runCLI(t, "", serve...); code != exitUsage || !strings.Contains(errs, "--allow-send needs a login and --operator") {
		t.Errorf("without an operator: exit code %d: %s", code, errs)
	}

	audit := filepath.Join(t.TempDir(), "audit.jsonl")
	site, end := startPicking(t, append(serve, "--operator", "ann", "--audit-log", audit)...)
	end = sync.OnceFunc(end)
	defer end()
	as := func(user string) string { return strings.Replace(site, "//", "//"+user+":secret@", 1) }
	awaitRead(t, as("bob"), 1)
	get(t, as("bob")+"/m/1/send", http.StatusForbidden)
	wantSaid(t, string(get(t, as("bob")+"/m/1", http.StatusOK)), "--to q --accept duplicates headerglass-1-message.zip")

	form := openSendForm(t, as("ann")+"/m/1/send").says("Send to q")
	form.post("queue", "other", "token", "of an earlier run").says("this click has sent nothing", "Send to other")
	form.post("queue", "missing").says(`refused`, `queue "missing" does not exist`)
	form.post("queue", "full").says(`refused`, "would exceed its length limit")
	form.post("queue", copyPrefix+"x").says(`refused`, "a temporary queue of headerglass")
	form.post("queue", "other", "value.user_id", "somebody").says(`refused`, "the user_id of another user")
	a.expect("other", "")

	var clicks sync.WaitGroup
	for range 3 {
		clicks.Go(func() { form.post("queue", "other").says("The broker confirmed it.") })
	}
	clicks.Wait()
	form.post("queue", "other").says("Send again to other").post("queue", "other")
	a.expect("other", "0 0")

	toAll := []string{"kind", "exchange", "exchange", "all", "body", "copy"}
	form = form.post(toAll...).says("Nothing was sent", "It reaches 2 queues: full, other.")
	form = form.post(toAll...).says("it needs your consent", `Queue "full" would exceed its length limit`)
	consent := regexp.MustCompile(`name="accept" value="(\w+)"`).FindStringSubmatch(form.page)[1]
	form.post(append(toAll, "accept", consent)...).says("The broker confirmed it.")

	end()
	a.expect("other", "copy")
	a.expect("full", "copy")
	a.expectOnly(map[string]int{"q": 1})

	log, err := os.ReadFile(audit) // #nosec G304 -- the test's own
	noError(t, err)
	if n := strings.Count(string(log), `"outcome":"confirmed"`); n != 3 {
		t.Errorf("the audit log has %d confirmed copies, want 3:\n%s", n, log)
	}
	wantSaid(t, string(log), `"user":"ann"`, fmt.Sprintf(`"step":"end","verb":"send","exchange":"all","vhost":%q`, a.vhost))
}

func TestNodeSendACopyRefusesWhatIsNotStored(t *testing.T) {
	testtier.Journey(t)
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 1, func(m *amqp.Publishing) { m.Headers["card"] = "4111" })
	a.put("", "q", 1, 2, func(m *amqp.Publishing) { m.Body = make([]byte, 5000) })
	a.untilWaiting(t, "q", 2)

	site, end := startPicking(t, "--amqp", a.url, "--queue", "q", "--allow-send", "--redact", "card", "--body-limit", "1KiB")
	defer end()
	awaitRead(t, site, 2)
	wantSaid(t, string(get(t, site+"/m/1/send", http.StatusConflict)), "it is redacted")
	wantSaid(t, string(get(t, site+"/m/2/send", http.StatusConflict)), "its body is not stored whole")
}

func TestNodeSendACopyToABlockedBroker(t *testing.T) {
	testtier.Exhaustive(t)
	node, err := rabbittest.Start(rabbittest.Options{})
	noError(t, err)
	t.Cleanup(func() { node.Stop() })
	a := startActing(t, node)
	a.put("", "q", 0, 1)
	a.untilWaiting(t, "q", 1)

	site, end := startPicking(t, "--amqp", a.url, "--queue", "q", "--allow-send")
	defer end()
	awaitRead(t, site, 1)
	node.Eval(t, `vm_memory_monitor:set_vm_memory_high_watermark(0.0000001),
		(fun Wait() -> case rabbit_alarm:get_alarms() of [] -> timer:sleep(20), Wait(); _ -> ok end end)().`)
	defer node.Eval(t, "vm_memory_monitor:set_vm_memory_high_watermark(0.4).")

	form := openSendForm(t, site+"/m/1/send")
	form.post().says("the broker blocks publishing")
	toExchange := []string{"kind", "exchange", "key", "q"}
	form.post(toExchange...).post(toExchange...).says("may or may not arrive", "the broker blocks publishing")
}

func TestTheDemoSendsCopies(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "demo")
	defer end()

	for _, list := range []string{"/s/orders/", "/s/audit/?q=%24exchange%3Djobs"} {
		var link string
		eventually.Equal(t, hangTimeout, list+" has a message", func() bool {
			link = regexp.MustCompile(`/s/\w+/m/\d+`).FindString(string(get(t, site+list, http.StatusOK)))
			return link != ""
		}, true)
		openSendForm(t, site+link+"/send").post().says("The broker confirmed it.")
	}
}

func TestNodePublishEditsOneMessage(t *testing.T) {
	testtier.Journey(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(1, nil)
	file := filepath.Join(t.TempDir(), "dead.jsonl")
	a.ask(exitOK, "export", "--queue", "dlq", "--out", file)

	_, errs := a.ask(exitUsage, "publish", file, "--yes", "--to", "orders", "--set", "retries=many")
	wantSaid(t, errs, "nothing was published", "not a valid int8")

	out, errs := a.ask(exitOK, "publish", file, "--yes", "--to", "orders", "--fresh", "--set", "retries=0", "--unset", "raw", "--unset", "$message_id")
	if lines := strings.Split(strings.TrimSpace(out+errs), "\n"); len(lines) != 3 || !strings.Contains(lines[1], `"headerglass.to.orders"`) {
		t.Errorf("got %q, want the target, the exchange that stays, and the outcome", lines)
	}
	wantSaid(t, out, `1 message to queue "orders"`, `with routing key "order.placed"`, "1 message confirmed")
	want := amqp.Table{"i": int32(0), "small": int16(-2), "retries": int8(0)}
	if d := a.take("orders", 1, false)[0]; !reflect.DeepEqual(d.Headers, want) || d.MessageId != "" {
		t.Errorf("got %v with the id %q, want %v and none", d.Headers, d.MessageId, want)
	}

	out, _ = a.ask(exitOK, "publish", file, "--yes", "--exchange", "", "--routing-key", "audit", "--set", "new:int64=1", "--unset", "typo")
	wantSaid(t, out, "No message has the header typo")
	if d := a.take("audit", 1, false)[0]; d.Headers["new"] != int64(1) || d.Headers["x-death"] == nil {
		t.Errorf("got %v, want the new header beside x-death", d.Headers)
	}
	a.expectOnly(map[string]int{"dlq": 1})
}

func TestNodeACopyOfADeadLetterWithoutHeadersHasNone(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(0, nil)
	noError(t, a.ch.Publish("shop", "order.placed", false, false, amqp.Publishing{Body: []byte("0")}))
	a.take("audit", 1, false)
	a.take("orders", 1, true)
	a.untilWaiting(t, "dlq", 1)

	site, end := startPicking(t, a.url, "dlq", "--management", a.management, "--allow-send")
	defer end()
	awaitRead(t, site, 1)
	openSendForm(t, site+"/m/1/send").post().says("The broker confirmed it.")

	if got := a.take("orders", 1, false)[0].Headers; got != nil {
		t.Errorf("got the headers %#v, want no table", got)
	}
}
