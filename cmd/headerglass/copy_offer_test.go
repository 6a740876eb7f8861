package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeOneClickOpensTheExchangeWithTheQueuesName(t *testing.T) {
	t.Parallel()
	for name, off := range map[string]bool{"with the API": false, "without": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.exchange("logs", amqp.ExchangeDirect)
			management := a.management
			if off {
				management = "off"
			}

			w, end := a.follow("--amqp", a.url, "--management", management, "--queue", "logs", "--pick")
			sourcesWhen(t, w.site, "the queue is missing", func(s checkedSource) bool { return strings.Contains(s.Error, "--exchange logs") })
			token := getJSON[struct{ Token string }](t, w.site+"/api/actions").Token
			click := url.Values{"token": {token}, "do": {"copy-all"}, "vhost": {a.vhost}, "exchange": {"logs"}, "keys": {"error, info"}}
			sources := func() []checkedSource {
				return getJSON[struct{ Sources []checkedSource }](t, w.site+"/api/sources").Sources
			}

			wantSaid(t, postForm(t, w.site+"/queues", click), "mandatory flag")
			if got := sources(); len(got) != 1 {
				t.Fatalf("without consent: got %+v, want only the queue", got)
			}

			click["accept"] = []string{"alternate-exchange", "mandatory"}
			for range 2 { // a double click
				w.post("/queues", click, nil)
			}
			a.put("logs", "debug", 0, 1)
			a.put("logs", "error", 1, 2)
			copied := sources()[1].Name
			eventual(t, "the next message is stored", func() bool { return sources()[1].Stored == 1 })

			w.post("/queues", url.Values{"do": {"copy-all"}, "source": {copied}, "keys": {"debug"}, "accept": click["accept"]}, nil)
			a.put("logs", "error", 2, 3)
			a.put("logs", "debug", 3, 4)
			eventual(t, "the new key's message is stored too", func() bool { return sources()[1].Stored == 2 })
			wantSaid(t, string(get(t, w.site+"/s/"+copied+"/api/messages", http.StatusOK)), `"error"`, `"debug"`)

			end()
			if left := leftOfCopies(t, a.node, a.vhost); left != "" {
				t.Errorf("left after the exit: %s", left)
			}
		})
	}
}

func TestNodeAnExchangeIsOpenedByItsNameWithoutTheAPI(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("logs", amqp.ExchangeFanout)
	w, end := a.follow("--amqp", a.url, "--management", "off", "--pick")
	defer end()
	wantSaid(t, string(get(t, w.site+"/queues", http.StatusOK)), `name="do" value="exchange"`, `<input name="exchange"`)

	w.post("/queues", url.Values{"do": {"exchange"}, "exchange": {"logs"}}, nil)
	sourcesWhen(t, w.site, "it asks", func(s checkedSource) bool { return s.State == "awaiting consent" })
	w.post("/queues", url.Values{"do": {"copy-all"}, "source": {""}, "accept": {"alternate-exchange", "mandatory"}}, nil)
	a.put("logs", "", 0, 1)
	sourcesWhen(t, w.site, "the next message is stored", func(s checkedSource) bool { return s.Stored == 1 })
}

func TestNodeACommandNamesTheExchangeWithTheQueuesName(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("logs", amqp.ExchangeFanout)

	for _, management := range []string{a.management, "off"} {
		for _, command := range [][]string{{"query"}, {"export", "--out", "-"}, {"serve", "--exit-on-error", "--listen", "127.0.0.1:0"}} {
			for queue, isExchange := range map[string]bool{"logs": true, "nothing": false} {
				code, _, errs := runCLI(t, "", append(command, "--amqp", a.url, "--management", management, "--queue", queue)...)
				if code != 1 || !strings.Contains(errs, "does not exist") || strings.Contains(errs, "--exchange "+queue) != isExchange {
					t.Errorf("%s of %s, with the API %s: got exit code %d and %s", command[0], queue, management, code, errs)
				}
			}
		}
	}
}
