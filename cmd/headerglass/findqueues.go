package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// deadLettersFlag chooses messages, so it is never read from the environment.
type deadLettersFlag struct {
	DeadLetters bool `help:"Take every dead-letter queue of the virtual host that holds messages, one after the other. Needs the management API." env:"-"`
}

var errDeadLettersNeedManagement = usageError{"--dead-letters needs the management API to find the queues: name it with --management URL"}

// findQueues returns the queues that names and patterns stand for, or all dead-letter queues. Only those that the
// broker has listed have more than a name.
func findQueues(ctx context.Context, stderr io.Writer, cfg broker.Config, names []string, deadLetters bool) (queues []source.Queue, err error) {
	if deadLetters {
		return findDeadLetterQueues(ctx, stderr, cfg)
	}
	for _, name := range names {
		found := []source.Queue{{Name: literalName(name)}}
		if isPattern(name) {
			if found, err = matchQueues(ctx, stderr, cfg, name); err != nil {
				return nil, err
			}
		}
		for _, q := range found {
			if !slices.ContainsFunc(queues, func(other source.Queue) bool { return other.Name == q.Name }) {
				queues = append(queues, q)
			}
		}
	}
	return queues, nil
}

func findDeadLetterQueues(ctx context.Context, stderr io.Writer, cfg broker.Config) (queues []source.Queue, err error) {
	if cfg.ManagementURL == "" {
		return nil, errDeadLettersNeedManagement
	}
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return nil, err
	}
	found, err := lister.DeadLettersToRead(ctx, false)
	for _, q := range found {
		if q.Consumers > 0 {
			printLines(stderr, []string{"headerglass: " + broker.SkippedForConsumer(q.Name)})
		} else {
			queues = append(queues, q.Queue)
		}
	}
	return queues, err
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
		return nil, err
	case slices.ContainsFunc(list.List, func(q source.Queue) bool { return q.Name == pattern }):
		return []source.Queue{{Name: pattern}}, nil
	case list.Matching == 0:
		return nil, fmt.Errorf("no queue matches the pattern %q", pattern)
	case list.Matching > len(list.List):
		return nil, usageError{fmt.Sprintf("the pattern %q matches more than %d queues: use several narrower ones", pattern, broker.MostQueues)}
	}
	return slices.DeleteFunc(list.List, func(q source.Queue) bool {
		skipped := q.Delays && !slices.Contains(cfg.Accept, source.RiskDelayQueue)
		if skipped {
			printLines(stderr, []string{fmt.Sprintf("headerglass: Queue %q is a delay queue, so it is skipped; name it, or add --accept delay-queue.", q.Name)})
		}
		return skipped
	}), nil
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
