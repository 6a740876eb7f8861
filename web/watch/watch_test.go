package watch

import (
	"strings"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	for _, tt := range []struct {
		text, filter string
		above        Rate
	}{
		{"poison=malformed()", "malformed()", Rate{}},
		{"poison=malformed() above 5/m", "malformed()", Rate{5, time.Minute}},
		{"eu.1=tenant = acme AND retries > 3  above 0/h", "tenant = acme AND retries > 3", Rate{0, time.Hour}},
		{"all= above 100/s", "", Rate{100, time.Second}},
		{"all=", "", Rate{}},
		{"quoted=note = 'far above 5/m'", "note = 'far above 5/m'", Rate{}},
		{"header=above = 5", "above = 5", Rate{}},
	} {
		w, err := Parse(tt.text)
		if err != nil {
			t.Errorf("%s: %v", tt.text, err)
			continue
		}
		if got := w.Filter.String(); got != tt.filter || w.Above != tt.above {
			t.Errorf("%s: %s above %v, want %s above %v", tt.text, got, w.Above, tt.filter, tt.above)
		}
	}
	for text, want := range map[string]string{
		"malformed()":                 "such as poison=malformed()",
		"tenant = acme":               "such as poison=malformed()",
		"=x":                          "such as poison=malformed()",
		"p=malformed() above 5":       `p: "5" is not a valid rate: use a value such as above 5/m`,
		"p=malformed() above -1/m":    `"-1/m" is not a valid rate`,
		"p=malformed() above 5/d":     `"5/d" is not a valid rate`,
		"p=tenant = = acme above 5/m": "p: the filter tenant = = acme is not valid at character 10: ",
		"p=$userid":                   "$user_id",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

// A rate of a second is that of the last minute: 100/s is 6,000 in it.
func TestRate(t *testing.T) {
	for text, want := range map[string]uint64{"100/s": 6000, "5/m": 5, "5/h": 5, "0/m": 0} {
		r, ok := parseRate(text)
		if !ok || r.most() != want || r.String() != text {
			t.Errorf("%s: %v, %d in %v, want %d", text, r, r.most(), r.Span(), want)
		}
	}
}

func TestWindow(t *testing.T) {
	w := window{unit: time.Second}
	start := time.Unix(1_000_000, 0)
	w.add(start, 3)
	w.add(start.Add(30*time.Second), 4)
	for _, tt := range []struct {
		after time.Duration
		want  uint64
	}{{0, 7}, {59 * time.Second, 7}, {60 * time.Second, 4}, {89 * time.Second, 4}, {90 * time.Second, 0}} {
		if got := w.sum(start.Add(tt.after)); got != tt.want {
			t.Errorf("after %v: %d, want %d", tt.after, got, tt.want)
		}
	}
}
