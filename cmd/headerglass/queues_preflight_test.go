package main

import (
	"html"
	"net/http"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatPreflight(t *testing.T) {
	t.Parallel()
	p := startPublishing(t)
	for name, test := range map[string]func(*testing.T, *publishing){
		"each mode does what the README says":    modesDoWhatTheySay,
		"every place shows the same refusal":     refusalIsTheSameEverywhere,
		"a pattern leaves delay queues alone":    patternSkipsDelayQueues,
		"a quorum queue is read again on demand": quorumQueueIsReadAgainOnRequest,
	} {
		t.Run(name, func(t *testing.T) { test(t, p) })
	}
}

func modesDoWhatTheySay(t *testing.T, p *publishing) {
	p.fill(t, "modes", false, nil, 7)
	p.fill(t, "modes.stream", false, amqp.Table{"x-queue-type": "stream"}, 7)
	for _, tc := range []struct {
		args []string
		left int
	}{
		{[]string{"--queue", "modes"}, 7},
		{[]string{"--stream", "modes.stream", "--offset", "first"}, 7},
		{[]string{"--queue", "modes", "--mode", "drain", "--accept", "loss"}, 0},
	} {
		site, end := startPicking(t, append(tc.args, "--amqp", p.url)...)
		s := sourcesWhen(t, site, "7 are stored", func(s checkedSource) bool { return s.Stored == 7 })
		if s.Preflight.Verdict != "proceed" || len(s.Notes) > 0 {
			t.Errorf("%v: %+v", tc.args, s)
		}
		end()
		p.untilWaiting(t, "modes", tc.left)
	}
	if err := p.ch.QueueBind("modes", "k", "amq.topic", false, nil); err != nil {
		t.Fatal(err)
	}
	site, end := startPicking(t, "--amqp", p.url, "--exchange", "amq.topic", "--binding", "k")
	sourcesWhen(t, site, "it is bound", func(s checkedSource) bool { return s.State == "consuming" })
	if err := p.ch.Publish("amq.topic", "k", false, false, amqp.Publishing{}); err != nil {
		t.Fatal(err)
	}
	sourcesWhen(t, site, "the copy arrives", func(s checkedSource) bool { return s.Stored == 1 })
	end()
	p.untilWaiting(t, "modes", 1)
}

func refusalIsTheSameEverywhere(t *testing.T, p *publishing) {
	p.fill(t, "temporary", true, nil, 5)
	drain := []string{"--amqp", p.url, "--queue", "temporary", "--mode", "drain", "--accept", "loss"}
	site, end := startPicking(t, append(drain, "--management", p.management, "--pick")...)
	s := sourcesWhen(t, site, "it is refused", func(s checkedSource) bool { return s.Error != "" })
	if s.Preflight.Verdict != "refuse" || s.Preflight.Findings[0].Risk != "auto-delete" ||
		s.Error != s.Preflight.Findings[0].Text+" To continue, add --accept auto-delete." {
		t.Errorf("%+v", s)
	}
	page := html.UnescapeString(string(get(t, site+"/s/temporary/", http.StatusOK)))
	wantSaid(t, page, s.Preflight.Findings[0].Text, "To continue, add --accept auto-delete.")
	if strings.Contains(page, "None is") {
		t.Errorf("the page says %s", page)
	}
	end()
	code, _, log := runCLI(t, "", append(drain, "--exit-on-error", "--listen", "127.0.0.1:0")...)
	if code != exitFailed || !strings.Contains(log, s.Error) {
		t.Errorf("exit code %d: %s", code, log)
	}
	p.untilWaiting(t, "temporary", 5)
}

func patternSkipsDelayQueues(t *testing.T, p *publishing) {
	p.fill(t, "jobs.dlq", false, nil, 3)
	p.fill(t, "jobs.retry", false, amqp.Table{"x-message-ttl": 600_000, "x-dead-letter-exchange": ""}, 4)
	site, end := startPicking(t, "--amqp", p.url, "--queue", "jobs.*", "--management", p.management)
	sourcesWhen(t, site, "one queue is read", func(s checkedSource) bool { return s.Name == "jobs.dlq" && s.Stored == 3 })
	eventual(t, "the status names the other", func() bool {
		notes := getJSON[struct{ Notes []string }](t, site+"/api/status").Notes
		return len(notes) == 1 && strings.Contains(notes[0], `Skipped 1 delay queue for the pattern "jobs.*": "jobs.retry"`)
	})
	if ready := p.waitingIn(t, "jobs.retry"); ready != 4 {
		t.Errorf("%d of 4 messages can expire", ready)
	}
	end()
}

func quorumQueueIsReadAgainOnRequest(t *testing.T, p *publishing) {
	p.fill(t, "once", false, amqp.Table{"x-queue-type": "quorum"}, 2)
	site, end := startPicking(t, "--amqp", p.url, "--queue", "once", "--management", p.management,
		"--accept", "redelivery-count", "--hold", "1s")
	if p.freeRequeue { // peek reads again without a request
		sourcesWhen(t, site, "both are read", func(s checkedSource) bool { return s.Stored == 2 })
		noError(t, p.ch.Publish("", "once", false, false, amqp.Publishing{}))
		sourcesWhen(t, site, "the new message is read", func(s checkedSource) bool { return s.Stored == 3 })
		end()
		p.untilWaiting(t, "once", 3)
		return
	}
	sourcesWhen(t, site, "it is released", func(s checkedSource) bool { return s.State == "paused" })
	get(t, site+"/readyz", http.StatusOK)
	p.untilWaiting(t, "once", 2)
	if err := p.ch.Publish("", "once", false, false, amqp.Publishing{}); err != nil {
		t.Fatal(err)
	}
	p.untilWaiting(t, "once", 3)
	page := string(get(t, site+"/", http.StatusOK))
	_, token, _ := strings.Cut(page, `name="token" value="`)
	token, _, _ = strings.Cut(token, `"`)
	resp, err := http.PostForm(site+"/queues", map[string][]string{"token": {token}, "do": {"more"}})
	if err != nil || resp.Body.Close() != nil || !strings.Contains(page, ">Refresh") {
		t.Fatal(err, page)
	}
	sourcesWhen(t, site, "the new message is read", func(s checkedSource) bool { return s.Stored == 3 })
	end()
	p.untilWaiting(t, "once", 3)
}
