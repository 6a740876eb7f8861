package action

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

// censor keeps what an explorer redacts out of the plans and reports that the explorer shows. An action reads
// whole messages from the queue, so it knows their ids, origins and causes even where the explorer does not.
// A nil censor hides nothing.
type censor struct {
	redaction *archive.Redaction

	mu     sync.Mutex
	copies sources.Batch
	queues map[string]bool // the targets whose names come from redacted values
}

const censored = "(redacted)"

func newCensor(r *archive.Redaction) *censor {
	if r == nil {
		return nil
	}
	return &censor{redaction: r, copies: sources.Batch{Redact: r}, queues: map[string]bool{}}
}

// shown returns m as the explorer may show it.
func (c *censor) shown(m archive.Message) archive.Message {
	if c == nil {
		return m
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	shown, _ := copyInto(&c.copies, m) // it cannot be evicted before it is returned
	return shown
}

// nameOf names a message by its position in the queue, and by its id if it has one that may be shown.
func (c *censor) nameOf(m archive.Message) string {
	if id, ok := m.Header().Property("message_id"); ok && !c.shown(m).RemovedWithin(id.Offset, id.End) {
		name := strconv.AppendUint(append(make([]byte, 0, 64), '#'), m.Seq(), 10)
		return string(strconv.AppendQuote(append(name, ' '), string(id.Raw)))
	}
	return fmt.Sprintf("#%d", m.Seq())
}

// censorOrigin takes the origin that was found by the trail of m, or the reason why there is none. If that
// depends on a redacted value, the origin's name is hidden from now on, and the reason is returned without names.
func (p *preparer) censorOrigin(m archive.Message, whole *trail, origin, reason string) string {
	c := p.censor
	if c == nil {
		return reason
	}
	shown := p.trailOf(c.shown(m))
	if whole.overruled {
		p.overruleGuesses(shown)
	}

	switch {
	case slices.Equal(shown.places(p.Queue), whole.places(p.Queue)):
	case reason != "":
		return regexp.MustCompile(`"(?:[^"\\]|\\.)*"`).ReplaceAllString(reason, censored)
	case !slices.Contains(shown.queues(), origin):
		c.mu.Lock()
		defer c.mu.Unlock()
		c.queues[origin] = true
	}
	return reason
}

// queues returns the names of queues that the message records.
func (t *trail) queues() (names []string) {
	if t.failure != nil {
		names = append(names, t.failure.Queue)
	}
	for _, d := range t.deaths {
		names = append(names, d.queue)
	}
	return append(names, t.redrivenTo, t.redrivenFrom, t.overruledOrigin)
}

// places returns every name from which an origin can be derived.
func (t *trail) places(reading string) []string {
	names := append(t.queues(), t.originalKey(reading))
	if t.failure != nil {
		names = append(names, t.failure.Exchange)
	}
	for _, d := range t.deaths {
		names = append(names, d.key)
	}
	return names
}

// lines returns the lines without the hidden names of queues. It works on the finished text, because the errors
// of the broker name queues too: in single quotes, or as the end of the name of the queue's own exchange.
func (c *censor) lines(lines ...string) []string {
	if c == nil {
		return lines
	}
	c.mu.Lock()
	names := slices.Collect(maps.Keys(c.queues))
	c.mu.Unlock()
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) }) // one may begin with another
	var pairs []string
	for _, name := range names {
		quoted := strconv.Quote(name)
		pairs = append(pairs, quoted, censored, "'"+name+"'", censored,
			ownExchangePrefix+name, ownExchangePrefix+censored,
			ownExchangePrefix+quoted[1:len(quoted)-1], ownExchangePrefix+censored)
	}
	replacer, out := strings.NewReplacer(pairs...), make([]string, len(lines))
	for i, line := range lines {
		out[i] = replacer.Replace(line)
	}
	return out
}

// names is lines for the bare names of queues.
func (c *censor) names(queues []string) []string {
	if c == nil {
		return queues
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	shown := slices.Clone(queues)
	for i, name := range shown {
		if c.queues[name] {
			shown[i] = censored
		}
	}
	return shown
}
