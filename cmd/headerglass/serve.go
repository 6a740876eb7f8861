package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/snippet"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/supervisor"
)

// sourceFlags say what is read, from where and how. A table of the configuration file has them,
// too.
type sourceFlags struct {
	namedFlags      `group:"What to read:"`
	modeFlags       `group:"What that does to a queue:"`
	connectionFlags `group:"The broker:"`
	Management      secret `group:"The broker:" placeholder:"URL" help:"RabbitMQ's management API, http://host:15672, to learn the queue's type first; or @FILE with it."`
	historyFlags    `group:"What is kept:"`
	spoolFlags
}

// namedFlags name what is read.
type namedFlags struct {
	Queue            []string `placeholder:"NAME" help:"A queue or stream to read; may be repeated. A pattern such as orders.* reads every queue that --management lists with such a name, also those to come (* is any text, ? one character)." sep:"none"`
	Exchange         []string `placeholder:"NAME" help:"Read copies from this exchange through a queue of the explorer's own; may be repeated." sep:"none"`
	Binding          []string `placeholder:"KEY" help:"A binding key for --exchange; may be repeated (# reaches everything on a topic exchange)." sep:"none"`
	Stream           []string `placeholder:"NAME" help:"A stream to read beside queues, from --offset on; may be repeated." sep:"none"`
	SuperStream      []string `placeholder:"NAME" help:"A super stream to read from --offset on, each of its partitions as a source; may be repeated." sep:"none"`
	Share            share    `placeholder:"K/N" help:"Read one of N shares of the partitions of --super-stream, so that N explorers read each message once."`
	Offset           string   `placeholder:"WHERE" help:"Where to read --stream from, or --queue where there is no --stream: first, last, next, an offset, an RFC 3339 time, or an age such as 15m."`
	StreamFilter     []string `placeholder:"VALUE" sep:"none" help:"Of a stream, read messages with this x-stream-filter-value only; repeatable."`
	StreamUnfiltered bool     `help:"With --stream-filter, also read messages that have no x-stream-filter-value."`
}

// modeFlags say how it is read.
type modeFlags struct {
	Mode                  string        `help:"peek gives every message back on exit; drain removes what it has stored (${default})." default:"peek" enum:"peek,drain"`
	Window                int           `default:"${window}" help:"How many messages peek holds at most, 1 to 65535 (${default})."`
	Hold                  time.Duration `default:"${hold}" help:"How long peek holds them before it gives them back; keep it below the broker's consumer timeout (${default})."`
	Prefetch              int           `default:"${prefetch}" help:"How many messages may be under way in the other modes, 1 to 65535 (${default})."`
	AcceptLoss            bool          `help:"Let drain remove messages that are then kept in memory only."`
	AcceptRedeliveryCount bool          `help:"Let peek read a quorum queue, which counts each delivery against its delivery limit; --management tells the limit."`
	Accept                []source.Risk `placeholder:"RISK" help:"Continue in spite of a risk that the preflight check names, such as auto-delete; may be repeated."`
}

type serveCmd struct {
	sourceFlags
	Config      configFile `group:"What to read:" placeholder:"FILE" help:"Read more sources from a TOML file: [[source]] tables with the flags of a source as keys and a name, other flags at the top. Flags win over the file."`
	Pick        bool       `group:"What to read:" help:"Let the page open queues, streams and copies of exchanges that --management lists, to look into them for --hold at most; nothing is removed."`
	ExitOnError bool       `group:"The broker:" help:"End with exit code 1 at the first error in place of trying again."`
	explorerFlags
}

// bounds says which bound is out of bounds.
func (c *sourceFlags) bounds() error {
	if err := c.checkStorage(); err != nil {
		return err
	}
	switch {
	case c.Window < 1 || c.Window > broker.MaxWindow:
		return usageError{
			fmt.Sprintf(
				"--window %d: the window is 1 to %d messages, what a prefetch count can say",
				c.Window,
				broker.MaxWindow,
			),
		}
	case c.Prefetch < 1 || c.Prefetch > broker.MaxWindow:
		return usageError{
			fmt.Sprintf("--prefetch %d: the prefetch count is 1 to %d messages", c.Prefetch, broker.MaxWindow),
		}
	case c.Hold <= 0:
		return usageError{"--hold must be above 0"}
	}
	return checkRisks(c.Accept)
}

