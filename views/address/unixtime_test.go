package address

import (
	"net/url"
	"testing"
)

func TestARangeTakesATimestamp(t *testing.T) {
	for given, want := range map[string]string{
		"1799024039":          "2027-01-04T00:53:59Z",
		" 1799024039 ":        "2027-01-04T00:53:59Z",
		"1799024039.25":       "2027-01-04T00:53:59.25Z",
		"1799024039007":       "2027-01-04T00:53:59.007Z",
		"1799024039000007":    "2027-01-04T00:53:59.000007Z",
		"1799024039000000007": "2027-01-04T00:53:59.000000007Z",
		"20270104":            "",
		"20270104005359":      "",
		"-1799024039":         "",
		"16:53:59":            "",
	} {
		s, bad := Parse(url.Values{"from": {given}, "to": {given}, "tz": {"Asia/Tokyo"}})
		if moment(s.From) != want || moment(s.To) != want || (len(bad) > 0) != (want == "") {
			t.Errorf("%q: got %v to %v with the invalid parameters %q, want %q", given, s.From, s.To, bad, want)
		}
	}
}
