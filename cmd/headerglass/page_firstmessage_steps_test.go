package main

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/browsertest"
)

// firstMessageRun is a case of TestNodeFirstMessage while it runs.
type firstMessageRun struct {
	*firstMessageCase
	t                  *testing.T
	python, vhost, url string
	publisher, worker  *reporter
	user               *newcomer
	published          int
	sent               []string // the names of those that the worker has yet to report; they are also in the bodies
}

// sentMessage is what a publisher reports.
type sentMessage struct {
	name   string
	at     time.Time
	fields [][]byte // its headers, as the client library encodes them
}

func startFirstMessageRun(t *testing.T, c *firstMessageCase, python string) *firstMessageRun {
	r := &firstMessageRun{firstMessageCase: c, t: t, python: python, vhost: c.String()}
	c.node.AddVHost(t, r.vhost)
	r.url = c.node.URL(r.vhost)

	switch {
	case c.state != workerStopped:
		r.worker = r.start("work")
	case c.workerDeclares:
		r.start("work").stop(t)
	}
	r.publisher = r.start("publish")
	return r
}

func (r *firstMessageRun) start(role string) *reporter {
	return startReporting(r.t, nil, r.python, filepath.Join("testdata", "tutorials", r.script), r.url, r.name, role)
}

// publish sends a message with a header of this name, and returns when the broker has confirmed it.
func (r *firstMessageRun) publish(header string) sentMessage {
	r.t.Helper()
	r.published++
	m := sentMessage{name: fmt.Sprintf("photo-%02d", r.published)}
	r.sent = append(r.sent, m.name)
	_, err := fmt.Fprintln(r.publisher.input, m.name, header)
	noError(r.t, err)

	at, fields, _ := strings.Cut(r.publisher.next(r.t, "that it has sent "+m.name), " ")
	milliseconds, err := strconv.ParseInt(at, 10, 64)
	noError(r.t, err)
	m.at = time.UnixMilli(milliseconds)
	for text := range strings.FieldsSeq(fields) {
		field, err := hex.DecodeString(text)
		noError(r.t, err)
		m.fields = append(m.fields, field)
	}
	return m
}

// publishFirst lets a worker that leaves handle its message, and then sends one that waits.
func (r *firstMessageRun) publishFirst() {
	r.t.Helper()
	first := r.publish("usual")
	if r.state != workerLeaves {
		return
	}

	r.worker.expect(r.t, first.name+" False 0", 1)
	if r.hasPlugin && !r.pageFirst { // nothing else tells a later page of the worker
		eventual(r.t, "the statistics have the ack", func() bool { return r.node.Counters(r.t, r.vhost, r.name).Acked > 0 })
	}
	r.worker.stop(r.t)
	r.sent = nil
	r.publish("usual")
}

func (r *firstMessageRun) awaitSituation(kind string) {
	r.t.Helper()
	r.user.awaitTrue("the situation is "+kind, fmt.Sprintf(`document.querySelector("#empty #situation")?.dataset.kind === %q`, kind))
	r.pictures()
}

// takeStep clicks the first button of the situation, which must be that of the case.
func (r *firstMessageRun) takeStep() {
	r.t.Helper()
	button := fmt.Sprintf(`[document.querySelector("#empty #situation .step button.go")].find((b) => b?.innerText.trim() === %q)`, r.step())
	r.user.awaitTrue("the first step is "+r.step(), "!!"+button)
	r.pictures()

	const keys = "#situation input[name=keys]"
	if keysAreKnown := r.hasPlugin && r.state == workerRuns; r.step() == stepCopyKeys && !keysAreKnown {
		do(r.t, r.user.ctx, "type a key", browsertest.Click(keys), browsertest.SendKeys(keys, "error"))
	}

	click := func() { do(r.t, r.user.ctx, "click "+r.step(), browsertest.ClickElement(button)) }
	clickAndWait := func() {
		// Only the page that answers the click says that it is done. The live feed can take the button away earlier.
		r.user.runScript("window.isBeforeClick = true")
		click()
		r.user.awaitTrue("the step is taken", `!window.isBeforeClick && document.querySelector("#situation")?.dataset.kind !== "progress"`)
	}
	switch r.step() {
	case stepCommand:
		click()
		r.runCommand(eval[string](r.t, r.user.ctx, button+`.closest(".step").querySelector("code").innerText`))
	case stepTrace:
		r.node.SwitchTracing(clickAndWait)
	default:
		clickAndWait()
	}
	r.pictures()
}

// runCommand takes a line for rabbitmqctl that needs no quotes.
func (r *firstMessageRun) runCommand(line string) {
	r.t.Helper()
	arguments, ok := strings.CutPrefix(line, "rabbitmqctl ")
	if !ok {
		r.t.Fatalf("the page offers %q, want a command of rabbitmqctl", line)
	}
	r.node.SwitchTracing(func() { r.node.Ctl(r.t, strings.Fields(arguments)...) })
}

// awaitRow returns when the row was first seen.
func (r *firstMessageRun) awaitRow(name string) time.Time {
	r.t.Helper()
	shown := fmt.Sprintf(`document.querySelector("#rows")?.textContent.includes(%q) && Date.now()`, name)
	return time.UnixMilli(awaited[int64](r.t, r.user.ctx, "the row of "+name, shown))
}