// check says what is wrong with the flags together.
func (c *sourceFlags) check() error {
	if err := c.bounds(); err != nil {
		return err
	}
	queues, streams := c.split()
	pattern := slices.IndexFunc(c.Queue, isPattern)
	switch {
	case !c.named():
		return usageError{
			"say what to read: --queue NAME to look into a queue, or --exchange NAME --binding KEY for copies of what " +
				"an exchange routes; headerglass demo needs neither",
		}
	case pattern >= 0 && c.Management.value == "":
		return usageError{fmt.Sprintf("--queue %s is a pattern: --management names who lists the queues", c.Queue[pattern])}
	case pattern >= 0 && c.Mode == "drain":
		return usageError{fmt.Sprintf(
			"--mode drain removes messages, so it takes whole names of queues and no pattern such as %s", c.Queue[pattern])}
	case len(queues) == 0 && len(streams) == 0 && c.Mode != "peek",
		len(queues)+len(streams) == 0 && c.Offset != "":
		return usageError{
			"--mode and --offset are for --queue: what an exchange routes is copied, and nothing is removed",
		}
	case (len(c.StreamFilter) > 0 || c.StreamUnfiltered) && len(streams) == 0:
		return usageError{"--stream-filter and --stream-unfiltered are for a stream: " +
			"say with --offset where to read it from"}
	case c.StreamUnfiltered && len(c.StreamFilter) == 0:
		return usageError{"--stream-unfiltered adds to --stream-filter: without a filter all messages are read"}
	case len(c.Binding) > 0 && len(c.Exchange) == 0:
		return usageError{"--binding needs --exchange"}
	case c.Offset != "" && c.Mode == "drain" && len(queues) == 0:
		return usageError{"--offset reads a stream, which keeps its messages: leave out --mode drain"}
	}
	if pattern >= 0 || len(c.SuperStream) > 0 {
		if _, err := broker.NewLister(c.config()); err != nil {
			return usageError{err.Error()}
		}
	}
	return nil
}

// named reports whether the flags say what to read.
func (c *sourceFlags) named() bool {
	return len(c.Queue)+len(c.Stream)+len(c.SuperStream)+len(c.Exchange) > 0
}

// split says which names are of queues and which of streams, super streams among them.
func (c *sourceFlags) split() (queues, streams []string) {
	if streams = slices.Concat(c.Stream, c.SuperStream); len(streams) == 0 && c.Offset != "" {
		return nil, c.Queue
	}
	return c.Queue, streams
}

// readings are the sources that the flags name.
func (c *sourceFlags) readings() (list []supervisor.Spec) {
	queues, streams := c.split()
	for _, q := range queues {
		if isPattern(q) {
			list = append(list, c.matching(q))
		} else {
			list = append(list, c.ofQueue(q))
		}
	}
	for _, q := range streams {
		switch {
		case slices.Contains(c.SuperStream, q):
			list = append(list, c.partitions(q))
		case isPattern(q):
			list = append(list, c.matching(q))
		default:
			list = append(list, c.ofStream(q))
		}
	}
	for _, e := range c.Exchange {
		key := "#"
		if len(c.Binding) > 0 {
			key = c.Binding[0]
		}
		cfg := c.config()
		cfg.Mode, cfg.Exchange, cfg.Bindings = source.Copy, e, c.Binding
		list = append(list, c.spec(cfg, e, key))
	}
	return list
}

// ofQueue reads a queue.
func (c *sourceFlags) ofQueue(q string) supervisor.Spec {
	cfg := c.config()
	cfg.Mode, cfg.Queue = source.Peek, q
	if c.Mode == "drain" {
		cfg.Mode = source.Drain
	}
	return c.spec(cfg, "amq.default", q)
}

