package main

import (
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatAnUnknownLimitCountsAsTheDefault(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, 5)
	state := environment{"XDG_STATE_HOME=" + t.TempDir()}

	const runs = 25
	read := 0
	for range runs {
		a.untilWaiting(t, "dlq", 5)
		code, _, errs := runCLIWith(t, state, "", "query", a.url, "dlq", "--management", "off", "--accept", "redelivery-count,unknown-limit")
		if code == exitOK {
			read++
		} else {
			wantSaid(t, errs, "--accept low-limit")
		}
	}

	want := runs // there is no default limit, or a requeue does not count
	if a.node.AtLeast(4, 0) && !a.node.AtLeast(4, 3) {
		want = 10
	}
	if read != want {
		t.Errorf("%d runs have read the queue, want %d", read, want)
	}
	a.take("dlq", 5, false)
}

func TestNodeCompatAnAutoDeleteQueueSurvivesEveryRead(t *testing.T) {
	t.Parallel()
	for _, user := range []string{"administrator", "read only"} {
		t.Run(user, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			n := 150
			a.fill(t, "temporary", true, nil, n)
			args := []string{a.url, "temporary"}
			if user == "read only" {
				_, flags := a.limitedUser("^$", "^$")
				args = append(args, strings.Split(flags, "|")[1:]...)
			}

			// The default mode comes first, since it would take the gets of the others for those of a person, and wait.
			for _, mode := range []string{"--window=auto", "--mode=snapshot", "--mode=peek"} {
				site, end := startPicking(t, append(args, mode)...)
				awaitMatches(t, site, "", n)
				if mode != "--mode=snapshot" {
					a.put("", "temporary", n, n+1)
					n++
					awaitMatches(t, site, "", n)
				}
				end()
				a.untilWaiting(t, "temporary", n)
			}

			// From RabbitMQ 4.3 on, such a user may be unable to count, so that no answer is known to be complete.
			_, out, errs := runCLI(t, "", append([]string{"query"}, args...)...)
			if got := strings.Count(out, "\n"); got != n {
				t.Errorf("query has printed %d messages, want %d: %s", got, n, errs)
			}
			a.untilWaiting(t, "temporary", n)
			runCLI(t, "", append([]string{"export", "--out", filepath.Join(a.dir, "out.jsonl")}, args...)...)
			a.untilWaiting(t, "temporary", n)
		})
	}
}

// They read with basic.get, so that neither is a consumer.
func TestNodeCompatReadersWithOnlyReadPermissionSeeEachOther(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.fill(t, "orders.dlq", false, nil, 10)
	_, flags := a.limitedUser("^$", "^$")
	queue := append([]string{a.url, "orders.dlq"}, strings.Split(flags, "|")[1:]...)
	state := environment{"XDG_STATE_HOME=" + t.TempDir()}

	site, end := startPickingWith(t, state, append(slices.Clone(queue), "--mode=peek")...)
	awaitMatches(t, site, "", 10)
	for _, command := range [][]string{
		{"query", "--count"}, {"query", "--top", "i"}, {"export", "--out", "-"}, {"delete", "--all", "--yes"},
	} {
		code, out, errs := runCLIWith(t, state, "", slices.Concat(command[:1], queue, command[1:])...)
		uncountable := code == exitFailed && strings.Contains(errs, "may not count") // from RabbitMQ 4.3 on
		if code != exitIncomplete && !uncountable {
			t.Errorf("%q beside a reader that holds every message: exit code %d:\n%s%s", command, code, out, errs)
		}
	}
	end()
	a.untilWaiting(t, "orders.dlq", 10)

	_, out, errs := runCLIWith(t, state, "", append([]string{"query"}, queue...)...)
	if strings.Count(out, "\n") != 10 || strings.Contains(errs, "(held)") {
		t.Errorf("after the reader has left:\n%s%s", out, errs)
	}
}

func TestNodeACopyThatWidensRoutingNeedsConsent(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("shop", "topic", "q", "order.placed")
	copies := func(key string, more ...string) []string {
		return append([]string{a.url, "--exchange", "shop", "--binding", key}, more...)
	}

	for want, args := range map[string][]string{
		"--accept mandatory":          copies("order.#"),
		"--accept alternate-exchange": copies("order.placed", "--management", "off", "--accept", "mandatory"),
	} {
		code, _, errs := runCLI(t, "", append([]string{"query"}, args...)...)
		if code != exitFailed || !strings.Contains(errs, want) {
			t.Errorf("%q: exit code %d, want 1 and %s: %s", args, code, want, errs)
		}
	}

	for _, args := range [][]string{
		copies("order.placed"), copies("order.#", "--accept", "mandatory"),
		{a.url, "--exchange", "amq.rabbitmq.trace", "--management", "off"},
	} {
		site, end := startPicking(t, args...)
		sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" })
		end()
	}
}

func TestNodeThePageAsksBeforeACopyThatWidensRouting(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("shop", amqp.ExchangeTopic, "q", "order.placed")
	site, end := startPicking(t, a.url)
	defer end()
	_, token, _ := strings.Cut(string(get(t, site+"/queues", http.StatusOK)), `name="token" value="`)
	token, _, _ = strings.Cut(token, `"`)
	form := url.Values{"token": {token}, "do": {"copy"}, "exchange": {"shop"}, "key": {"order.#"}}

	wantSaid(t, postForm(t, site+"/queues", form), "mandatory flag")
	if got := getJSON[struct{ Sources []checkedSource }](t, site+"/api/sources").Sources; len(got) > 0 {
		t.Fatalf("before the consent: got %+v, want no source", got)
	}

	form.Set("accept", "mandatory")
	postForm(t, site+"/queues", form)
	sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" })
}

// postForm returns the page that a form leads to.
func postForm(t *testing.T, address string, form url.Values) string {
	t.Helper()
	response, err := http.PostForm(address, form) // #nosec G107 G704 -- the test's own server
	noError(t, err)
	page, err := io.ReadAll(response.Body)
	noError(t, err)
	noError(t, response.Body.Close())
	return string(page)
}
