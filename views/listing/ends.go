package listing

import (
	"strings"

	"github.com/headerglass/headerglass/views/kit"
)

// takeEnds removes the ellipses of an excerpt, and returns the markup of what they stand for. Only the browser knows
// how much room there is, so it gets all of the value, and shows as much of these ends as fits.
// It changes nothing if the excerpt is not one piece of the value.
func (e *Excerpt) takeEnds(value []byte) (start, end string) {
	before, hasStart := strings.CutPrefix(e.Before, "…")
	after, hasEnd := strings.CutSuffix(e.After, "…")
	if !hasStart && !hasEnd {
		return "", ""
	}

	whole, middle := string(value), before+e.Match+after
	from := 0
	if hasStart && hasEnd {
		from = strings.LastIndex(whole[:max(len(whole)-1, 0)], middle)
	} else if hasStart {
		from = len(whole) - len(middle)
	}
	if from < 0 || !strings.HasPrefix(whole[from:], middle) || kit.VisibleText(value) != whole {
		return "", ""
	}

	e.Before = before
	e.After = after
	return kit.EndsHTML(whole, from, from+len(middle))
}
