package broker

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// suggestionTimeout limits how long an error is held back for the sake of a suggestion.
const suggestionTimeout = 5 * time.Second

// NearestQueue returns the queue that a mistyped name probably means. It returns "" if the queue exists, if no name
// is similar, or without the management API, which it looks for if cfg.SeekManagement is set.
func NearestQueue(ctx context.Context, cfg Config, name string) string {
	ctx, cancel := context.WithTimeout(ctx, suggestionTimeout)
	defer cancel()

	cfg.Hosts = cmp.Or(cfg.Hosts, &Hosts{})
	cfg.Logger = nil
	l, err := NewLister(cfg)
	if err != nil || l.Management(ctx) != nil {
		return ""
	}

	var queues []struct{ Name string }
	query := url.Values{"columns": {"name"}, "disable_stats": {"true"}}
	if l.api().Get(ctx, query, &queues, "the queues", "queues", l.vhost) != nil {
		return ""
	}

	names := make([]string, len(queues))
	for i, q := range queues {
		names[i] = q.Name
	}
	return similarName(name, names)
}

// similarName ignores case. A name is similar if a third of it differs at most, or if it has the typed one in it.
func similarName(typed string, names []string) (best string) {
	if slices.Contains(names, typed) { // RabbitMQ also answers 404 for a queue whose node is down
		return ""
	}

	const swap = 2 // the distance of two swapped letters
	typed = strings.ToLower(typed)
	allowed := min(max(swap, len(typed)/3), len(typed)-1)

	least := 0
	for _, name := range names {
		lower := strings.ToLower(name)
		distance := nearest.Distance(typed, lower)
		similar := distance <= allowed || (len(typed) > swap && strings.Contains(lower, typed))
		if similar && (best == "" || distance < least) {
			best = name
			least = distance
		}
	}
	return best
}

// queueSuggester adds the nearest name to the error about a missing queue. Only the first attempt asks for it: a
// queue that goes missing later was deleted, not mistyped.
type queueSuggester struct {
	attempted bool
	name      string
}

func (s *queueSuggester) explain(ctx context.Context, cfg *Config, e *Error) *Error {
	switch {
	case e == nil || e.Kind != KindNotFound || cfg.Queue == "":
		s.name = ""
	case !s.attempted:
		s.name = NearestQueue(ctx, *cfg, cfg.Queue)
	}
	s.attempted = true

	if s.name == "" {
		return e
	}
	suggested := *e
	suggested.Msg += fmt.Sprintf("; did you mean %q?", s.name)
	return &suggested
}
