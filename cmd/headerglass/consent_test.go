package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// waitingJobs is how many messages wait in the queue of a situation.
const waitingJobs = 10

// situation is a queue with waitingJobs ready messages.
type situation struct {
	name, queue string
	// prepare returns the function that counts afterwards how many of the messages were marked.
	prepare func(a *actingOn) (marked func() int)
	// inUse says that nobody reads the queue unasked, and firstMarked how many messages it costs to find that out.
	inUse       bool
	firstMarked func(withAPI bool) int
	flags       []string // that its type needs
}

// symfonyJob has the start of what Symfony's default serializer writes.
func symfonyJob(m *amqp.Publishing) {
	m.Headers = nil
	m.Body = fmt.Appendf(nil, `O:36:\"Symfony\\Component\\Messenger\\Envelope\":2:{s:44:\"\0Symfony\\Component\\Messenger\\Envelope\0stamps\";a:0:{}`+
		`s:45:\"\0Symfony\\Component\\Messenger\\Envelope\0message\";O:5:\"Order\":1:{s:2:\"id\";i:%s;}}`, m.MessageId)
}

func watermillJob(m *amqp.Publishing) { m.Headers = amqp.Table{"_watermill_message_uuid": m.MessageId} }

// markedIn empties a queue of n messages.
func (a *actingOn) markedIn(queue string, n int) int { return countMarked(a.take(queue, n, false)) }

func countMarked(deliveries []amqp.Delivery) (marked int) {
	for _, d := range deliveries {
		if d.Redelivered {
			marked++
		}
	}
	return marked
}

func waitingIn(queue string, args amqp.Table, change ...func(*amqp.Publishing)) func(*actingOn) func() int {
	return func(a *actingOn) func() int {
		a.filled(queue, args, waitingJobs, change...)
		return func() int { return a.markedIn(queue, waitingJobs) }
	}
}

// stuckSubscriber holds one more message, and returns once the statistics list it.
func (a *actingOn) stuckSubscriber(queue string) (stop func()) {
	a.filled(queue, nil, waitingJobs+1)
	stop = a.work(queue, 1, func(*amqp.Channel, amqp.Delivery) {})
	a.untilWaiting(a.t, queue, waitingJobs)
	eventual(a.t, "the statistics list the subscriber", func() bool {
		var listed struct {
			Consumers []any `json:"consumer_details"`
		}
		return a.node.API(http.MethodGet, "queues/"+a.vhost+"/"+queue, nil, &listed) == nil && len(listed.Consumers) > 0
	})
	return stop
}

func situations() []situation {
	none := func(bool) int { return 0 }
	one := func(bool) int { return 1 }
	quorum := amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(100)}
	counted := []string{"--accept", "redelivery-count", "--accept", "unknown-limit", "--accept", "low-limit"}

	return []situation{
		{name: "unused", queue: "work", prepare: waitingIn("work", nil)},
		{name: "quorum", queue: "work", prepare: waitingIn("work", quorum), flags: counted},
		{name: "Watermill's jobs in a classic queue", queue: "work", prepare: waitingIn("work", nil, watermillJob)},
		{name: "dead letters of Symfony", queue: "graveyard", prepare: func(a *actingOn) func() int {
			a.queue("graveyard", nil)
			a.filled("work", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "graveyard"}, waitingJobs, symfonyJob)
			a.take("work", waitingJobs, true)
			a.untilWaiting(a.t, "graveyard", waitingJobs)
			return func() int { return a.markedIn("graveyard", waitingJobs) }
		}},
		{name: "a subscriber", queue: "work", inUse: true, firstMarked: none, prepare: func(a *actingOn) func() int {
			stop := a.stuckSubscriber("work")
			return func() int {
				stop()
				return a.markedIn("work", waitingJobs+1) - 1 // the one that it has held
			}
		}},
		{name: "Symfony's jobs", queue: "work", inUse: true, firstMarked: one, prepare: waitingIn("work", nil, symfonyJob)},
		{
			name: "Watermill's jobs in a quorum queue", queue: "work", inUse: true, firstMarked: one,
			prepare: waitingIn("work", quorum, watermillJob), flags: counted,
		},
	}
}

// Every way of starting reads an unused queue without a question, and marks nothing in one that is in use, except a
// first message that shows it. TestWorkersEveryWayOfStarting adds the real Symfony worker.
func TestNodeCompatEveryWayOfStarting(t *testing.T) {
	t.Parallel()
	crossWaysOfStarting(t, sharedNode.Node(t), situations())
}

