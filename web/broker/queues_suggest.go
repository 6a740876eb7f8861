package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/nearest"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// suggestionTimeout limits how long an error is held back for the sake of a suggestion.
const suggestionTimeout = 5 * time.Second

// NearestQueue returns the queue that a mistyped name probably means. It returns "" if the queue exists, if no name
// is similar, or without the management API, which it looks for if cfg.SeekManagement is set.
func NearestQueue(ctx context.Context, cfg Config, name string) string {
	ctx, cancel := context.WithTimeout(ctx, suggestionTimeout)
	defer cancel()

	l := suggestingLister(ctx, cfg)
	if l == nil {
		return ""
	}
	return similarName(name, l.queueNames(ctx))
}

// suggestingLister returns nil without the management API.
func suggestingLister(ctx context.Context, cfg Config) *Lister {
	cfg.Hosts = cmp.Or(cfg.Hosts, &Hosts{})
	cfg.Logger = nil
	l, err := NewLister(cfg)
	if err != nil || l.Management(ctx) != nil {
		return nil
	}
	return l
}

// queueNames returns nil if the queues cannot be listed.
func (l *Lister) queueNames(ctx context.Context) []string {
	var queues []struct{ Name string }
	query := url.Values{"columns": {"name"}, "disable_stats": {"true"}}
	if l.api().Get(ctx, query, &queues, "the queues", "queues", l.vhost) != nil {
		return nil
	}

	names := make([]string, len(queues))
	for i, q := range queues {
		names[i] = q.Name
	}
	return slices.DeleteFunc(names, management.IsCopyName)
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

// suggestion returns a clause about what was probably meant, if cfg.Queue is missing or its virtual host is closed.
func suggestion(ctx context.Context, cfg Config, e *Error) string {
	closed := e.Kind == KindVHost && cfg.defaultsVHost()
	if cfg.Queue == "" || (e.Kind != KindNotFound && !closed) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, suggestionTimeout)
	defer cancel()

	l := suggestingLister(ctx, cfg)
	if e.saysMissing() && cfg.Remedies.Exchange != "" && isExchange(ctx, cfg, l) {
		return "an exchange has that name: " + strings.ReplaceAll(cfg.Remedies.Exchange, "NAME", shellword.Literal(cfg.Queue))
	}
	if l == nil {
		return ""
	}

	var names []string
	if !closed {
		names = l.queueNames(ctx)
	}
	if slices.Contains(names, cfg.Queue) { // its node is down
		return ""
	}

	if offer := l.queuesElsewhere(ctx, func(name string) bool { return name == cfg.Queue }); offer != "" {
		return offer
	}
	if name := similarName(cfg.Queue, names); name != "" {
		return fmt.Sprintf("did you mean %q?", name)
	}
	return ""
}

// isExchange reports whether an exchange has the name of cfg.Queue. If l is nil, that takes a connection.
func isExchange(ctx context.Context, cfg Config, l *Lister) bool {
	if l != nil {
		return l.api().Exists(ctx, "exchanges", cfg.Queue) == yes
	}

	conn, _, end, err := dialBriefly(ctx, cfg)
	if err != nil {
		return false
	}
	defer end()

	ch, err := channels.Open(conn)
	return err == nil && declareExchangePassive(ch, cfg.Queue) == nil
}

// WithSuggestion adds what was probably meant to an error that says that cfg.Queue is missing, or that its virtual
// host is closed: the virtual host that has the queue if the URL names none, or else the nearest name. It needs the
// management API, as NearestQueue does. For a page's source, an exchange of that name comes first. It returns
// any other error as it is.
func WithSuggestion(ctx context.Context, cfg Config, err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.suggested {
		return err
	}
	if !cfg.Asks { // an action has no use for an exchange
		cfg.Remedies.Exchange = ""
	}
	if clause := suggestion(ctx, cfg, e); clause != "" {
		return fmt.Errorf("%w; %s", err, clause)
	}
	return err
}

// queueSuggester is WithSuggestion for repeated attempts. Only the first attempt asks: a queue that goes missing later
// was deleted, not mistyped.
type queueSuggester struct {
	attempted bool
	kind      source.ErrorKind // of the first attempt's error
	clause    string
}

func (s *queueSuggester) explain(ctx context.Context, cfg *Config, e *Error) *Error {
	first := !s.attempted
	s.attempted = true
	if e == nil || (e.Kind != KindNotFound && e.Kind != KindVHost) || (!first && e.Kind != s.kind) {
		s.clause = ""
		return e
	}
	if first {
		s.kind = e.Kind
		s.clause = suggestion(ctx, *cfg, e)
	}

	explained := *e
	explained.Msg = remedied(e.Msg, s.clause)
	explained.suggested = true
	return &explained
}
