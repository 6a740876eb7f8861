package queues

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestEachColumnSorts(t *testing.T) {
	noon := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	all := &source.DeadLetters{Rest: []source.QueueInVHost{
		{VHost: "b", Queue: source.Queue{Name: "audit", Consumers: 1, In: 31, Out: 2}},
		{VHost: "a", Queue: source.Queue{Name: "Celery", Consumers: 8, Ready: 600, In: 4, Out: 44, FirstSent: noon}},
		{VHost: "b", Queue: source.Queue{Name: "emails", Ready: 90, FirstSent: noon.Add(-time.Hour), Type: "quorum"}},
		{VHost: "a", Queue: source.Queue{Name: "new", DepthUnknown: true}},
	}}

	for sortby, want := range map[string]string{
		"":          "Celery emails audit new",
		"messages":  "audit emails Celery new",
		"name":      "audit Celery emails new",
		"name:desc": "new emails Celery audit",
		"vhost":     "Celery new emails audit",
		"settings":  "emails Celery new audit",
		"use:desc":  "emails Celery audit new",
		"in:desc":   "audit Celery emails new",
		"out":       "audit Celery emails new",
		"age:desc":  "emails Celery new audit",
		"age":       "Celery emails new audit",
		"fed":       "Celery emails audit new", // a column of the other table
	} {
		order, ok := ParseOrder(sortby)
		var names []string
		for _, r := range (Page{All: all, Order: order}).lists().others {
			names = append(names, r.Name)
		}
		if got := strings.Join(names, " "); !ok || got != want {
			t.Errorf("sorted by %q: got %s (valid: %t), want %s", sortby, got, ok, want)
		}
	}
}

func TestDeadLetterQueuesSortByTheirOwnColumns(t *testing.T) {
	all := &source.DeadLetters{Queues: []source.DeadLetterQueue{
		{Queue: source.Queue{Name: "full", Ready: 900}, Depths: []int64{900}, FedBy: []string{"orders"}},
		{Queue: source.Queue{Name: "growing", Ready: 50}, Depths: []int64{0}, FedBy: []string{"mail"}},
	}}
	for sortby, want := range map[string]string{"": "full", "in:desc": "full", "growth:desc": "growing", "fed": "growing"} {
		order, _ := ParseOrder(sortby)
		if got := (Page{All: all, Order: order}).lists().failed[0].Name; got != want {
			t.Errorf("sorted by %q: the first is %s, want %s", sortby, got, want)
		}
	}
}