func crossWaysOfStarting(t *testing.T, node *rabbittest.Node, all []situation) {
	for _, s := range all {
		for _, withAPI := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s/API=%t", s.name, withAPI), func(t *testing.T) {
				t.Parallel()
				c := crossing{actingOn: startActing(t, node), situation: s}
				c.env = environment{"HEADERGLASS_JOURNAL=" + c.journal}
				if !withAPI {
					c.env = append(c.env, "HEADERGLASS_MANAGEMENT=off")
				}
				marked := s.prepare(c.actingOn)

				c.runCommands(withAPI)
				c.follow()
				c.openPages()

				want := waitingJobs
				if s.inUse {
					want = s.firstMarked(withAPI)
				}
				if got := marked(); got != want {
					t.Errorf("%d messages were marked, want %d", got, want)
				}
			})
		}
	}
}

type crossing struct {
	*actingOn
	situation situation
	env       environment
}

// way is a command line and its further environment variables.
type way struct {
	args []string
	env  environment
}

func (c crossing) runCommands(withAPI bool) {
	queue := c.situation.queue
	for name, w := range map[string]way{
		"query URL QUEUE":  {args: []string{"query", c.url, queue}},
		"query --amqp":     {args: []string{"query", "--amqp", c.url, "--queue", queue, "--top", "i"}},
		"HEADERGLASS_AMQP": {args: []string{"query", "--queue", queue}, env: environment{"HEADERGLASS_AMQP=" + c.url, "HEADERGLASS_MODE=peek"}},
		"export":           {args: []string{"export", c.url, queue, "--out", filepath.Join(c.dir, "out.jsonl")}},
		"--dry-run":        {args: []string{"delete", "--amqp", c.url, "--queue", queue, "--all", "--dry-run"}},
		"--yes":            {args: []string{"move", c.url, queue, "--to", "q", "-q", "$priority = 7", "--yes"}},
	} {
		if c.situation.inUse {
			c.expectRun(name, w, exitFailed, "--accept shared-queue")
		} else {
			c.expectRun(name, w, exitOK, "")
		}
	}

	pattern := way{args: []string{"query", c.url, queue[:3] + "*"}}
	switch {
	case withAPI && c.situation.inUse:
		c.expectRun("a pattern", pattern, exitIncomplete, fmt.Sprintf("queue %q was not read", queue))
	case withAPI:
		c.expectRun("a pattern", pattern, exitOK, "")
	}
}

func (c crossing) expectRun(name string, w way, want int, says string) {
	c.t.Helper()
	c.untilWaiting(c.t, c.situation.queue, waitingJobs)
	code, out, errs := runCLIWith(c.t, slices.Concat(c.env, w.env), "", slices.Concat(w.args, c.situation.flags)...)
	if code != want || !strings.Contains(errs, says) {
		c.t.Errorf("%s: exit code %d, want %d and %q:\n%.300s\n%s", name, code, want, says, out, errs)
	}
	if want != exitOK && out != "" {
		c.t.Errorf("%s has printed %.300s", name, out)
	}
}

// syncedLog is the output of a command that is still running.
type syncedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *syncedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *syncedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// start runs a command until end is called.
func (c crossing) start(w way) (out, errs *syncedLog, end func()) {
	c.untilWaiting(c.t, c.situation.queue, waitingJobs)
	out = &syncedLog{}
	errs = &syncedLog{}
	ctx, stop := context.WithCancel(c.t.Context())
	ended := make(chan int, 1)
	go func() {
		ended <- run(ctx, slices.Concat(w.args, c.situation.flags), stdio{strings.NewReader(""), out, errs, testEnv(slices.Concat(c.env, w.env)...)})
	}()

	return out, errs, func() {
		stop()
		if code := <-ended; code != exitOK {
			c.t.Errorf("%q: exit code %d: %s", w.args, code, errs)
		}
	}
}

func (c crossing) follow() {
	out, errs, end := c.start(way{args: []string{"query", c.url, c.situation.queue, "--follow"}})
	defer end()
	if c.situation.inUse {
		eventual(c.t, "--follow says that it has left the messages", func() bool { return strings.Contains(errs.String(), "left unread") })
	} else {
		eventual(c.t, "--follow prints the messages", func() bool { return strings.Count(out.String(), "\n") == waitingJobs })
	}
}

