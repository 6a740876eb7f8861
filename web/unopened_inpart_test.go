package web

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/listing"
)

func TestSearchNamesAQueueIfTheAPICallsItIncomplete(t *testing.T) {
	for _, c := range []struct {
		status source.Status
		want   string
	}{
		{source.Status{}, ""},
		{source.Status{Unread: 5}, "(5 not read)"},
		{source.Status{Unread: 5, Error: "refused"}, "(5 not read, reading has failed)"},
		{source.Status{State: source.Connecting, Mode: source.Peek}, "(not read to its end, still being read)"},
		{source.Status{Change: source.Change{Added: 2}}, "(changed since it was read)"},
		{source.Status{Change: source.Change{Removed: 2}}, "(changed since it was read)"},
		{source.Status{Change: source.Change{Replaced: true}}, "(changed since it was read)"},
		{source.Status{Change: source.Change{AtLimit: true}}, "(may have changed since it was read)"},
		{source.Status{Change: source.Change{Unknown: true}}, "(may have changed since it was read)"},
		{source.Status{TakenMeanwhile: true}, "(another client holds messages, or may)"},
		{source.Status{Undeliverable: 1}, "(messages may have passed unseen)"},
		{source.Status{DelayedRetry: true}, "(messages wait for their retry)"},
		{source.Status{Hidden: source.Hidden{Delayed: 1}}, "(the queue hides messages)"},
	} {
		if c.status.State == "" {
			c.status.State = source.Ended
		}
		f := newFixture(t, func(cfg *Config, _ *archive.Config) {
			cfg.Sources[0].Name = "orders"
			cfg.Sources[0].Status = func() source.Status { return c.status }
			cfg.Growing = true
			cfg.Pick = &fakePicker{}
			cfg.Overview = &unopenedBroker{}
		})

		var answer struct{ Coverage struct{ Complete bool } }
		noError(t, json.Unmarshal(f.get("/api/count?q=tenant").body, &answer))
		_, got, _ := strings.Cut(text(find(f.get("/?q=tenant").html(), "id", "left-out")), "Searched only in part:")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || answer.Coverage.Complete != (got == "") {
			t.Errorf("got %q, and complete: %t; want %q", got, answer.Coverage.Complete, c.want)
		}

		if choice := text(f.get("/queues/unopened?q=tenant").html()); !strings.Contains(choice, strings.Trim(c.want, "()")) {
			t.Errorf("the choice of queues lacks %q: %s", c.want, choice)
		}
	}
}

func TestSearchFoldsTheNamesOfFurtherQueues(t *testing.T) {
	left := &listing.LeftOut{}
	for i := range 8 {
		left.InPart = append(left.InPart, source.SearchedInPart{Name: fmt.Sprint("q", i), Reason: "changed"})
	}
	p := listing.Page{LeftOut: left}

	var page strings.Builder
	noError(t, listing.Messages(p).Render(t.Context(), &page))
	_, folded, _ := strings.Cut(page.String(), "<summary>and 3 more</summary>")
	folded, _, _ = strings.Cut(folded, "</details>")
	if strings.Count(folded, "<a ") != 3 || !strings.Contains(folded, ">q5<") || !strings.Contains(folded, ">q7<") {
		t.Errorf("got the fold %q, want q5 to q7", folded)
	}
}
