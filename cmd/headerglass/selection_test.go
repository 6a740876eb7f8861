package main

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// deadLettersOfFourDays returns an export with four failures on each day from 1 to 4 March 2026.
func deadLettersOfFourDays(t *testing.T) (file string) {
	t.Helper()
	var dump strings.Builder
	for i := range 16 {
		died := time.Date(2026, 3, 1+i/4, 10+i%4, 0, 0, 0, time.UTC)
		fmt.Fprintf(&dump, `{"payload":"","payload_encoding":"string","properties":{"headers":{"ctx":"{\"tenant\":\"acme\"}",`+
			`"x-death":[{"queue":"orders","reason":"rejected","count":1,"time":%d}]}}}`+"\n", died.Unix())
	}

	file = filepath.Join(t.TempDir(), "dead.jsonl")
	asked(t, dump.String(), "export", "-", "--out", file)
	return file
}

func TestReplayedDeadLettersHaveTheClockOfTheirQueue(t *testing.T) {
	t.Parallel()
	site := replayFiles(t, deadLettersOfFourDays(t)).site
	awaitMatches(t, site, "x-death", 16)

	list := pageText(t, site+"/")
	if bars := strings.Count(list, `tabindex="-1"><title>`); bars < 4 {
		t.Errorf("the chart has %d bars, want some for each day", bars)
	}

	// The form of the time range sends the clock that the page has chosen.
	clock := inPage(list, `<option value="(\w+)" selected`)
	day := pageText(t, site+"/?from=2026-03-02&to=2026-03-03&time="+clock)
	if got := inPage(day, `id="total".*?<strong>\s*(\d+)`); got != "4" {
		t.Errorf("a day on the clock %q has %q messages, want 4", clock, got)
	}
}

func TestARangeThatCannotBeMeantNamesItsCause(t *testing.T) {
	t.Parallel()
	file := deadLettersOfFourDays(t)
	site := replayFiles(t, file).site

	for _, tc := range []struct{ from, to, want string }{
		{"2026-03-02", "2026-03-02", "its end is excluded. The whole day is from 2026-03-02 to 2026-03-03"},
		{"2026-03-02T14:00", "2026-03-02T09:00", "2026-03-02 14:00, is after its end, 2026-03-02 09:00; swap them. The whole day is from 2026-03-02 to 2026-03-03"},
		{"2026-03-31", "2026-03-02", "Those whole days are from 2026-03-02 to 2026-04-01"},
		{"1h", "2026-03-02", "is after its end, 2026-03-02; swap them."},
		{"2027-02-30", "2027-03-02", "February 2027 has 28 days"},
		{"2026-03-02", "2026-13-02", "there is no month 13"},
		{"2026-03-02", "2026-03-02T24:00", "a day has no 24:00"},
	} {
		for _, command := range [][]string{{"query", "--count"}, {"export", "--out", "-"}} {
			code, out, errs := runCLI(t, "", append(command, file, "--from", tc.from, "--to", tc.to)...)
			if code != exitUsage || out != "" || !strings.Contains(errs, tc.want) {
				t.Errorf("%s from %s to %s: exit code %d: %s%s, want %s", command[0], tc.from, tc.to, code, out, errs, tc.want)
			}
		}
		for _, path := range []string{"/", "/failures", "/api/count", "/export.jsonl"} {
			wantSaid(t, string(get(t, site+path+"?from="+tc.from+"&to="+tc.to, http.StatusBadRequest)), tc.want)
		}
	}

	_, _, errs := runCLI(t, "", "query", file, "-q", "$time > 2027-02-30")
	wantSaid(t, errs, "February 2027 has 28 days")

	if got := asked(t, "", "query", file, "--count", "--from", "1772409600", "--to", "1772496000000"); got != "4\n" {
		t.Errorf("a day between two timestamps has %s messages, want 4", got)
	}
}

func TestARangeThatEndsOnADateGetsAHint(t *testing.T) {
	t.Parallel()
	file := deadLettersOfFourDays(t)
	for filter, want := range map[string][2]string{
		"$failure.time BETWEEN 2026-03-02 AND 2026-03-03": {"4\n", "8\n"},
		"$failure.time <= 2026-03-03":                     {"8\n", "12\n"},
	} {
		_, out, errs := runCLI(t, "", "query", file, "--count", "-q", filter)
		hint, offer, _ := strings.Cut(errs, "Did you mean: ")
		wantSaid(t, hint, "2026-03-03 is midnight at the start of that day")
		if got := [2]string{out, asked(t, "", "query", file, "--count", "-q", offer)}; got != want {
			t.Errorf("%s, and then %s: got %q, want %q", filter, offer, got, want)
		}
	}
}

