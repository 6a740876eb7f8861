package web

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// unopenedBroker lists a queue that seems unused, one in use, and the one that the fixture reads.
type unopenedBroker struct {
	Overview
	hangs bool
}

func (*unopenedBroker) Management(context.Context) error { return nil }

func (*unopenedBroker) SourceOf(_, queue string) string {
	return map[string]string{"orders": "orders"}[queue]
}

func (b *unopenedBroker) DeadLetters(ctx context.Context) (source.DeadLetters, error) {
	if b.hangs {
		<-ctx.Done()
		return source.DeadLetters{}, ctx.Err()
	}
	return source.DeadLetters{Others: map[string]int{"/": 4}, Rest: []source.QueueInVHost{
		{VHost: "/", Queue: source.Queue{Name: "orders", Ready: 1}},
		{VHost: "/", Queue: source.Queue{Name: "idle"}},
		{VHost: "/", Queue: source.Queue{Name: "emails", Ready: 4200}},
		{VHost: "/", Queue: source.Queue{Name: "<picking>", Ready: 7, Obstacle: source.Obstacle{Reason: "in use"}}},
	}}, nil
}

func (*unopenedBroker) Unopened(_ context.Context, waiting []source.DeadLetterQueue, _ bool) (source.Unopened, error) {
	return source.Unopened{Free: waiting[:1], Asking: waiting[1:]}, nil
}

func TestSearchSaysWhichQueuesItLeavesOut(t *testing.T) {
	f := picking(t, &fakePicker{})
	f.cfg.Overview = &unopenedBroker{}

	f.get("/queues?name=ORD-1042").wantText(`href="/?q=ORD-1042&amp;typed=1"`, "Search for messages")
	f.get("/?q=tenant+%3D+7").want(http.StatusOK).wantText(
		"This leaves out 2 queues with waiting messages. 1 of them seems unused, and has 4,200 messages.",
		"&lt;picking&gt;</bdi></a> (in use)", `href="/queues/unopened?q=tenant`,
	)
	for _, other := range []string{"/?view=list", "/s/orders/?q=tenant+%3D+7"} {
		f.get(other).want(http.StatusOK).wantUnnamed("left-out")
	}
}

func TestATextThatNamesAQueueCanBeSearchedForToo(t *testing.T) {
	f := picking(t, &fakePicker{})
	f.cfg.Overview = &unopenedBroker{}

	f.get("/queues?name=mail").wantText(">emails<", "Search for messages", `href="/?q=mail&amp;typed=1"`).wantUnnamed("No queue has")
	f.get("/queues").wantUnnamed("Search for messages")
}

func TestSearchNamesNoQueueThatCannotBeOpened(t *testing.T) {
	f := picking(t, nil)
	f.cfg.Overview = &unopenedBroker{}

	page := f.get("/s/~all/?q=tenant+%3D+7").wantText("This leaves out 2 queues with waiting messages. They cannot be opened from here.")
	page.wantUnnamed("emails", "picking", "Choose queues")
	f.get("/queues/unopened").want(http.StatusForbidden)
}

func TestSearchDoesNotWaitForAHangingBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := picking(t, &fakePicker{})
		f.cfg.Overview = &unopenedBroker{hangs: true}
		f.get("/?q=tenant+%3D+7").want(http.StatusOK).wantText("This searches only the open queues.")
		time.Sleep(unopenedTimeout)
	})
}

func TestOpeningAQueueForASearchClosesNoOther(t *testing.T) {
	picker := &fakePicker{}
	f := picking(t, picker)
	for then, want := range map[string]bool{"/?q=ORD-1042": true, "/failures": false} {
		f.pick(nil, "token", f.token, "do", "look", "queue", "orders.dlq", "then", then).want(http.StatusSeeOther)
		if got := picker.asked[len(picker.asked)-1].KeepOthers; got != want {
			t.Errorf("on the way to %s, the others are kept: %t, want %t", then, got, want)
		}
	}
}

func (r *response) wantUnnamed(names ...string) {
	r.t.Helper()
	for _, name := range names {
		if strings.Contains(string(r.body), name) {
			r.t.Errorf("the page has %q", name)
		}
	}
}
