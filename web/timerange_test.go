package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"testing"
)

func TestAnEmptyRangeLinksToItsWholeDay(t *testing.T) {
	f := fixtureWith(t, []message{{}, {}})
	refusal := f.get("/?from=2026-03-01&to=2026-03-01&q=%24seq+%3E+1", "Accept", "text/html").want(http.StatusBadRequest)
	link, _ := attr(find(refusal.html(), "class", "button"), "href")
	if rows := sortedRows(f.get("/" + link).want(http.StatusOK)); rows != "2" {
		t.Errorf("%s has the rows %q, want 2", link, rows)
	}
}

func TestTheTimeFieldsTakeWhatTheServerReads(t *testing.T) {
	f := fixtureWith(t, []message{{}, {}})
	field := find(f.get("/").html(), "name", "to")
	pattern, _ := attr(field, "pattern")
	takes := regexp.MustCompile("^(?:" + pattern + ")$").MatchString

	second := strconv.FormatInt(noon.Unix()+1, 10)
	for _, given := range []string{second, " " + second + " ", second + "000", second + ".000", "2026-03-01 12:00:01"} {
		if rows := sortedRows(f.get("/?to=" + url.QueryEscape(given))); rows != "1" || !takes(given) {
			t.Errorf("%q: got the rows %q, and the field takes it: %v, want 1 and true", given, rows, takes(given))
		}
	}

	const missing = "A time of day needs its date"
	for _, given := range []string{"12:00:01", "12:00:01.000", "20260301", second + "0"} {
		f.get("/?to=" + url.QueryEscape(given)).want(http.StatusBadRequest).wantText(missing)
		if title, _ := attr(field, "title"); takes(given) || title[:len(missing)] != missing {
			t.Errorf("%q: the field takes it: %v, and says %q, want a refusal with %q", given, takes(given), title, missing)
		}
	}
}

func TestAnEmptyRangeIsQuotedInTheBrowsersZone(t *testing.T) {
	refusal := fixtureWith(t, []message{{}}).
		get("/?from=2026-03-01T17:00:00Z&to=2026-03-01T15:00:00Z", "Accept", "text/html", "Cookie", "headerglass-zone=America/New_York")
	refusal.want(http.StatusBadRequest).wantText("its start, 2026-03-01 12:00", "its end, 2026-03-01 10:00", "from=2026-03-01T05%3A00%3A00Z")
}

func TestAPresetReplacesATimeThatIsNotValid(t *testing.T) {
	fixtureWith(t, []message{{}}).get("/?from=yesterday&to=x&last=1h").want(http.StatusOK)
}

func TestARangeWithoutMatchesNamesItsTime(t *testing.T) {
	f := fixtureWith(t, []message{{}})
	for query, want := range map[string]string{
		"time=event":          "failed or was published in this time range.",
		"time=received":       "was received in this time range.",
		"time=sent&q=a+%3D+1": "was published in this time range and matches the filter",
	} {
		f.get("/?view=list&to=2020-01-01&" + query).wantText(want)
	}
}
