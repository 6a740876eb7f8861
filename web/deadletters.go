package web

import (
	"context"
	"net/http"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/queues"
	"github.com/headerglass/headerglass/views/shell"
)

// Overview is what the page knows of a broker with a management API. An empty vhost is that of the broker's URL. Its
// errors are plain sentences.
type Overview interface {
	DeadLetters(ctx context.Context) (source.DeadLetters, error)
	// Lister refuses a virtual host that this explorer does not cover.
	Lister(vhost string) (QueueLister, error)
	// SourceOf returns the name of the source that reads a queue, or "".
	SourceOf(vhost, queue string) string
	// ReadAll opens every dead-letter queue that holds messages. It is called only if Config.Pick is set.
	ReadAll(ctx context.Context) error
}

// QueueLister has Config.Queues and Config.Queue for one virtual host.
type QueueLister interface {
	List(ctx context.Context, name string) (source.Queues, error)
	Queue(ctx context.Context, name string) (source.Queue, error)
}

func (s *Server) serveDeadLetters(w http.ResponseWriter, r *http.Request) error {
	return s.deadLettersPage(w, r, nil)
}

// deadLettersPage is the overview. failed is why the last step could not be taken, or nil.
func (s *Server) deadLettersPage(w http.ResponseWriter, r *http.Request, failed error) error {
	if s.cfg.Overview == nil {
		return errNoQueues
	}
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	o := &queues.Overview{Empty: r.URL.Query().Get("empty") == "1", Picks: s.cfg.Pick != nil, Remedy: s.cfg.Remedies.Pick}
	o.DeadLetters, err = s.cfg.Overview.DeadLetters(r.Context())
	if failed == nil {
		failed = err
	}
	for _, q := range o.Queues {
		if empty := q.Depth() == 0 && !q.DepthUnknown; empty == o.Empty {
			o.Rows = append(o.Rows, queues.Row{DeadLetterQueue: q, Source: s.cfg.Overview.SourceOf(q.VHost, q.Name)})
		}
	}
	page := s.frame(&req)
	page.Title, page.Section = "Dead letters", shell.SectionQueues
	if failed != nil {
		return &shownError{&sentenceError{errPick, sentence(failed)}, func(f failure) (templ.Component, error) {
			o.Error = f.Msg
			return queues.OverviewDocument(page, o), nil
		}}
	}
	return s.render(w, r, http.StatusOK, queues.OverviewDocument(page, o))
}

// listerOf returns what lists the queues of a virtual host.
func (s *Server) listerOf(vhost string) (QueueLister, error) {
	if vhost == "" || s.cfg.Overview == nil {
		return configLister{&s.cfg}, nil
	}
	l, err := s.cfg.Overview.Lister(vhost)
	if err != nil {
		return nil, &sentenceError{errPick, sentence(err)}
	}
	return l, nil
}

type configLister struct{ cfg *Config }

func (l configLister) List(ctx context.Context, name string) (source.Queues, error) {
	return l.cfg.Queues(ctx, name)
}

func (l configLister) Queue(ctx context.Context, name string) (source.Queue, error) {
	return l.cfg.Queue(ctx, name)
}
