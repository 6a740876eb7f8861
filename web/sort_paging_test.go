package web

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// sortedPage returns the keys of a page's messages as SOURCE:SEQ, and its "next" as it is written.
func (f *fixture) sortedPage(url string) (keys []string, next string) {
	f.t.Helper()
	var page struct {
		Messages []struct {
			Source string
			Seq    int
		}
		Next json.RawMessage
	}
	if err := json.Unmarshal(f.get(url).want(http.StatusOK).body, &page); err != nil {
		f.t.Fatal(err)
	}
	for _, m := range page.Messages {
		keys = append(keys, fmt.Sprintf("%s:%d", m.Source, m.Seq))
	}
	return keys, string(page.Next)
}

// followNext returns the messages of all pages. "next" is passed as param, which starts as first.
func (f *fixture) followNext(url, param, first string) (all []string) {
	f.t.Helper()
	for cursor := first; cursor != "null"; {
		var keys []string
		keys, cursor = f.sortedPage(url + "&" + param + "=" + strings.Trim(cursor, `"`))
		if all = append(all, keys...); len(keys) == 0 || len(all) > 10_000 {
			f.t.Fatalf("%s: a page of %d after %d messages", url, len(keys), len(all))
		}
	}
	return all
}

// sortRow is a message of these tests. A negative b is a missing header.
type sortRow struct {
	source          string
	seq, a, b, time int
}

func newSortRow(source string, seq, time int) sortRow {
	return sortRow{source, seq, time * 7 % 5, time*13%11 - 1, time}
}

// sortOrders returns sorts, each with a model of it.
func sortOrders() map[string]func(x, y sortRow) int {
	missingLast := func(x, y sortRow) int { return cmp.Compare(min(y.b, 0), min(x.b, 0)) }
	return map[string]func(x, y sortRow) int{
		"a":           func(x, y sortRow) int { return x.a - y.a },
		"b:desc":      func(x, y sortRow) int { return cmp.Or(missingLast(x, y), y.b-x.b) },
		"a:desc,b":    func(x, y sortRow) int { return cmp.Or(y.a-x.a, missingLast(x, y), x.b-y.b) },
		"none,a,$seq": func(x, y sortRow) int { return cmp.Or(x.a-y.a, x.seq-y.seq) },
		"$seq":        func(x, y sortRow) int { return x.seq - y.seq },
		"$seq:desc":   func(x, y sortRow) int { return y.seq - x.seq },
		"$received":   func(x, y sortRow) int { return x.time - y.time },
	}
}

func sortedKeys(rows []sortRow, order func(x, y sortRow) int) (keys []string) {
	newestFirst := func(x, y sortRow) int { return cmp.Or(order(x, y), y.time-x.time) }
	for _, r := range slices.SortedFunc(slices.Values(rows), newestFirst) {
		keys = append(keys, fmt.Sprintf("%s:%d", r.source, r.seq))
	}
	return keys
}

func (f *fixture) addSortRows(n int) (rows []sortRow) {
	for range n {
		r := newSortRow("", f.stored+1, f.stored)
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Int64("a", int64(r.a))
			if r.b >= 0 {
				e.Int64("b", int64(r.b))
			}
		})})
		rows = append(rows, r)
	}
	return rows
}

