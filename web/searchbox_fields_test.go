package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// completed returns what the search box has after each completion of its input.
func (f *fixture) completed(typed string) (filters []string) {
	f.t.Helper()
	var answer struct {
		Start int
		Items []struct{ Insert string }
	}
	noError(f.t, json.Unmarshal(f.get("/api/complete?contains=1&q="+url.QueryEscape(typed)).want(http.StatusOK).body, &answer))

	for _, item := range answer.Items {
		filters = append(filters, typed[:answer.Start]+item.Insert)
	}
	return filters
}

// hinted returns the filters that the hints of a page offer.
func (f *fixture) hinted(filter string) (offers []string) {
	f.t.Helper()
	for n := range f.get("/?q=" + url.QueryEscape(filter)).want(http.StatusOK).html().Descendants() {
		if n.Data == "a" && hasClass(n.Parent.Parent, "near") {
			offers = append(offers, strings.TrimSpace(text(n)))
		}
	}
	return offers
}

// fillWithTables stores orders with a context. Only the oldest has died, and only the next has a coupon.
func (f *fixture) fillWithTables() {
	for i := range 300 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", "acme")
			e.Nested("context", func(e *encode.Encoder) {
				e.Str("channel", []string{"web", "ios"}[i%2])
				e.Str("service.name", "checkout")
				e.Str("queue", "fast")
				e.Nested("user", func(e *encode.Encoder) {
					e.Str("id", "u7")
					e.Str("home_locale", "de")
					if i == 1 {
						e.Str("coupon", "X1")
					}
				})
			})
			if i == 0 {
				e.Array("x-death", func(e *encode.Encoder) {
					for _, reason := range []string{"expired", "rejected"} {
						e.Nested("", func(e *encode.Encoder) {
							e.Str("reason", reason)
							e.Str("queue", "orders")
						})
					}
				})
			}
		})})
	}
}

func TestTheSearchBox_CompletesANestedField(t *testing.T) {
	f := newFixture(t)
	f.fillWithTables()

	for typed, want := range map[string]string{
		"channel":                       `"context".channel`,
		"tenant = acme AND NOT CHANN":   `tenant = acme AND NOT "context".channel`,
		"chan":                          `"context".channel, $exchange, $failure.exchange`,
		`"chan`:                         `"context".channel`,
		"locale":                        `"context".user.home_locale`,
		"homeLoc":                       `"context".user.home_locale`,
		"coup":                          `"context".user.coupon`,
		"service.n":                     `"context"."service.name"`,
		"context.ch":                    `"context".channel`,
		`"tenant" = a OR ("context".ch`: `"tenant" = a OR ("context".channel`,
		`"context".user.`:               `"context".user.id, "context".user.home_locale`,
		"reason":                        "x-death[*].reason, $failure.reason",
		"x-death[*].":                   "x-death[*].reason, x-death[*].queue",
		"x-death[1].qu":                 "x-death[1].queue",
		"$chan":                         "$exchange, $failure.exchange",
		"tenant = chan":                 "",
		"tenant LIKE chan":              "",
	} {
		if got := strings.Join(f.completed(typed), ", "); got != want {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}

	f.get("/api/complete?q=chan").wantText(`"items":[{"insert":"\"context\".channel","name":"channel","meaning":"nested field","count":0}]`)
	f.get("/api/complete?q=locale").wantText(`"items":[]`)
}

func TestAMissingHeaderLeadsToTheNestedField(t *testing.T) {
	f := newFixture(t)
	f.fillWithTables()

	for filter, want := range map[string]string{
		"channel":                         `EXISTS("context".channel)`,
		"coupon:X1":                       `"context".user.coupon = X1`,
		"chan":                            "",
		"channel = web":                   `"context".channel = web`,
		"Channel IS NULL":                 `"context".channel IS NULL`,
		"tenant = acme AND NOT channel":   `tenant = acme AND NOT "context".channel`,
		"coupon = X1":                     `"context".user.coupon = X1`,
		"user.home_locale = de":           `"context".user.home_locale = de`,
		"user.id = u7":                    `$user_id = u7, "context".user.id = u7`,
		`"user".id = u7`:                  `"context".user.id = u7`,
		"service.name = checkout":         `"context"."service.name" = checkout`,
		"reason != rejected":              "$failure.reason <> rejected, NOT x-death[*].reason = rejected",
		"queue = orders":                  `$failure.queue = orders, $queue = orders, "context".queue = orders, x-death[*].queue = orders`,
		`"context".channel = web`:         "",
		"tenant = acme AND NOT x-unknown": "",
	} {
		if got := strings.Join(f.hinted(filter), ", "); got != want {
			t.Errorf("%s: got %s, want %s", filter, got, want)
		}
	}
}

func TestAFieldIsFoundAmongThousands(t *testing.T) {
	const keys, completions = 3000, 12
	f := newFixture(t)
	f.add(message{headers: encode.Table(func(e *encode.Encoder) {
		for i := range 2 * completions {
			e.Str(fmt.Sprint("status-", i), "x")
		}
		e.Nested("jobs", func(e *encode.Encoder) {
			for i := range keys {
				e.Nested(fmt.Sprint("job", i), func(e *encode.Encoder) { e.Str("status", "done") })
			}
			e.Str("job", "last")
		})
	})})

	for typed, want := range map[string]string{"job2999": `"jobs".job2999`, "job": `"jobs".job`, "status": `"jobs".job0.status`} {
		if got := f.completed(typed); len(got) > completions || !slices.Contains(got, want) {
			t.Errorf("%s: got %q, want %s among at most %d", typed, got, want, completions)
		}
	}
	if got := f.hinted("status = done"); len(got) != 3 {
		t.Errorf("got the offers %q, want three", got)
	}
}

func TestNoNameInARedactedTableIsOffered(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact, _ = archive.ParseRedaction("secrets,token") })
	secret := func(e *encode.Encoder) { e.Str("pin", "1234") }
	f.add(message{headers: encode.Table(func(e *encode.Encoder) {
		e.Nested("secrets", secret)
		e.Nested("auth", func(e *encode.Encoder) {
			e.Array("secrets", func(e *encode.Encoder) { e.Nested("", secret) })
			e.Str("token", "hunter")
			e.Str("login", "shop")
		})
	})})

	for typed, want := range map[string]string{
		"pin": "", `"***`: "", `"secrets".`: "", `"auth".secrets[*].`: "", `"auth".`: `"auth".secrets, "auth".token, "auth".login`,
	} {
		if got := strings.Join(f.completed(typed), ", "); got != want {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}
	for filter, want := range map[string]string{"pin = 1234": "", `"***" = 1234`: "", "login = shop": `"auth".login = shop`} {
		if got := strings.Join(f.hinted(filter), ", "); got != want {
			t.Errorf("%s: got %s, want %s", filter, got, want)
		}
	}
}
