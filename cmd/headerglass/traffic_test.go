package main

import (
	"context"
	"html"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// interruptCopy runs a command that has no end, and interrupts it once it has printed a message.
func (a *actingOn) interruptCopy(args ...string) (code int, out string) {
	a.t.Helper()
	ctx, interrupt := context.WithCancel(a.t.Context())
	defer interrupt()

	printed, stdout := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		args = append(args, "--amqp", a.url, "--management", a.management)
		ended <- run(ctx, args, stdio{strings.NewReader(""), stdout, io.Discard, testEnv()})
		_ = stdout.Close()
	}()

	all := make(chan string, 1)
	go func() {
		first := make([]byte, 1)
		n, _ := printed.Read(first)
		interrupt()
		rest, _ := io.ReadAll(printed)
		all <- string(first[:n]) + string(rest)
	}()

	eventual(a.t, "a message is printed", func() bool {
		a.put("shop", "order.new", 0, 100, func(m *amqp.Publishing) { m.Body = make([]byte, 1024) })
		return ctx.Err() != nil || len(ended) > 0
	})
	return <-ended, <-all
}

func TestNodeCommandsSayWhetherTrafficIsComplete(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "order.*", amqp.Table{"x-max-length": int32(1)})

	for _, want := range []int{exitIncomplete, exitOK} {
		if want == exitOK {
			a.node.TraceOn(t, a.vhost)
		}

		if code, _ := a.interruptCopy("query", "--traffic"); code != want {
			t.Errorf("query exits with %d, want %d", code, want)
		}
		code, exported := a.interruptCopy("export", "--traffic", "--out", "-", "--format", "jsonl")
		file := writeFile(t, filepath.Join(t.TempDir(), "traffic.jsonl"), exported)
		if ofFile, _, _ := runCLI(t, "", "query", file, "--count"); code != want || ofFile != want {
			t.Errorf("export exits with %d, and a query of its file with %d, want %d", code, ofFile, want)
		}
	}
}

func TestNodeAHistoryOfTrafficIsIncompleteAfterARestart(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "order.*", nil)
	a.node.TraceOn(t, a.vhost)
	history := filepath.Join(t.TempDir(), "history")

	for run, want := range []bool{true, false} {
		site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--traffic", "--history", history)
		sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" })
		a.put("shop", "order.new", run, run+1)
		sourcesWhen(t, site, "it has the message", func(s checkedSource) bool { return s.Stored == run+1 })

		if got := getJSON[struct{ Coverage struct{ Complete bool } }](t, site+"/api/count").Coverage.Complete; got != want {
			t.Errorf("run %d: complete is %t, want %t", run+1, got, want)
		}
		end()
	}
}

func TestNodeAnExchangeWithoutALastingQueueHasAWayOut(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("ticks", amqp.ExchangeDirect)
	a.exchange("news", amqp.ExchangeTopic)
	subscriber, err := a.ch.QueueDeclare("", false, true, true, false, nil)
	noError(t, err)
	noError(t, a.ch.QueueBind(subscriber.Name, "k", "ticks", false, nil))
	copying := func(bindings int) func(checkedSource) bool {
		return func(s checkedSource) bool { return s.State == "consuming" && s.Copying.Bindings == bindings }
	}
	page := func(url string) string { return html.UnescapeString(string(get(t, url, http.StatusOK))) }

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--exchange", "news")
	notes := sourcesWhen(t, site, "it binds nothing", copying(0)).Notes
	wantSaid(t, strings.Join(notes, " "), "leads to no lasting queue", "To copy those too, add --accept mandatory.")
	end()

	w, end := a.follow("--amqp", a.url, "--management", a.management, "--pick")
	defer end()
	w.post("/queues", url.Values{"do": {"exchange"}, "exchange": {"ticks"}}, nil)
	sourcesWhen(t, w.site, "it binds nothing", copying(0))
	wantSaid(t, page(w.site+"/s/ticks/"), `name="keys"`, `value="k"`)

	w.post("/queues", url.Values{"do": {"copy"}, "exchange": {"ticks"}, "key": {"k"}}, nil)
	sourcesWhen(t, w.site, "it binds the key", copying(1))
}
