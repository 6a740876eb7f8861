package web

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/queues"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// Look is what a person asks to see from the page of the queues: a queue, or copies of what an
// exchange routes.
type Look struct {
	// VHost is empty for that of the broker's URL.
	VHost string
	Queue string
	// Stream: it is one, and From is where to begin: "first", "last" or "next".
	Stream bool
	From   string
	// AcceptCount accepts source.RiskRedeliveryCount, and AcceptUnknownLimit source.RiskUnknownLimit.
	AcceptCount, AcceptUnknownLimit bool
	// KeepOthers closes no source to make room, since the queue is opened for a search that they may have matches of.
	KeepOthers bool

	// Exchange is copied with the bindings that it has, or as Copy asks if that is set. Queue is empty.
	Exchange string
	Copy     *source.CopyRequest
	// AllTraffic copies the whole virtual host.
	AllTraffic bool
}

// Picker opens and ends sources. Its errors are plain sentences.
type Picker interface {
	Rules() PickRules
	// Preflight checks what opening a source would do, without opening it.
	Preflight(ctx context.Context, l Look) (source.Preflight, error)
	// Open starts a source and returns its name. It never removes a message from a queue. With a Copy it returns once
	// that is bound, also by a source that was open already.
	Open(l Look) (name string, err error)
	// Exchanges lists those that can be opened. It needs the management API.
	Exchanges(ctx context.Context) (source.Exchanges, error)
	// Opened are the sources that are open.
	Opened() []string
	// End gives back what a source holds and takes the source away.
	End(name string) error
}

// PickRules are what a Picker does to a queue.
type PickRules struct {
	Window int           // messages held at most
	Scans  bool          // more than Window if the queue has no other consumer
	Hold   time.Duration // after which a source ends by itself
	Most   int           // sources open at once
	// WhileShown is set if Hold counts from when the source's last page closed.
	WhileShown bool
	// Follows is set if messages are requeued at once instead of held.
	Follows bool
	// Replaces names the source that Open closes to stay within Most. Empty: none.
	Replaces string
	// Searched names the sources that were read once for a search. They are among those that are open.
	Searched []string
}

// maxQueueName is the longest name, in bytes: a short string.
const maxQueueName = 255

// serveQueues lists the broker's queues.
func (s *Server) serveQueues(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	asked := Look{VHost: v.Get("vhost"), Queue: v.Get("look")}
	return s.queuesPage(w, r, asked, nil)
}

// queuesPage is that page; asked is the source that is about to be opened, failed why the last
// thing could not be done.
func (s *Server) queuesPage(w http.ResponseWriter, r *http.Request, asked Look, failed error) error {
	look := asked.Queue
	if s.cfg.Queues == nil {
		return errNoQueues
	}
	p := queues.Page{
		Find: r.URL.Query().Get("name"), In: asked.VHost, Empty: r.URL.Query().Get("empty") == "1",
		Sources: s.sources.Queues(), Broker: s.cfg.BrokerHost, Remedy: s.cfg.Remedies.Pick,
	}
	if len(p.Find) > maxQueueName || len(look) > maxQueueName {
		return params.Invalid("name", "A queue name is limited to 255 bytes.")
	}
	p.MessageSearch = s.messageSearch(p.Find)
	var known bool
	if p.Order, known = queues.ParseOrder(r.URL.Query().Get("sortby")); !known {
		return params.Invalid("sortby", "The parameter sortby names no column of the queues.")
	}

	respond.PauseWithoutMessages(r.Context()) // Pick can wait for the broker too
	lister, err := s.listerOf(asked.VHost)
	if err != nil {
		return err
	}
	if s.cfg.Pick != nil {
		rules := s.cfg.Pick.Rules()
		p.Pick = &queues.Pick{
			Token: s.token, Window: rules.Window, Scans: rules.Scans, Hold: rules.Hold, Most: rules.Most,
			Replaces: rules.Replaces, Opened: s.cfg.Pick.Opened(), Follows: rules.Follows,
			UnknownLimit: s.rights(r).UnknownLimit, WhileShown: rules.WhileShown, Then: pageOfSource(r.FormValue("then")),
		}
		if isSearch(p.Pick.Then) {
			p.Pick.Replaces = ""
		}
		if look != "" {
			found, err := s.queue(r.Context(), asked)
			if err == nil {
				p.Preflight, err = s.preflight(r.Context(), Look{VHost: asked.VHost, Queue: look, Stream: found.Type == "stream"})
			}
			if err == nil {
				p.Look = &found
			} else if failed == nil {
				failed = err
			}
		}
	}
	if p.Look == nil {
		if err := s.listQueues(r, lister, &p); err != nil && failed == nil {
			failed = &sentenceError{errPick, sentence(err)}
		}
		s.listExchanges(r, &p)
	}
	if err := respond.Resume(r.Context()); err != nil {
		return err
	}

	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	page := s.frame(&req)
	page.Search = shell.Search{OfQueues: !p.Unlisted, Text: p.Find}
	page.Title = p.Title()
	page.Section = shell.SectionQueues
	if p.Look == nil && r.Method == http.MethodGet {
		page.Current = s.keepCurrent(&req, "")
		page.Current.Every = queuesEvery
	}
	if failed != nil {
		return &shownError{failed, func(f failure) (templ.Component, error) {
			p.Error = f.Msg
			return queues.Document(page, p), nil
		}}
	}
	return s.render(w, r, http.StatusOK, queues.Document(page, p))
}

// queue is one queue as the broker tells of it now. Its error is a sentence.
func (s *Server) queue(ctx context.Context, l Look) (source.Queue, error) {
	lister, err := s.listerOf(l.VHost)
	if err != nil {
		return source.Queue{}, err
	}
	q, err := lister.Queue(ctx, l.Queue)
	if err != nil {
		return q, &sentenceError{errPick, sentence(err)}
	}
	return q, nil
}

// preflight checks a source before it is opened. Its error is a sentence.
func (s *Server) preflight(ctx context.Context, l Look) (source.Preflight, error) {
	if s.cfg.Pick == nil {
		return source.Preflight{}, nil
	}
	result, err := s.cfg.Pick.Preflight(ctx, l)
	if err != nil {
		return result, &sentenceError{errPick, sentence(err)}
	}
	return result, nil
}

// sentence ends an error with a full stop.
func sentence(err error) string {
	msg := []rune(err.Error())
	if len(msg) == 0 {
		return ""
	}
	first := string(msg[:1])
	if first >= "a" && first <= "z" {
		first = string(msg[0] - 'a' + 'A')
	}
	return first + strings.TrimSuffix(string(msg[1:]), ".") + "."
}