// ofStream reads a stream.
func (c *sourceFlags) ofStream(q string) supervisor.Spec {
	cfg := c.config()
	cfg.Mode, cfg.Queue, cfg.Offset = source.Stream, q, c.Offset
	cfg.StreamFilters, cfg.StreamUnfiltered = c.StreamFilter, c.StreamUnfiltered
	return c.spec(cfg, "amq.default", q)
}

// spec is a source at the broker, which a message published to this exchange and key reaches.
func (c *sourceFlags) spec(cfg broker.Config, exchange, key string) supervisor.Spec {
	return supervisor.Spec{Broker: &cfg, History: c.history(), Status: c.publishing(exchange, key)}
}

// config is what the flags say of every source.
func (c *sourceFlags) config() broker.Config {
	cfg := broker.Config{
		Window:                c.Window,
		Hold:                  c.Hold,
		Prefetch:              c.Prefetch,
		AcceptLoss:            c.AcceptLoss,
		AcceptRedeliveryCount: c.AcceptRedeliveryCount,
		Accept:                c.Accept,
		ManagementURL:         c.Management.value,
		Remedies:              brokerRemedies(),
	}
	c.connect(&cfg)
	return cfg
}

// Run shows what is read until a signal arrives.
func (c *serveCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	c.warnOfIgnoredSpool(std.err)
	list, err := c.all(kctx)
	if err != nil {
		return err
	}
	for _, spec := range list {
		if !isSearch(spec) {
			spec.Broker.ExitOnError = c.ExitOnError
		} else if c.ExitOnError {
			return usageError{"--exit-on-error is for sources that are named, and not for " + spec.Search.What}
		}
	}
	x := exploration{specs: list, pick: c.Pick}
	if c.Management.value != "" {
		x.listed = new(c.config())
	} else if c.Pick {
		return usageError{"--pick lists the broker's queues: it needs --management"}
	}
	return c.explore(ctx, std, x)
}

// all are the sources that the flags and the file name.
func (c *serveCmd) all(kctx *kong.Context) (list []supervisor.Spec, err error) {
	if c.Share.of > 0 && len(c.SuperStream) == 0 && c.Config == "" {
		return nil, usageError{"--share needs --super-stream"}
	}
	if c.Config != "" {
		if list, err = c.Config.readings(kctx); err != nil {
			return nil, err
		}
	}
	if len(list) > 0 && !c.named() {
		return list, nil
	}
	if c.Pick && !c.named() {
		return nil, c.bounds() // the page says what to read
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	return append(list, c.readings()...), nil
}

// publishing adds to a status a shell command that puts one message with a header where the
// explorer sees it.
func (c *sourceFlags) publishing(exchange, key string) func(source.Status) source.Status {
	command := fmt.Sprintf(
		`rabbitmqadmin publish exchange=%s routing_key=%s payload='hello' properties='{"headers":{"tenant":"acme"}}'`,
		snippet.ShellWord(exchange),
		snippet.ShellWord(key),
	)
	return func(s source.Status) source.Status {
		s.PublishCommand = command
		return s
	}
}

// brokerRemedies name the flags that help where the consumer says what is wrong.
func brokerRemedies() broker.Remedies {
	return broker.Remedies{
		Loss:        "keep them on disk with --history DIR, or allow it with --accept-loss",
		Counted:     "add --accept-redelivery-count",
		Limit:       "add --management URL to look up the limit (or --accept unknown-limit)",
		Few:         "add --accept low-limit (--exchange reads copies instead, and counts nothing)",
		Accept:      "add --accept RISK",
		Stream:      "read it with --offset and without --mode",
		NoStream:    "read it without --offset",
		Offset:      "read on behind it, with a higher --offset",
		Binding:     "leave it out with other --binding keys",
		HistoryFull: "start again with a larger --history-size, another --history folder, or --history-drop-oldest",
		HistorySize: "A larger --history-size takes them.",
	}
}
