package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// press clicks with the mouse on what a person sees with this text, which nothing covers.
func press(t *testing.T, ctx context.Context, text string) {
	t.Helper()
	find := fmt.Sprintf(`[...document.querySelectorAll("a, button")].find(e => {
		if (e.textContent.trim() !== %q && e.ariaLabel !== %[1]q) return false;
		return e.checkVisibility();
	})`, text)
	do(t, ctx, "press "+text, browsertest.ClickElement(find))
}

// pickFromPage looks into a queue, a quorum queue and a stream from the page of the queues, by
// hand, and counts what is left in the queues afterwards.
func pickFromPage(t *testing.T, p *publishing) {
	queues := []struct {
		name string
		args amqp.Table
	}{
		{"pick.classic", nil},
		{"pick.quorum", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}},
		{"pick.stream", amqp.Table{"x-queue-type": "stream"}},
	}
	const n = 7
	for _, q := range queues {
		if _, err := p.ch.QueueDeclare(q.name, true, false, false, false, q.args); err != nil {
			t.Fatal(err)
		}
		for range n {
			err := p.ch.PublishWithContext(t.Context(), "", q.name, false, false,
				amqp.Publishing{DeliveryMode: amqp.Persistent, Headers: amqp.Table{"in": q.name}})
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	site, end := startPicking(t, "--amqp", p.url, "--management", p.management, "--pick", "--accept-redelivery-count")
	tab := sharedBrowser.Tab(t)
	ctx, cancel := context.WithTimeout(tab, browserTimeout)
	defer cancel()
	var complaints browsertest.Complaints
	if err := complaints.Listen(ctx); err != nil {
		t.Fatal(err)
	}
	if err := browsertest.Viewport(ctx, 1440, 900, "light"); err != nil {
		t.Fatal(err)
	}
	do(t, ctx, "open the list", navigate(site+"/?view=list"))
	until(t, ctx, "nothing is read yet", `document.body.textContent.includes("No queue is open")`)
	press(t, ctx, "Queues")
	until(t, ctx, "the queues are listed", `location.pathname === "/queues" && document.readyState === "complete"`)
	says := map[string]string{
		"pick.classic": "None is lost.",
		"pick.quorum":  "its delivery limit of 20",
		"pick.stream":  "Reading a stream removes nothing",
	}
	for _, q := range queues {
		do(t, ctx, "open the queues", navigate(site+"/queues?look="+q.name))
		until(t, ctx, "it says what it does", fmt.Sprintf(`document.querySelector(".ask")?.textContent.includes(%q)`, says[q.name]))
		browsertest.Axe(t, ctx, q.name)
		press(t, ctx, "Open queue")
		until(t, ctx, "its messages are seen", fmt.Sprintf(
			`location.pathname === %q && document.querySelectorAll("#rows tr[data-seq]").length === %d`, "/s/"+q.name+"/", n))
	}
	do(t, ctx, "open the queues", navigate(site+"/queues"))
	for _, q := range queues {
		press(t, ctx, "Close "+q.name)
		until(t, ctx, "it has ended", fmt.Sprintf(`document.readyState === "complete" &&
			document.querySelector("[aria-label='Close %s']") === null`, q.name))
	}
	complaints.Check(t)
	for _, q := range queues[:2] {
		eventually.Equal(t, hangTimeout, fmt.Sprintf("%d messages are in %s", n, q.name), func() int { return p.waitingIn(t, q.name) }, n)
	}
	end()
}

// pickForAWhile looks into a queue until the hold is over: the messages are given back then, and
// are still seen.
func pickForAWhile(t *testing.T, p *publishing) {
	if _, err := p.ch.QueueDeclare("pick.hold", true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	if err := p.ch.PublishWithContext(t.Context(), "", "pick.hold", false, false, amqp.Publishing{}); err != nil {
		t.Fatal(err)
	}
	site, end := startPicking(t, "--amqp", p.url, "--management", p.management, "--pick", "--hold", "3s")
	page := string(get(t, site+"/queues?look=pick.hold", http.StatusOK))
	_, token, _ := strings.Cut(page, `name="token" value="`)
	token, _, _ = strings.Cut(token, `"`)
	resp, err := http.PostForm(site+"/queues", url.Values{"token": {token}, "do": {"look"}, "queue": {"pick.hold"}})
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	type listed struct {
		Sources []struct {
			Name, State string
			Stored      int
		}
	}
	eventual(t, "it was looked at, and that has ended", func() bool {
		s := getJSON[listed](t, site+"/api/sources").Sources
		return len(s) == 1 && s[0].Name == "pick.hold" && s[0].State == "ended" && s[0].Stored == 1
	})
	eventually.Equal(t, hangTimeout, "the message is in the queue", func() int { return p.waitingIn(t, "pick.hold") }, 1)
	get(t, site+"/readyz", http.StatusOK)
	get(t, site+"/s/pick.hold/m/1", http.StatusOK)
	end()
}

// startPicking starts an explorer and returns its address, and what ends it.
func startPicking(t testing.TB, args ...string) (site string, end func()) {
	t.Helper()
	return startPickingWith(t, nil, args...)
}

// startPickingWith is startPicking with environment variables.
func startPickingWith(t testing.TB, env environment, args ...string) (site string, end func()) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)
	var log bytes.Buffer
	out := &lineWriter{lines: make(chan string, 16)}
	done := make(chan int, 1)
	env = append(environment{"HEADERGLASS_QUERY_BUDGET=1m"}, env...) // a busy machine must not make answers partial
	go func() {
		done <- run(ctx, append(args, "--listen", "127.0.0.1:0"), stdio{strings.NewReader(""), out, &log, testEnv(env...)})
	}()
	for site == "" { // the relay prints a line before its URL
		select {
		case line := <-out.lines:
			if _, address, ok := strings.Cut(line, "http://"); ok {
				site = "http://" + strings.TrimSuffix(strings.TrimSpace(address), "/")
			}
		case code := <-done:
			t.Fatalf("exit code %d: %s", code, log.String())
		}
	}
	return site, func() {
		t.Helper()
		stop()
		if code := <-done; code != exitOK {
			t.Errorf("exit code %d: %s", code, log.String())
		}
	}
}

// eventual waits until something is so.
func eventual(t *testing.T, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	deadline := time.After(90 * time.Second)
	for !ok() {
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatal("never: " + what)
		}
	}
}
