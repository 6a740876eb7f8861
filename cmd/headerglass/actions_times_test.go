package main

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodePlanSpellsOutItsTimes(t *testing.T) {
	t.Parallel()
	const filter = "$sent < NOW() - 6m"
	a := startActing(t, sharedNode.Node(t))
	a.filled("dlq", nil, 3, func(m *amqp.Publishing) { m.Timestamp = time.Now().Add(-time.Hour) })

	expectSixMinutesAgo := func(pattern string, plan func() string) {
		t.Helper()
		earliest := time.Now().Add(-6 * time.Minute).Truncate(time.Second)
		text := plan()
		latest := time.Now().Add(-6 * time.Minute)

		found := regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1)
		if len(found) != 1 {
			t.Fatalf("want %s once:\n%s", pattern, text)
		}
		if at, err := time.Parse(time.DateTime, found[0][1]); err != nil || at.Before(earliest) || at.After(latest) {
			t.Errorf("got %s, want a time from %s to %s", found[0][1], earliest, latest)
		}
	}

	const ofFilter = `In the filter, NOW\(\) - 6m is (.*) UTC, 6 minutes ago\.`
	for command, flags := range map[string]string{"delete": "", "move": "|--to|q", "redrive": "|--to|q|--queue|aside"} {
		a.queue("aside", nil)
		expectSixMinutesAgo(ofFilter, func() string { return a.act(exitOK, command, "--dry-run|--queue|dlq|-q|"+filter+flags, "3 messages") })
	}

	w, end := a.follow(a.url, "dlq")
	awaitRead(t, w.site, 3)
	for parameters, pattern := range map[string]string{
		"q=" + url.QueryEscape(filter): ofFilter,
		"from=6m":                      `The time range begins at (.*) UTC\.`,
	} {
		expectSixMinutesAgo(pattern, func() string {
			job := w.step("/api/actions?"+parameters, "do=delete")
			w.step("/api/actions?id="+job.ID, "do=stop")
			return strings.Join(job.Plan, "\n")
		})
	}

	job := w.step("/api/actions?time=sent&from=2020-01-02T03:04:05Z&to=2099-01-01T00:00:00Z", "do=delete")
	w.step("/api/actions?id="+job.ID, "do=stop")
	if want := "The time range begins at 2020-01-02 03:04:05 UTC and ends at 2099-01-01 00:00:00 UTC."; !slices.Contains(job.Plan, want) {
		t.Errorf("got %q, want %q", job.Plan, want)
	}
	end()
	a.expectOnly(map[string]int{"dlq": 3})
}
