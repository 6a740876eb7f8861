package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/broker"
)

// urlForm says that the command line was "headerglass [COMMAND] URL [QUEUE]", which has more helpful defaults than
// the flags that it stands for.
type urlForm bool

// expandURL turns that form into flags.
func (l commandLine) expandURL() ([]string, urlForm) {
	at := l.urlIndex()
	if at < 0 {
		return l.args(), false
	}

	flags := []argument{flagArgument("amqp", l.items[at].value)}
	rest := slices.Clone(l.items)
	if queue := l.queueIndex(); queue >= 0 {
		flags = append(flags, flagArgument("queue", l.items[queue].value))
		rest = slices.Delete(rest, queue, queue+1)
	}
	rest = slices.Delete(rest, at, at+1)

	if end := slices.IndexFunc(rest, func(a argument) bool { return a.flag == "--" }); end >= 0 {
		at = min(at, end)
	}
	l.items = slices.Insert(rest, at, flags...)
	return l.args(), true
}

// urlIndex returns the item that is the URL of that form, or -1.
func (l commandLine) urlIndex() int {
	if !l.takes("amqp") {
		return -1
	}

	for i, item := range l.items {
		switch {
		case item.flag != "":
		case i > 0 && strings.HasPrefix(l.items[i-1].flag, "--") && l.items[i-1].flag != "--":
			return -1 // it may be the value of a mistyped flag
		case isBrokerAddress(item.value) || isWebURL(item.value):
			return i
		case !l.named && strings.HasPrefix(strings.ToLower(item.value), "host="):
			return i
		case !l.named:
			return -1 // a mistyped command
		}
	}
	return -1
}

// isBrokerAddress reports whether text names a broker, also in a notation that package broker only answers with the
// URL that was meant. A connection string needs a semicolon, since host=a may be a directory of Parquet files.
func isBrokerAddress(text string) bool {
	const scheme = `^((py)?amqp|(lib)?rabbit(mq)?)s?([+-]\w+)*://`
	const host = `\s*(host|hostname|server)\s*=`
	return regexp.MustCompile(`(?is)` + scheme + `|^` + host + `.*;|;` + host).MatchString(spelled.URL(text))
}

// queueIndex returns the item that is the QUEUE of that form, or -1. Flags may come between the URL and the queue.
func (l commandLine) queueIndex() int {
	at := l.urlIndex()
	if at < 0 || !l.takes("queue") {
		return -1
	}

	between := slices.IndexFunc(l.items[at+1:], func(a argument) bool { return a.flag == "" })
	queue := at + 1 + between
	if between < 0 || (between > 0 && (l.namesSource() || l.mayContinueSecret(queue))) {
		return -1
	}
	return queue
}

// mayContinueSecret reports whether an item may be the rest of a password that the shell has split at a space.
func (l commandLine) mayContinueSecret(i int) bool {
	if i == 0 || l.items[i].flag != "" || i == l.urlIndex() {
		return false
	}

	before := l.items[i-1].flag
	return (isSecretFlag(before) && before != "management") || l.mayContinueSecret(i-1)
}

func (l commandLine) namesSource() bool {
	return l.has("queue", "stream", "super-stream", "exchange", "traffic", "dead-letters")
}

// useURLForm tells a command that ends by itself that it was given that form.
func (f *accessToBroker) useURLForm() { f.urlForm = true }

// askForQueue answers a URL without a queue as the page does: it lists the dead-letter queues, and reads none.
func (f *accessToBroker) askForQueue(ctx context.Context, stderr io.Writer, takesAll bool) error {
	const mostListed = 10

	cfg, err := f.firstConfig(ctx, stderr)
	if err != nil {
		return err
	}
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return asUsage(err)
	}

	lines := []string{"name a queue after the URL"}
	if takesAll {
		lines[0] += ", or add --dead-letters for every dead-letter queue"
	}
	if cfg.ManagementURL == "" {
		return usageError{lines[0]}
	}

	found, _ := lister.DeadLetters(ctx, false) // the list is only a help
	if len(found.Queues) > 0 {
		lines = append(lines, "Dead-letter queues, the fullest first:")
	} else if offer := lister.DeadLettersElsewhere(ctx); offer != "" {
		lines = append(lines, noDeadLetterQueue+offer)
	}
	for _, q := range found.Queues[:min(len(found.Queues), mostListed)] {
		lines = append(lines, fmt.Sprintf("  %q", q.Name))
	}
	if more := len(found.Queues) - mostListed; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return usageError{strings.Join(lines, "\n")}
}

// applyURLForm sets the defaults of that form, and reports whether it has turned --pick on.
func (c *serveCmd) applyURLForm() (pickImplied bool) {
	c.Management.value = cmp.Or(c.Management.value, managementAuto)
	pickImplied = !c.Pick && c.private() && c.Config == ""
	c.Pick = c.Pick || pickImplied
	return pickImplied
}

// findStream reads the NAME of that form from its first offset if it is a stream, as a click in the
// queue list does. A flag that says how to read keeps its meaning, and so its refusal.
func (c *serveCmd) findStream(ctx context.Context) {
	const timeout = 3 * time.Second // a slow broker must not delay the page for long

	_, streams := c.split()
	if len(c.Queue) != 1 || isPattern(c.Queue[0]) || len(streams) > 0 || c.modeGiven || c.DeadLetters {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if broker.IsStream(ctx, *c.ofQueue(literalName(c.Queue[0])).Broker) {
		c.Offset = "first"
	}
}
