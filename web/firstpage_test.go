package web

import (
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestPageAfterOpening(t *testing.T) {
	const list, failures = "/s/dlq/", "/s/dlq/failures"
	for _, tt := range []struct {
		name                       string
		holdsDeadLetters           bool
		stored, unread             uint64
		wantPage, wantFailuresText string
	}{
		{"unread dead letters", true, 0, 6, failures, "Nothing was read yet"},
		{"another queue", false, 0, 6, list, "Nothing was read yet"},
		{"an empty dead-letter queue", true, 0, 0, list, "No failures"},
		{"a stored message decides", true, 1, 6, list, "1 message without a recorded failure"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFixture(t, func(c *Config, a *archive.Config) {
				a.Origin = archive.Origin{Source: "dlq", Queue: "dlq"}
				c.Sources[0].Name = "dlq"
				c.Sources[0].Status = func() source.Status {
					following := &source.Following{Waiting: tt.unread > 0}
					return source.Status{State: source.Consuming, Mode: source.Peek, Unread: tt.unread, Following: following}
				}
			})
			for range tt.stored {
				f.add(message{})
			}

			if got := f.pageAfterOpening(t.Context(), "dlq", tt.holdsDeadLetters); got != tt.wantPage {
				t.Errorf("got %s, want %s", got, tt.wantPage)
			}
			f.get(failures).want(http.StatusOK).wantText(tt.wantFailuresText)
		})
	}
}
