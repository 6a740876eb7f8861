package web

import (
	"context"
	"net/http"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Overview is what the page knows of a broker with a management API. An empty vhost is that of the broker's URL. Its
// errors are plain sentences.
type Overview interface {
	// Management returns why there is no management API now, as a plain clause, or nil if there is one.
	Management(ctx context.Context) error
	DeadLetters(ctx context.Context) (source.DeadLetters, error)
	// Lister refuses a virtual host that this explorer does not cover.
	Lister(vhost string) (QueueLister, error)
	// SourceOf returns the name of the source that reads a queue, or "".
	SourceOf(vhost, queue string) string
	// ReadAll opens every dead-letter queue that holds messages. It is called only if Config.Pick is set.
	ReadAll(ctx context.Context) error
	// Unopened sorts queues of DeadLetters that have no source by whether they can be read unasked. It goes by the
	// listing, or with checkEach by the queues themselves. Like ReadOnce, it is called only if Config.Pick is set.
	Unopened(ctx context.Context, waiting []source.DeadLetterQueue, checkEach bool) (source.Unopened, error)
	// ReadOnce opens such queues as ReadAll does, except those that need consent now. It closes no other source.
	ReadOnce(ctx context.Context, chosen []source.DeadLetterQueue) error
}

// QueueLister knows the queues of one virtual host.
type QueueLister interface {
	// List returns those whose names contain a text, and Queue the one with a whole name.
	List(ctx context.Context, name string) (source.Queues, error)
	Queue(ctx context.Context, name string) (source.Queue, error)
}

func (s *Server) serveDeadLetters(w http.ResponseWriter, r *http.Request) error {
	if s.cfg.Overview == nil {
		return errNoQueues
	}
	return s.serveQueues(w, r)
}

// listerOf returns what lists the queues of a virtual host.
func (s *Server) listerOf(vhost string) (QueueLister, error) {
	if vhost == "" || s.cfg.Overview == nil {
		return s.cfg.Queues, nil
	}
	l, err := s.cfg.Overview.Lister(vhost)
	if err != nil {
		return nil, &sentenceError{errPick, sentence(err)}
	}
	return l, nil
}
