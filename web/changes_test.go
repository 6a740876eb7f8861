package web

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// fillChanges stores 200 messages, one a second. In the second hundred retry is there half of the
// time, version is the text "2" and no longer the integer 1, region is north less often, and legacy
// is gone. id is another one in each message, even alternates before and after.
func (f *fixture) fillChanges() {
	for i := range 200 {
		after := i >= 100
		f.add(message{
			exchange: "orders", key: "placed", props: []wire.Property{{Name: "app_id", Raw: []byte("shop")}},
			headers: encode.Table(func(e *encode.Encoder) {
				e.Str("id", fmt.Sprint(i))
				e.Str("even", fmt.Sprint(i%2 == 0))
				if after {
					e.Str("version", "2")
				} else {
					e.Int32("version", 1)
					e.Str("legacy", "yes")
				}
				if after && i%2 == 0 {
					e.Bool("retry", true)
				}
				if !after && i%10 != 0 || after && i%10 < 2 {
					e.Str("region", "north")
				} else {
					e.Str("region", "south")
				}
			}),
		})
	}
}

func TestChanges(t *testing.T) {
	f := newFixture(t)
	f.fillChanges()
	for _, tt := range []struct {
		ask  string
		want []string
	}{
		{"since=2026-03-01T12:01:40Z", []string{
			"legacy disappeared −100 0% 0 100% 100",
			"version as I int32 disappeared −100 0% 0 100% 100",
			"version as S longstr appeared +100 100% 100 0% 0",
			"version = S 2 appeared +100 100% 100 0% 0",
			"version = I 1 disappeared −100 0% 0 100% 100",
			"region = S north changed −70 20% 20 90% 90",
			"region = S south changed +70 80% 80 10% 10",
			"retry appeared +50 50% 50 0% 0",
		}},
		{"since=2026-03-01T12:00:50Z&to=2026-03-01T12:01:40Z", nil},
		{"q=region+%3D+south&against=region+%3D+north&from=2026-03-01T12:01:40Z", []string{
			"region = S north disappeared −100 0% 0 100% 20",
			"region = S south appeared +100 100% 80 0% 0",
		}},
	} {
		t.Run(tt.ask, func(t *testing.T) {
			f := f.in(t)
			r := f.get("/kinds?" + tt.ask).want(http.StatusOK)
			got := tableLines(r, "changes")
			slices.Sort(got)
			want := slices.Sorted(slices.Values(tt.want))
			if !slices.Equal(got, want) {
				t.Errorf("\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		})
	}
	if n := f.FullDecodes(); n != 0 {
		t.Errorf("%d tables were decoded", n)
	}
}

// The largest difference comes first, a header before what it has, and each leads to its messages.
func TestChangesLead(t *testing.T) {
	f := newFixture(t)
	f.fillChanges()
	r := f.get("/kinds?since=2026-03-01T12:01:40Z").want(http.StatusOK)
	got := tableLines(r, "changes")
	if len(got) != 8 || !strings.HasPrefix(got[0], "legacy disappeared") || !strings.HasPrefix(got[7], "retry appeared") {
		t.Fatalf("%q", got)
	}
	lead := map[string]int{}
	for n := range find(r.html(), "class", "changes").Descendants() {
		if href, ok := attr(n, "href"); ok {
			lead[strings.Join(strings.Fields(text(n)), " ")] = len(f.get(href + "&limit=1000").want(http.StatusOK).rows())
		}
	}
	for _, want := range []struct {
		what string
		rows int
	}{{"legacy", 100}, {"retry", 50}, {"region = S north", 20}} {
		t.Run(want.what, func(t *testing.T) {
			if got := lead[want.what]; got != want.rows {
				t.Errorf("leads to %d messages, want %d of %v", got, want.rows, lead)
			}
		})
	}
	f.get("/kinds?since=2026-03-01T12:10:00Z").want(http.StatusOK).wantText("nothing to compare")
}

// Numbers of orders are new ones all the time, and each is in several messages: that is no news.
func TestWhatAlwaysChangesIsNoNews(t *testing.T) {
	f := newFixture(t)
	for i := range 200 {
		f.add(message{exchange: "orders", headers: encode.Table(func(e *encode.Encoder) {
			e.Str("order", fmt.Sprint(i/9))
			e.Str("version", fmt.Sprint(i/100))
		})})
	}
	got := tableLines(f.get("/kinds?since=2026-03-01T12:01:40Z").want(http.StatusOK), "changes")
	slices.Sort(got)
	if want := []string{"version = S 0 disappeared −100 0% 0 100% 100", "version = S 1 appeared +100 100% 100 0% 0"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestChangesNameABodyFieldAndNoDate(t *testing.T) {
	f := newFixture(t)
	for i := range 200 {
		f.add(message{
			exchange: "orders", body: fmt.Appendf(nil, `{"currency":%q}`, []string{"EUR", "CHF"}[i/100]),
			headers: encode.Table(func(e *encode.Encoder) { e.Str("booked", fmt.Sprint("2026-03-0", 1+i/100)) }),
		})
	}

	got := tableLines(f.get("/kinds?since=2026-03-01T12:01:40Z").want(http.StatusOK), "changes")
	if want := []string{"$body.currency = CHF appeared +100 100% 100 0% 0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