func TestSortedAPI_NextGivesEveryMatchInOrder(t *testing.T) {
	testtier.Long(t)
	// Small segments are sealed, and are then sorted through their columns.
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.SegmentBytes = 64 << 10 })
	rows := f.addSortRows(3000)
	odd := slices.DeleteFunc(slices.Clone(rows), func(r sortRow) bool { return r.a != 1 && r.a != 3 })
	for sort, order := range sortOrders() {
		for _, c := range []struct {
			query, param, first string
			want                []sortRow
		}{
			{"", "before", "", rows},
			{"&q=a+IN+(1,3)", "before", "", odd},
			{"", "after", "0", rows},
			{"", "before", "1001", rows[:1000]},
			{"", "after", "2000", rows[2000:]},
			{"&after=2000", "before", "", rows[2000:]},
		} {
			got := f.followNext("/api/messages?limit=250&sort="+sort+c.query, c.param, c.first)
			if want := sortedKeys(c.want, order); !slices.Equal(got, want) {
				t.Errorf("sort=%s%s&%s=%s: %d messages, want %d, or another order",
					sort, c.query, c.param, c.first, len(got), len(want))
			}
		}
	}
	page := f.get("/?limit=3&sort=a:desc,b").want(http.StatusOK).wantText("sorted by a:desc, then b")
	got, want := ":"+strings.Join(page.rows(), " :"), sortedKeys(rows, sortOrders()["a:desc,b"])[:3]
	if got != strings.Join(want, " ") {
		t.Errorf("the page has %s, want %s", got, want)
	}
	if n := f.FullDecodes(); n != 0 {
		t.Errorf("%d full decodes", n)
	}
}

func TestSortedAPI_SeveralSources(t *testing.T) {
	f := newSeveral(t, 0)
	var rows []sortRow
	for i := range 90 {
		r := newSortRow([]string{"orders", "payments.dlq", "audit"}[i%3], i/3+1, i)
		headers := []string{"a", strconv.Itoa(r.a)}
		if r.b >= 0 {
			headers = append(headers, "b", strconv.Itoa(r.b))
		}
		f.addTo(i%3, headers...)
		rows = append(rows, r)
	}
	for sort, order := range sortOrders() {
		for _, limit := range []string{"1", "7", "90"} {
			got := f.followNext("/api/messages?limit="+limit+"&sort="+sort, "before", "")
			if want := sortedKeys(rows, order); !slices.Equal(got, want) {
				t.Errorf("sort=%s&limit=%s:\n%v, want\n%v", sort, limit, got, want)
			}
		}
	}
	_, next := f.sortedPage("/api/messages?limit=1&sort=a")
	if next[0] != '"' {
		t.Errorf("next of several sources is %s, want a string", next)
	}
	f.get("/s/orders/api/messages?sort=a&before=" + strings.Trim(next, `"`)).want(http.StatusBadRequest)
}

func TestSortedAPI_CursorOutlivesItsMessage(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.MaxBytes, a.SegmentBytes = 256<<10, 64<<10 })
	rows := f.addSortRows(100)
	const url = "/api/messages?limit=1000&sort=a,$seq"
	_, next := f.sortedPage("/api/messages?limit=30&sort=a,$seq") // ends among those with a = 1
	if n, err := strconv.ParseUint(next, 10, 53); err != nil || n == 0 {
		t.Fatalf("next is %s, want an integer that JavaScript can hold", next)
	}
	rows = append(rows, f.addSortRows(8000)...)
	f.get("/api/messages/100").want(http.StatusGone)
	rows = slices.DeleteFunc(rows[f.archive.Snapshot().First()-1:], func(r sortRow) bool { return r.a == 0 })
	got := f.followNext(url, "before", next)
	if want := sortedKeys(rows, sortOrders()["none,a,$seq"]); !slices.Equal(got, want) {
		t.Errorf("%d messages, want %d, or another order", len(got), len(want))
	}
	f.get("/api/messages?sort=b&before=" + next).want(http.StatusBadRequest).wantText("another sort")
	newFixture(t).get(url + "&before=" + next).want(http.StatusGone).wantText("has expired")
}

func TestSortedAPI_InvalidKeys(t *testing.T) {
	f := newFixture(t)
	for sort, want := range map[string]string{
		"a,b,c,d,e": "at most 4 keys", "a,(": "The column ( is not valid", ":desc,a": "is not valid",
	} {
		f.get("/api/messages?sort=" + sort).want(http.StatusBadRequest).wantText(want)
	}
}
