package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// deadLettersFlag chooses messages, so it is never read from the environment.
type deadLettersFlag struct {
	DeadLetters bool `help:"Read all non-empty dead-letter queues of the virtual host, one after the other. This needs the management API." env:"-"`
}

var errDeadLettersNeedManagement = usageError{"--dead-letters needs the management API to find the queues: name it with --management URL"}

// foundQueues is the queues that a command reads.
type foundQueues struct {
	list       []source.Queue
	considered []string                          // also those that are not read, such as empty dead-letter queues
	rules      map[string]*broker.DeadLetterRule // by queue, with --dead-letters
	backlogs   map[string]action.Backlog         // likewise
	unread     []broker.UnreadCopies
	incomplete bool // some may be missing, which has been said
}

// sourceNames returns the names that an export records for the queues, whether or not they are read.
func (f *foundQueues) sourceNames() []string {
	queues := slices.Clone(f.list)
	for _, name := range f.considered {
		if !slices.ContainsFunc(queues, func(q source.Queue) bool { return q.Name == name }) {
			queues = append(queues, source.Queue{Name: name})
		}
	}
	return answer.SourceNames(queues)
}

// newTwins returns the check of the copies among the queues.
func (f *foundQueues) newTwins(cfg broker.Config, journal string) *action.Twins {
	_, vhost, _ := cfg.Location() // connecting reports an invalid URL
	twins := action.NewTwins(journal, vhost)
	for queue, backlog := range f.backlogs {
		twins.SetBacklog(queue, backlog)
	}
	for _, q := range f.unread {
		twins.AddUnread(q.Queue, q.Homes, q.Surplus)
	}
	return twins
}

// findQueues returns the queues that names and patterns stand for, or all dead-letter queues. Only those that the
// broker has listed have more than a name.
func findQueues(ctx context.Context, stderr io.Writer, cfg broker.Config, names []string, deadLetters bool) (queues foundQueues, err error) {
	if deadLetters {
		return findDeadLetterQueues(ctx, stderr, cfg)
	}
	for _, name := range names {
		found := []source.Queue{{Name: literalName(name)}}
		if isPattern(name) {
			if found, err = matchQueues(ctx, stderr, cfg, name); err != nil {
				return queues, err
			}
			for _, q := range found {
				queues.considered = append(queues.considered, q.Name)
			}
			found = withoutDelayQueues(stderr, cfg, found)
		}
		for _, q := range found {
			if !slices.ContainsFunc(queues.list, func(other source.Queue) bool { return other.Name == q.Name }) {
				queues.list = append(queues.list, q)
			}
		}
	}
	return queues, nil
}

func findDeadLetterQueues(ctx context.Context, stderr io.Writer, cfg broker.Config) (queues foundQueues, err error) {
	if cfg.ManagementURL == "" {
		return queues, errDeadLettersNeedManagement
	}
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return queues, err
	}

	found, err := lister.FindDeadLetters(ctx, false)
	notes := found.Notes
	queues.unread = found.Unread
	queues.considered = found.All
	queues.rules = map[string]*broker.DeadLetterRule{}
	queues.backlogs = map[string]action.Backlog{}
	for _, q := range found.Queues {
		if q.Consumers > 0 {
			notes = append(notes, broker.SkippedForConsumer(q.Name))
			continue
		}
		queues.list = append(queues.list, q.Queue)
		queues.rules[q.Name] = q.Rule
		queues.backlogs[q.Name] = q.Backlog
	}

	if found.Incomplete != nil {
		queues.incomplete = true
		notes = append(notes, "incomplete: "+found.Incomplete.Error())
	}
	printNotes(stderr, notes)
	if !found.None {
		return queues, err
	}

	offer := lister.DeadLettersElsewhere(ctx)
	if err == nil && offer != "" {
		printNotes(stderr, []string{noDeadLetterQueue + offer})
	}
	return queues, withOffer(err, offer)
}

// noDeadLetterQueue stands before the offer of another virtual host.
const noDeadLetterQueue = `the URL names no vhost, and no dead-letter queue was found in "/"; `

// withOffer adds a clause to an error. Both may be empty.
func withOffer(err error, offer string) error {
	if err == nil || offer == "" {
		return err
	}
	return fmt.Errorf("%w; %s", err, offer)
}

func printNotes(stderr io.Writer, notes []string) {
	for _, note := range notes {
		printLines(stderr, []string{"headerglass: " + note})
	}
}

// matchQueues lets a queue that is named exactly like the pattern win, as in the releases without patterns here.
func matchQueues(ctx context.Context, stderr io.Writer, cfg broker.Config, pattern string) ([]source.Queue, error) {
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return nil, err
	}
	if cfg.ManagementURL == "" {
		if lister.Lacks(ctx, pattern) {
			return nil, usageError{fmt.Sprintf("--queue %s is a pattern, which needs the management API: name it with --management URL", pattern)}
		}
		return []source.Queue{{Name: pattern}}, nil
	}
	list, err := lister.Match(ctx, pattern)
	switch {
	case err != nil:
		return nil, withOffer(err, lister.MatchElsewhere(ctx, pattern))
	case slices.ContainsFunc(list.List, func(q source.Queue) bool { return q.Name == pattern }):
		return []source.Queue{{Name: pattern}}, nil
	case list.Matching == 0:
		return nil, withOffer(fmt.Errorf("no queue matches the pattern %q", pattern), lister.MatchElsewhere(ctx, pattern))
	case list.Matching > len(list.List):
		return nil, usageError{fmt.Sprintf("the pattern %q matches more than %d queues: use several narrower ones", pattern, broker.MostQueues)}
	}
	return list.List, nil
}

func withoutDelayQueues(stderr io.Writer, cfg broker.Config, matched []source.Queue) []source.Queue {
	return slices.DeleteFunc(matched, func(q source.Queue) bool {
		skipped := q.Delays && !slices.Contains(cfg.Accept, source.RiskDelayQueue)
		if skipped {
			printLines(stderr, []string{fmt.Sprintf("headerglass: Queue %q is a delay queue, so it is skipped; name it, or add --accept delay-queue.", q.Name)})
		}
		return skipped
	})
}

// distinctNames removes empty and repeated names, and keeps the order.
func distinctNames(names []string) (distinct []string) {
	for _, name := range names {
		if name != "" && !slices.Contains(distinct, name) {
			distinct = append(distinct, name)
		}
	}
	return distinct
}