func (c crossing) openPages() {
	const token = "a-token-of-this-test-and-of-no-other-one" // #nosec G101 -- made up
	queue := c.situation.queue
	config := c.file(c.t, "config.toml", fmt.Appendf(nil, "amqp = %q\n[[source]]\nqueue = %q\n", c.url, queue))
	tokens := c.file(c.t, "tokens", []byte(token+"\n"))

	for name, w := range map[string]way{
		"URL QUEUE":     {args: []string{c.url, queue}},
		"--amqp":        {args: []string{"--amqp", c.url, "--queue", queue}},
		"a config file": {args: []string{"--config", config}},
		"logins":        {args: []string{"--queue", queue, "--token-file", tokens}, env: environment{"HEADERGLASS_AMQP=" + c.url}},
	} {
		w.args = append(w.args, "--listen", "127.0.0.1:0")
		out, errs, end := c.start(w)
		eventual(c.t, name+" prints its address", func() bool { return strings.HasSuffix(out.String(), "\n") })
		_, address, _ := strings.Cut(strings.TrimSpace(out.String()), "http://")
		page := sharedPage{c.t, "http://" + strings.TrimSuffix(address, "/"), token}

		if c.situation.inUse {
			eventual(c.t, name+" logs that it waits", func() bool { return strings.Contains(errs.String(), "--accept shared-queue") })
			page.expectWaiting(name)
		} else {
			eventual(c.t, name+" reads the queue", func() bool { return page.count().Count == waitingJobs })
		}
		end()
		if n := strings.Count(errs.String(), "--accept shared-queue"); n > 1 {
			c.t.Errorf("%s has logged its wait %d times:\n%s", name, n, errs)
		}
	}
}

// sharedPage is a page that may have logins.
type sharedPage struct {
	t           *testing.T
	site, token string
}

func (p sharedPage) get(path string) (status int, body []byte) {
	request, err := http.NewRequestWithContext(p.t.Context(), http.MethodGet, p.site+path, nil)
	noError(p.t, err)
	request.Header.Set("Authorization", "Bearer "+p.token)
	response, err := http.DefaultClient.Do(request) // #nosec G704 -- the test's own server
	noError(p.t, err)
	body, err = io.ReadAll(response.Body)
	noError(p.t, err)
	noError(p.t, response.Body.Close())
	return response.StatusCode, body
}

func (p sharedPage) count() (counted struct {
	Count    int
	Coverage coverageAnswer
},
) {
	_, body := p.get("/api/count")
	noError(p.t, json.Unmarshal(body, &counted))
	return counted
}

func (p sharedPage) expectWaiting(name string) {
	eventual(p.t, name+" offers to read", func() bool {
		_, body := p.get("/")
		return bytes.Contains(body, []byte("Show messages"))
	})
	if status, body := p.get("/readyz"); status != http.StatusOK {
		p.t.Errorf("%s: /readyz gives %d: %s", name, status, body)
	}
	if got := p.count(); got.Count > 1 || got.Coverage.Complete {
		p.t.Errorf("%s: got %+v, want an incomplete count of at most 1", name, got)
	}
}

func TestNodeConsentReadsAQueueInUse(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("work", nil, waitingJobs, symfonyJob)

	out, _ := a.ask(exitOK, "query", "--queue", "work", "--accept", "shared-queue")
	if got := strings.Count(out, "\n"); got != waitingJobs {
		t.Errorf("--accept shared-queue: got %d messages, want %d", got, waitingJobs)
	}
	for _, mode := range []string{"snapshot", "peek"} {
		a.untilWaiting(t, "work", waitingJobs)
		site, end := startPicking(t, "--amqp", a.url, "--queue", "work", "--mode", mode)
		awaitRead(t, site, waitingJobs)
		end()
	}
	a.untilWaiting(t, "work", waitingJobs)
}

func TestNodeANamedQueueInUseFailsACommandOnSeveral(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("work", nil, waitingJobs, symfonyJob)
	a.put("", "q", 0, 2)

	_, errs := a.ask(exitFailed, "query", "--queue", "work", "--queue", "q")
	wantSaid(t, errs, "--accept shared-queue", "Only that one message was read")
	a.act(exitFailed, "redrive", "--queue|work|--queue|q|--all|--dry-run", "--accept shared-queue")
	if got := a.markedIn("work", waitingJobs); got != 1 {
		t.Errorf("%d jobs were marked, want 1", got)
	}
}

