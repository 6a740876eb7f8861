package supervisor

import (
	"cmp"
	"context"
	"fmt"

	"github.com/headerglass/headerglass/web/broker"
)

// DeadLetterSearch returns a search for every dead-letter queue that holds messages in the virtual host of base. spec
// completes the source of one of them.
func DeadLetterSearch(base broker.Config, spec func(broker.Config) Spec) *Search {
	search := &deadLetterSearch{base: base, spec: spec, shared: broker.NewSharedConnection()}
	return &Search{What: "dead letters", deadLetters: search, base: &search.base}
}

// deadLetterSearch reads dead-letter queues one after the other.
type deadLetterSearch struct {
	base       broker.Config
	everyVHost bool
	shared     *broker.SharedConnection
	spec       func(broker.Config) Spec
	// wanted, if set, reports whether a queue without a source shall get one.
	wanted func(vhost, queue string) bool
	// started is called with the name of each new source. It may be nil.
	started func(name string)
}

// follow is one round of a search that goes on.
func (d *deadLetterSearch) follow(ctx context.Context, s *Supervisor, later bool) (round, error) {
	found, outcome, err := d.read(ctx, s, later)
	if found == 0 && err == nil && !later {
		outcome.notes = append(outcome.notes, "No dead-letter queue holds messages.")
	}
	return outcome, err
}

// read starts a source for each queue that has none, and has notes about those that it leaves out.
func (d *deadLetterSearch) read(ctx context.Context, s *Supervisor, appeared bool) (found int, _ round, err error) {
	lister, err := broker.NewLister(d.base)
	if err != nil {
		return 0, round{}, err
	}
	result, err := lister.FindDeadLetters(ctx, d.everyVHost)
	listed := err == nil
	err = cmp.Or(err, result.Incomplete)
	notes := result.Notes
	s.checkTwins(result.Unread)

	var failed []string
	var failure error
	skipped := false
	for _, q := range result.Queues {
		cfg := d.base.ReadingWhole(q.Queue, d.shared)
		if d.everyVHost {
			cfg.VHost = q.VHost
		}
		spec := d.spec(cfg)
		spec.Appeared = appeared
		spec.rule = q.Rule
		spec.backlog = q.Backlog
		spec.rereads = true
		if name := s.registry.reader(spec); name != "" {
			m := s.member(name)
			if m != nil && result.Incomplete == nil {
				m.skipper.use(q.Rule)
			}
		} else if d.wanted != nil && !d.wanted(q.VHost, q.Name) {
			continue
		} else if q.Consumers > 0 {
			skipped = true
			notes = append(notes, broker.SkippedForConsumer(q.Name))
		} else if name, err := s.Start(endsWhenDeleted(spec)); err != nil {
			failed, failure = append(failed, q.Name), err
		} else if d.started != nil {
			d.started(name)
		}
	}
	if len(failed) > 0 {
		notes = append(notes, fmt.Sprintf("Not read: %.500q: %v.", failed, failure))
	}

	complete := err == nil && !skipped && len(failed) == 0
	return len(result.Queues), round{notes: notes, listed: listed, complete: complete}, err
}
