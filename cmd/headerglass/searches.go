package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// isPattern reports whether the name of a queue is a pattern for several.
func isPattern(queue string) bool {
	return strings.ContainsAny(strings.NewReplacer(`\*`, "", `\?`, "").Replace(queue), "*?")
}

// literalName returns the queue that a name which is not a pattern stands for: events.\* is events.*.
func literalName(queue string) string {
	return strings.NewReplacer(`\*`, "*", `\?`, "?").Replace(queue)
}

// matching finds queues by a pattern of their names.
func (c *sourceFlags) matching(pattern string) supervisor.Spec {
	return c.searching(fmt.Sprintf("the pattern %q", pattern),
		func(ctx context.Context, l *broker.Lister) (source.Queues, error) { return l.Match(ctx, pattern) })
}

// partitions finds those of a super stream that --share leaves to this explorer.
func (c *sourceFlags) partitions(name string) supervisor.Spec {
	list := func(ctx context.Context, l *broker.Lister) (list source.Queues, err error) {
		names, err := l.Partitions(ctx, name)
		for i, one := range names {
			if c.Share.has(i) {
				list.List = append(list.List, source.Queue{Name: one, Type: "stream"})
			}
		}
		list.Matching = len(list.List)
		return list, err
	}
	return c.searching(fmt.Sprintf("the super stream %q", name), list)
}

// searching is a search by what a broker lists.
func (c *sourceFlags) searching(
	what string, list func(context.Context, *broker.Lister) (source.Queues, error),
) supervisor.Spec {
	return supervisor.Spec{Search: supervisor.ListerSearch(what, c.config(), list, c.ofFound)}
}

// ofFound reads a queue that a search has found.
func (c *sourceFlags) ofFound(q source.Queue) supervisor.Spec {
	if q.Type == "stream" {
		return c.ofStream(q.Name)
	}
	spec := c.ofQueue(q.Name)
	if spec.Broker.Scan == broker.ScanAuto { // a pattern may match hundreds of backlogs
		spec.Broker.Scan = broker.ScanOnRequest
	}
	return spec
}

// share is a part of the partitions of super streams, such as 2/5: the second of five.
type share struct{ part, of int }

// UnmarshalText reads K/N with K from 1 to N.
func (s *share) UnmarshalText(text []byte) error {
	var rest string
	n, _ := fmt.Sscanf(string(text)+" ", "%d/%d%s", &s.part, &s.of, &rest)
	if n != 2 || s.part < 1 || s.part > s.of {
		return fmt.Errorf("%q is not a valid share: use K/N, such as 2/5 for the second of five", text)
	}
	return nil
}

// has reports whether the partition at an index belongs to the share. The zero share has all.
func (s share) has(i int) bool { return s.of == 0 || i%s.of == s.part-1 }
