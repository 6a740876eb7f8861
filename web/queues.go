package web

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/queues"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
)

// Look is what a person asks to see from the page of the queues: a queue, or copies of what an
// exchange routes.
type Look struct {
	Queue string
	// Stream: it is one, and From is where to begin: "first", "last" or "next".
	Stream bool
	From   string
	// AcceptCount accepts source.RiskRedeliveryCount.
	AcceptCount bool

	Exchange, Key string // for copies; Queue is empty
}

// Picker opens and ends sources. Its errors are plain sentences.
type Picker interface {
	Rules() PickRules
	// Open starts a source and returns its name. It never removes a message from a queue.
	Open(l Look) (name string, err error)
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
	// Counted: queues that count deliveries may be looked into. Remedy ends the sentence that says
	// so where they may not.
	Counted bool
	Remedy  string
}

// maxQueueName is the longest name, in bytes: a short string.
const maxQueueName = 255

// serveQueues lists the broker's queues.
func (s *Server) serveQueues(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	return s.queuesPage(w, r, Look{Queue: v.Get("look")}, v.Get("copy") == "1", nil)
}

// queuesPage is that page; asked is the source that is about to be opened, failed why the last
// thing could not be done.
func (s *Server) queuesPage(w http.ResponseWriter, r *http.Request, asked Look, copies bool, failed error) error {
	look := asked.Queue
	if s.cfg.Queues == nil {
		return errNoQueues
	}
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	p := queues.Page{Find: r.URL.Query().Get("name"), Sources: s.sources.Queues()}
	if len(p.Find) > maxQueueName || len(look) > maxQueueName {
		return params.Invalid("name", "A queue name is limited to 255 bytes.")
	}
	listed, err := s.cfg.Queues(r.Context(), p.Find)
	if err == nil {
		p.Queues = listed
	} else if failed == nil {
		failed = &sentenceError{errPick, sentence(err)}
	}
	if s.cfg.Pick != nil {
		rules := s.cfg.Pick.Rules()
		p.Pick = &queues.Pick{
			Token: s.token, Window: rules.Window, Scans: rules.Scans, Hold: rules.Hold, Most: rules.Most, Counted: rules.Counted,
			Remedy: rules.Remedy, Opened: s.cfg.Pick.Opened(),
		}
		p.Copy, p.Exchange, p.Key = copies, asked.Exchange, asked.Key
		if look != "" {
			found, err := s.queue(r.Context(), look)
			if err == nil {
				p.Preflight, err = s.preflight(r.Context(), Look{Queue: look, Stream: found.Type == "stream"})
			}
			if err == nil {
				p.Look = &found
			} else if failed == nil {
				failed = err
			}
		}
	}
	page := s.frame(&req)
	page.Title, page.Section = "Queues", shell.SectionQueues
	if failed != nil {
		return &shownError{failed, func(f failure) (templ.Component, error) {
			p.Error = f.Msg
			return queues.Document(page, p), nil
		}}
	}
	return s.render(w, r, http.StatusOK, queues.Document(page, p))
}

// queue is one queue as the broker tells of it now. Its error is a sentence.
func (s *Server) queue(ctx context.Context, name string) (source.Queue, error) {
	q, err := s.cfg.Queue(ctx, name)
	if err != nil {
		return q, &sentenceError{errPick, sentence(err)}
	}
	return q, nil
}

// preflight checks a source before it is opened. Its error is a sentence.
func (s *Server) preflight(ctx context.Context, l Look) (source.Preflight, error) {
	if s.cfg.Preflight == nil {
		return source.Preflight{}, nil
	}
	result, err := s.cfg.Preflight(ctx, l)
	if err != nil {
		return result, &sentenceError{errPick, sentence(err)}
	}
	return result, nil
}

// openChecked opens a source unless the preflight check refuses it.
func (s *Server) openChecked(ctx context.Context, l Look) (name string, err error) {
	result, err := s.preflight(ctx, l)
	switch {
	case err != nil:
		return "", err
	case result.Verdict == source.Refuse:
		return "", &sentenceError{errPick, result.Refusal}
	}
	return s.cfg.Pick.Open(l)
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
	return first + string(msg[1:]) + "."
}

// servePick opens a source or ends one, or has more looked at of one. As secure sees to, the form
// is a page's of this explorer; its token is of this run.
func (s *Server) servePick(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, 16<<10)
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid.")
	}
	form := r.PostForm
	action := source.PeekAction(form.Get("do"))
	steers := slices.Contains(
		[]source.PeekAction{"more", source.ScanAll, source.StopScan, source.Release, source.AcceptCount}, action)
	if s.cfg.Pick == nil && !steers {
		return errNoPick
	}
	if subtle.ConstantTimeCompare([]byte(form.Get("token")), []byte(s.token)) != 1 {
		return errToken
	}
	links := address.Links{Base: s.base}
	name := form.Get("source")
	audit := &gate.Of(r.Context()).Entry
	audit.Event, audit.Step, audit.Source = access.EventSource, form.Get("do"), cmp.Or(name, form.Get("queue"), form.Get("exchange"))
	if steers {
		return s.steerPeek(w, r, name, action)
	}
	look := Look{Queue: form.Get("queue"), AcceptCount: form.Get("accept") == string(source.RiskRedeliveryCount)}
	var err error
	switch form.Get("do") {
	case "end":
		if err = s.cfg.Pick.End(name); err == nil {
			http.Redirect(w, r, links.Queues(), http.StatusSeeOther)
			return nil
		}
	case "look":
		var q source.Queue
		if q, err = s.queue(r.Context(), look.Queue); err == nil {
			if look.Stream = q.Type == "stream"; look.Stream {
				look.From = form.Get("from")
			}
			name, err = s.openChecked(r.Context(), look)
		}
	case "copy":
		look = Look{Exchange: form.Get("exchange"), Key: form.Get("key")}
		name, err = s.openChecked(r.Context(), look)
	default:
		return params.Invalid("form", "The form data is not valid.")
	}
	if err != nil {
		if !errors.Is(err, errPick) {
			err = &sentenceError{errPick, sentence(err)}
		}
		return s.queuesPage(w, r, look, look.Exchange != "", err)
	}
	s.awaitFirstMessages(r.Context(), name)
	http.Redirect(w, r, links.OfSource(name), http.StatusSeeOther)
	return nil
}

// steerPeek changes how far a source peeks, and leads back to the page that asked.
func (s *Server) steerPeek(w http.ResponseWriter, r *http.Request, name string, action source.PeekAction) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	if action == "more" {
		err = s.sources.LookOn(name)
	} else {
		err = s.sources.Peek(name, action)
	}
	if err != nil {
		return &sentenceError{errPick, sentence(err)}
	}
	links := s.links(&req)
	links.Source = name
	back := links.MessageList()
	switch section := shell.Section(r.PostForm.Get("back")); {
	case action == source.AcceptCount:
		s.awaitFirstMessages(r.Context(), name)
		back = links.OfSource(name)
	case section == "actions":
		back = links.Actions()
	case section == shell.SectionFailures && req.Cause == "":
		back = links.Failures()
	case section == shell.SectionBreakdown:
		back = links.Kinds()
	}
	http.Redirect(w, r, back, http.StatusSeeOther)
	return nil
}