func (r *firstMessageRun) timeLaterMessages() {
	r.t.Helper()
	const (
		messages = 5
		// A row appears just after a count of the queue, so the pauses spread the publishes over the time between two.
		pause = 100 * time.Millisecond
	)

	var took []time.Duration
	for i := range messages {
		time.Sleep(time.Duration(i) * pause)
		m := r.publish("usual")
		took = append(took, r.awaitRow(m.name).Sub(m.at))
	}

	slices.Sort(took)
	r.t.Attr("median-ms", fmt.Sprint(took[messages/2].Milliseconds()))
}

// findAndDownload filters by a header that only m has.
func (r *firstMessageRun) findAndDownload(header string, m sentMessage) {
	r.t.Helper()
	r.user.find(header)
	r.user.awaitTrue("the list is filtered", fmt.Sprintf(`location.search.includes(%q)`, header))
	r.user.awaitRows(1)
	r.awaitRow(m.name)

	dir := r.t.TempDir()
	downloads, err := browsertest.Downloads(r.user.ctx, dir)
	noError(r.t, err)
	do(r.t, r.user.ctx, "open the message, and download its headers", browsertest.Click("#rows tr[data-seq] a"), browsertest.Click("#download"))

	select {
	case file := <-downloads:
		table, err := os.ReadFile(filepath.Clean(filepath.Join(dir, file.GUID)))
		noError(r.t, err)
		expectFields(r.t, file.Name, table, m.fields)
	case <-time.After(hangTimeout):
		r.t.Fatal("nothing was downloaded")
	}
}

// expectFields allows any order and further fields, because RabbitMQ sorts a table, and a quorum queue adds its counts.
func expectFields(t *testing.T, file string, table []byte, fields [][]byte) {
	t.Helper()
	const lengthBytes = 4
	isWhole := len(table) >= lengthBytes && int(binary.BigEndian.Uint32(table)) == len(table)-lengthBytes
	if !strings.HasSuffix(file, "headers.bin") || !isWhole || len(fields) == 0 {
		t.Fatalf("got %s with %q, want headers.bin with a table of %q", file, table, fields)
	}

	for _, field := range fields {
		if !bytes.Contains(table, field) {
			t.Errorf("headers.bin is %q, and lacks %q", table, field)
		}
	}
}

// expectWorkerGetsAll starts a stopped worker beside the open page. Only that one may get marked messages, since
// they were read from its queue. An exchange keeps none for a stopped subscriber.
func (r *firstMessageRun) expectWorkerGetsAll() {
	r.t.Helper()
	if r.state != workerRuns {
		r.worker = r.start("work")
		if r.copyStep != "" {
			r.sent = nil
		}
		r.publish("usual")
	}

	var got []string
	for range r.sent {
		var name string
		var isMarked bool
		var deliveries int
		_, err := fmt.Sscan(r.worker.next(r.t, fmt.Sprint("all of ", r.sent, " after ", got)), &name, &isMarked, &deliveries)
		noError(r.t, err)
		got = append(got, name)

		wasRead := r.state != workerRuns && r.copyStep == ""
		if (isMarked && !wasRead) || deliveries > 1 {
			r.t.Errorf("the worker gets %s as redelivered, with a delivery count of %d", name, deliveries)
		}
	}

	slices.Sort(got)
	if !slices.Equal(got, r.sent) {
		r.t.Errorf("the worker gets %q, want %q", got, r.sent)
	}
}

// expectNothingLeft comes after the explorer has ended, which would requeue what it still held.
func (r *firstMessageRun) expectNothingLeft() {
	r.t.Helper()
	r.worker.stop(r.t)
	r.publisher.stop(r.t)
	if r.copyStep != "" { // the subscriber's queue has gone with it
		return
	}

	conn, err := amqp.Dial(r.url)
	noError(r.t, err)
	defer func() { _ = conn.Close() }()
	ch, err := conn.Channel()
	noError(r.t, err)

	queue, err := ch.QueueDeclarePassive(r.name, true, false, false, false, nil)
	noError(r.t, err)
	if queue.Messages != 0 {
		r.t.Errorf("%d messages are left in %s, want 0", queue.Messages, r.name)
	}
}

// describeFailure logs what the user sees, unless they have left.
func (r *firstMessageRun) describeFailure() {
	if r.t.Failed() && r.user.unwatch != nil {
		r.t.Logf("the page says:\n%s", eval[string](r.t, r.user.ctx, "document.body.innerText"))
		r.t.Logf("the sources: %s", get(r.t, r.user.site+"/api/sources", http.StatusOK))
	}
}

// pictures saves the current situation in both themes, if -pictures asks for that.
func (r *firstMessageRun) pictures() {
	r.t.Helper()
	if *pictures == "" {
		return
	}

	const state = `[document.querySelector("#situation")?.dataset.kind ?? "none", document.querySelector("#rows tr[data-seq]") ? "rows" : "empty"]`
	_, name, _ := strings.Cut(r.t.Name(), "/")
	parts := slices.Concat(strings.Split(name, "/"), eval[[]string](r.t, r.user.ctx, state))
	for _, scheme := range []string{"dark", "light"} {
		noError(r.t, browsertest.Viewport(r.user.ctx, 1440, 900, scheme))
		r.user.picture(strings.Join(parts, "-") + "-" + scheme)
	}
}
