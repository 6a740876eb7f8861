package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/broker"
)

// readConsent asks on a terminal before a queue in use is read. A queue that a pattern or --dead-letters has found is
// skipped without a question.
type readConsent struct {
	std   stdio
	named []string
	// asking is set while a question waits, which a progress line would overwrite. declined is set once one was not
	// answered with yes.
	asking, declined atomic.Bool
}

func (c *readConsent) prompt() *broker.Prompt { return &broker.Prompt{Ask: c.ask} }

// ask writes to standard error, since the output may be piped.
func (c *readConsent) ask(ctx context.Context, queue, question string) bool {
	if !c.isNamed(queue) {
		return false
	}

	if in, ok := c.std.in.(*os.File); ok && isTerminal(in) && isTerminal(c.std.err) {
		c.asking.Store(true)
		defer c.asking.Store(false)
		printLines(c.std.err, []string{question})
		_, _ = fmt.Fprint(unscrubbed(c.std.err), "Read its waiting messages? [y/N] ")
		if typedYes(ctx, in) {
			return true
		}
	}

	c.declined.Store(true)
	return false
}

func (c *readConsent) isNamed(queue string) bool { return slices.Contains(c.named, queue) }

// literalNames returns the queues that are named, and not matched by a pattern.
func literalNames(values []string) (names []string) {
	for _, value := range values {
		if isPattern(value) { // a queue of that very name wins over the pattern
			names = append(names, value)
		} else {
			names = append(names, literalName(value))
		}
	}
	return names
}

// typedYes reads one line. It reports false if ctx is done first.
func typedYes(ctx context.Context, in io.Reader) bool {
	typed := make(chan string, 1)
	go func() { // it may outlive the question, but not the process
		line, _ := bufio.NewReader(in).ReadString('\n')
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case <-ctx.Done():
		return false
	case line := <-typed:
		return line == "y" || line == "yes"
	}
}