func TestNodeATimeRangeSaysHowManyMessagesHaveNoTime(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("tasks", nil)
	a.put("", "tasks", 0, 50)
	a.put("", "tasks", 50, 53, func(m *amqp.Publishing) { m.Timestamp = time.Now().Add(-time.Hour) })
	a.untilWaiting(t, "tasks", 53)

	expect := func(source ...string) {
		for _, tc := range []struct {
			flags     string
			code      int
			out, says string
		}{
			{"--count|--to|10m", exitIncomplete, "3\n", "50 messages have no time, so the time range leaves them out"},
			{"--to|10m|-q|i < 7", exitIncomplete, "", "7 messages have no time"},
			{"--count|--from|10m", exitOK, "50\n", "50 messages have no time, and are in the time range"},
			{"--count|--from|2099-01-01", exitOK, "0\n", ""}, // they are older than their reading
			{"--count|--to|10m|-q|$no_time = false", exitOK, "3\n", ""},
		} {
			code, out, errs := runCLI(t, "", append(append([]string{"query"}, source...), strings.Split(tc.flags, "|")...)...)
			if code != tc.code || out != tc.out || !strings.Contains(errs, tc.says) || (tc.says == "") == strings.Contains(errs, "no time") {
				t.Errorf("%q with %s: exit code %d: %s%s, want %+v", source, tc.flags, code, out, errs, tc)
			}
		}
	}

	expect(a.url, "tasks", "--management", "off")
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := filepath.Join(a.dir, "tasks."+format)
		asked(t, "", "export", a.url, "tasks", "--management", "off", "--out", file)
		expect(file)
		if code, _, errs := runCLI(t, "", "export", file, "--to", "10m", "--out", "-"); code != exitIncomplete {
			t.Errorf("an export of %s: exit code %d: %s", file, code, errs)
		}
	}

	history := t.TempDir()
	site, end := startPicking(t, "--amqp", a.url, "--queue", "tasks", "--mode", "drain", "--history", history)
	awaitRead(t, site, 53)
	expect("--server", site)
	wantSaid(t, pageText(t, site+"/?time=event&to=2020-01-01"), "50 messages have no time")
	wantSaid(t, pageText(t, site+"/export.jsonl?time=event&to="+time.Now().UTC().Add(-time.Minute).Format(time.RFC3339)), "incomplete (untimed)")
	end()

	expect(history)
	expectNoTime(t, replayFiles(t, history).site, "/?view=list", 50)
}

func TestNodeAQueuesRecordedNameIsOffered(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("shop:orders", nil)
	a.put("", "shop:orders", 0, 2)
	a.untilWaiting(t, "shop:orders", 2)
	file := a.saveAndPurge("orders.jsonl", map[string]int{"shop:orders": 2}, "shop:orders")

	for filter, want := range map[string]string{"$queue = 'shop:orders'": "2\n", "$queue != 'shop:orders'": "0\n"} {
		_, _, errs := runCLI(t, "", "query", file, "--count", "-q", filter)
		_, offer, offered := strings.Cut(errs, "Did you mean: ")
		if got := asked(t, "", "query", file, "--count", "-q", offer); !offered || got != want {
			t.Errorf("%s: %s selects %s, want %s", filter, errs, got, want)
		}
	}
}

func TestEveryPageOfAFilterHasItsHints(t *testing.T) {
	t.Parallel()
	site := replayFiles(t, deadLettersOfFourDays(t)).site
	awaitMatches(t, site, "x-death", 16)

	for _, path := range []string{"/", "/m/1", "/failures", "/kinds", "/api/count"} {
		for filter, want := range map[string]string{"ctx.tenant IS NULL": "ctx is a string", "$time <= 2026-03-03": "is midnight"} {
			if page := pageText(t, site+path+"?typed=1&q="+url.QueryEscape(filter)); !strings.Contains(page, want) {
				t.Errorf("%s with %s does not say %q", path, filter, want)
			}
		}
	}
}