func TestNodeAnEmptyQueueInUseNeedsNoConsent(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	eventual(t, "the statistics show a poller", func() bool {
		_, _, err := a.ch.Get("q", false)
		noError(t, err)
		return a.node.Counters(t, a.vhost, "q").EmptyGets >= 10
	})

	a.ask(exitOK, "query", "--queue", "q")
	a.act(exitOK, "delete", "--queue|q|--all")
	a.put("", "q", 0, 1)
	a.untilWaiting(t, "q", 1)
	_, errs := a.ask(exitFailed, "query", "--queue", "q")
	wantSaid(t, errs, "a worker polls it")
	if got := a.markedIn("q", 1); got != 0 {
		t.Error("the message was marked")
	}
}

// The queue has neither the name nor the wiring of a dead-letter queue, so only the journal explains its acks.
func TestNodeOurOwnActionsAreNoUse(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, waitingJobs)
	a.untilWaiting(t, "q", waitingJobs)
	a.act(exitOK, "delete", "--queue|q|-q|i < 2")
	eventual(t, "the statistics have the acks", func() bool { return a.node.Counters(t, a.vhost, "q").Acked == 2 })

	a.act(exitOK, "delete", "--queue|q|-q|i < 4")
	a.ask(exitOK, "query", "--queue", "q", "--journal", a.journal)
	site, end := startPicking(t, a.url, "q", "--journal", a.journal)
	awaitRead(t, site, waitingJobs-4)
	end()
}

func TestNodeDeadLettersAreInUseOnlyBesideAKnownApplication(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	stop := a.stuckSubscriber("orders.dlq")

	_, errs := a.ask(exitFailed, "query", "--queue", "orders.dlq")
	wantSaid(t, errs, "a consumer has subscribed")
	code, out, errs := runCLI(t, "", "query", a.url, "orders.dlq", "--management", "off")
	if code != exitIncomplete || strings.Count(out, "\n") != waitingJobs {
		t.Errorf("without the API: exit code %d:\n%s%s", code, out, errs)
	}

	stop()
	a.take("orders.dlq", waitingJobs+1, false)
	a.put("", "orders.dlq", 0, 1)
	eventual(t, "the statistics have the acks", func() bool { return a.node.Counters(t, a.vhost, "orders.dlq").Acked > 0 })
	a.ask(exitOK, "query", "--queue", "orders.dlq")
}

func TestNodeCompatDelayedRetryNeedsConsent(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	if !a.node.AtLeast(4, 3) { // there is no such argument, and a requeue hides nothing
		a.filled("work", amqp.Table{"x-queue-type": "quorum"}, waitingJobs)
		a.ask(exitOK, "query", "--queue", "work", "--accept", "redelivery-count")
		a.untilWaiting(t, "work", waitingJobs)
		return
	}
	a.filled("work", amqp.Table{"x-queue-type": "quorum", "x-delayed-retry-type": "all", "x-delayed-retry-min": int32(600_000)}, waitingJobs)

	for _, management := range []string{a.management, "off"} {
		code, _, errs := runCLI(t, "", "query", a.url, "work", "--management", management, "--accept", "shared-queue", "--accept", "delay-queue")
		if code != exitFailed || !strings.Contains(errs, "--accept delayed-retry") {
			t.Errorf("--management %s: exit code %d: %s", management, code, errs)
		}
	}
	a.act(exitFailed, "delete", "--queue|work|--all|--dry-run", "--accept delayed-retry")
	site, end := startPicking(t, "--amqp", a.url, "--queue", "work")
	sharedPage{t: t, site: site}.expectWaiting("the page")
	end()
	a.untilWaiting(t, "work", waitingJobs)

	a.ask(exitIncomplete, "query", "--queue", "work", "--accept", "delayed-retry")
	a.untilWaiting(t, "work", 0)
	wantSaid(t, a.expectCount("0", exitIncomplete, "work"), "(delayed)")
}

func TestNodeAPlanOnThePageAsksBeforeItReadsAQueueInUse(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	a.filled("work", nil, waitingJobs, symfonyJob)
	w, end := a.follow(a.url, "work")
	defer end()
	sharedPage{t: t, site: w.site}.expectWaiting("the page")

	user := visitOnLaptop(t, w.site)
	user.open("/")
	user.sees("9 messages are waiting")
	user.picture("first-message")
	user.open("/actions")
	user.click("Plan a delete")
	user.sees("counts as in use")
	user.reads("#consent + #step, #consent + #plan", "with your consent") // no flag, and the button comes first
	user.picture("plan-asks")
	user.click("Read the queue anyway, and plan again")
	user.confirmDelete(1)
	a.untilWaiting(t, "work", waitingJobs-1)
}
