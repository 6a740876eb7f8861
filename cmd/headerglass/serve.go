package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// sourceFlags say what is read, from where and how. A table of the configuration file has them,
// too.
type sourceFlags struct {
	namedFlags      `group:"Sources:"`
	modeFlags       `group:"Reading:"`
	connectionFlags `group:"Broker:"`
	Management      secret `group:"Broker:" placeholder:"URL" help:"URL of the RabbitMQ management API, such as http://host:15672, or @FILE, auto or off. The queue list, queue patterns, --mode copy and some safety checks need the API. See headerglass help sources."`
	historyFlags    `group:"Storage:"`

	spool          spoolKeys // from --config
	modeGiven      bool      // Mode is the user's choice, and not the default
	holdGiven      bool      // the same for Hold
	seekManagement bool      // the management API was neither named nor turned off, so a URL in Management is a guess
	awaitsBroker   bool      // the broker was not up at the start, so sources that need its API wait for it
	stateDir       string
}

// namedFlags name what is read.
type namedFlags struct {
	Queue            []string `placeholder:"NAME" help:"Queue to read, or a pattern with * and ?, such as orders.*. If a queue's name contains * or ?, put a backslash before that character. Repeatable. See headerglass help sources." sep:"none"`
	DeadLetters      bool     `help:"Read all non-empty dead-letter queues of the virtual host, one after the other. This needs the management API."`
	Exchange         []string `placeholder:"NAME" help:"Exchange to copy messages from, through a temporary queue. Repeatable." sep:"none"`
	Binding          []string `placeholder:"KEY" help:"Binding key for --exchange. The default is #, or the bindings that lead to lasting queues where # would need consent. Repeatable." sep:"none"`
	Traffic          bool     `help:"Show all traffic of the virtual host: every publication while tracing is on, and otherwise what named exchanges route to lasting queues. This needs the management API."`
	Stream           []string `placeholder:"NAME" help:"Stream to read, starting at --offset. Repeatable." sep:"none"`
	SuperStream      []string `placeholder:"NAME" help:"Super stream to read, starting at --offset. Each partition is read as a separate stream. Repeatable." sep:"none"`
	Share            share    `placeholder:"K/N" help:"Divide the partitions of --super-stream among N instances of headerglass. For example, 2/5 reads every fifth partition, starting with the second."`
	Offset           string   `placeholder:"WHERE" help:"Where to start in a stream: first, last, next, an offset, an RFC 3339 time, or an age such as 15m. If you give --offset without --stream or --super-stream, headerglass reads each --queue as a stream."`
	StreamFilter     []string `placeholder:"VALUE" sep:"none" help:"Read only stream messages with this x-stream-filter-value. Repeatable."`
	StreamUnfiltered bool     `help:"With --stream-filter, also read messages that have no x-stream-filter-value."`
}

// modeFlags say how it is read.
type modeFlags struct {
	Mode                  string        `placeholder:"MODE" help:"How to read a queue: peek, snapshot, copy, or drain, which removes messages. Without this flag, headerglass reads the waiting messages, requeues them, and goes on to show new ones. See headerglass help reading-queues." default:"peek" enum:"peek,snapshot,copy,drain"`
	Window                window        `placeholder:"N" help:"Maximum number of waiting messages to read from a queue: 1 to 65535, all, or auto (the default). See headerglass help reading-queues."`
	Hold                  time.Duration `default:"${hold}" help:"How long --mode peek keeps messages unacked before it requeues them (${default}). Keep this time below the broker's consumer timeout. Giving --hold makes the default mode hold messages like peek, but only while the queue has no other consumer."`
	Prefetch              int           `default:"${prefetch}" help:"Maximum number of unacked messages: 1 to 65535 (default: ${default}). Applies to streams, temporary queues and --mode drain."`
	AcceptLoss            bool          `help:"Allow --mode drain without --history. The removed messages then exist only in memory."`
	AcceptRedeliveryCount bool          `help:"Allow reading a quorum queue even if each read counts toward its delivery limit. If headerglass cannot get that limit from the management API, give --accept unknown-limit too."`
	Accept                []source.Risk `placeholder:"RISK" help:"Continue in spite of a risk that the preflight check or an action's plan names, such as auto-delete or inherited-origin. Repeatable. See headerglass help reading-queues."`
}

type serveCmd struct {
	sourceFlags
	Config          configFile `group:"Sources:" placeholder:"FILE" help:"TOML file whose keys are the names of flags. To give a queue its own flags, put them in a [[source]] table. The command line and the environment override the file."`
	Pick            bool       `group:"Sources:" help:"Let users of the page open queues and streams, and copy messages from exchanges. This removes no message. See headerglass help sources."`
	ExitOnError     bool       `group:"Broker:" help:"Exit with code 1 at the first error instead of retrying."`
	pageActionFlags `group:"Actions:"`
	explorerFlags
}

var (
	errCopyNeedsManagement    = usageError{"--mode copy needs the management API to list the queue's bindings: name it with --management URL"}
	errTrafficNeedsManagement = usageError{"--traffic needs the management API to list the bindings: name it with --management URL"}
	errStreamCopy             = usageError{"reading a stream takes nothing from its consumers, so it needs no copy: remove --mode copy"}
)

// bounds says which bound is out of bounds.
func (c *sourceFlags) bounds() error {
	if err := c.checkStorage(); err != nil {
		return err
	}
	switch {
	case c.Prefetch < 1 || c.Prefetch > broker.MaxWindow:
		return usageError{
			fmt.Sprintf("--prefetch %d: the prefetch count must be 1 to %d messages", c.Prefetch, broker.MaxWindow),
		}
	case c.Hold <= 0:
		return usageError{"--hold must be greater than 0"}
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
			"no source given: add --queue NAME, --stream NAME or --exchange NAME, or choose one on the page with " +
				"headerglass amqp://user:password@host/vhost (elsewhere than on loopback, add --pick); headerglass demo needs no broker",
		}
	case c.DeadLetters && c.lacksManagement():
		return errDeadLettersNeedManagement
	case c.Traffic && c.lacksManagement():
		return errTrafficNeedsManagement
	case c.DeadLetters && (c.Mode == "drain" || c.Offset != ""):
		return usageError{"--dead-letters reads the waiting messages and requeues them, so it excludes --mode drain and --offset"}
	case c.DeadLetters && c.Mode == "copy":
		return usageError{"--dead-letters reads the waiting messages and requeues them, so it excludes --mode copy"}
	case c.Mode == "copy" && len(queues) == 0 && len(streams) > 0:
		return errStreamCopy
	case c.copiesQueues() && c.lacksManagement():
		return errCopyNeedsManagement
	case pattern >= 0 && c.lacksManagement():
		return usageError{fmt.Sprintf("Queue patterns require --management URL. (--queue %s is a pattern.)", c.Queue[pattern])}
	case pattern >= 0 && c.Mode == "drain":
		return usageError{fmt.Sprintf(
			"--mode drain removes messages, so it requires exact queue names, not a pattern such as %s", c.Queue[pattern])}
	case len(queues) == 0 && len(streams) == 0 && c.Mode != "peek" && c.Mode != "copy" && !c.DeadLetters,
		len(queues)+len(streams) == 0 && c.Offset != "":
		return usageError{
			"--mode and --offset do not apply to --exchange and --traffic, which only copy messages",
		}
	case (len(c.StreamFilter) > 0 || c.StreamUnfiltered) && len(streams) == 0:
		return usageError{"--stream-filter and --stream-unfiltered require a stream: use --stream, or add --offset"}
	case c.StreamUnfiltered && len(c.StreamFilter) == 0:
		return usageError{"--stream-unfiltered requires --stream-filter"}
	case len(c.Binding) > 0 && len(c.Exchange) == 0:
		return usageError{"--binding needs --exchange"}
	case c.Offset != "" && c.Mode == "drain" && len(queues) == 0:
		return usageError{"--offset reads a stream, which cannot be drained: remove --mode drain"}
	}
	if pattern >= 0 || len(c.SuperStream) > 0 || c.DeadLetters {
		if _, err := broker.NewLister(c.config()); err != nil {
			return usageError{err.Error()}
		}
	}
	return nil
}

// lacksManagement reports whether there is no management API, and none to wait for.
func (c *sourceFlags) lacksManagement() bool { return c.Management.value == "" && !c.awaitsBroker }

// named reports whether the flags say what to read.
func (c *sourceFlags) named() bool {
	return c.DeadLetters || c.Traffic || len(c.Queue)+len(c.Stream)+len(c.SuperStream)+len(c.Exchange) > 0
}

// copiesQueues reports whether the flags ask for the copy of a queue.
func (c *sourceFlags) copiesQueues() bool {
	queues, _ := c.split()
	return c.Mode == "copy" && len(queues) > 0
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
			list = append(list, c.ofQueue(literalName(q)))
		}
	}
	for _, q := range streams {
		switch {
		case slices.Contains(c.SuperStream, q):
			list = append(list, c.partitions(q))
		case isPattern(q):
			list = append(list, c.matching(q))
		default:
			list = append(list, c.ofStream(literalName(q)))
		}
	}
	if c.DeadLetters {
		search := supervisor.DeadLetterSearch(c.config(), func(cfg broker.Config) supervisor.Spec { return c.spec(cfg, "amq.default", cfg.Queue) })
		list = append(list, supervisor.Spec{Search: search})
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
	if c.Traffic {
		cfg := c.config()
		cfg.Mode = source.Copy
		cfg.AllTraffic = true
		list = append(list, supervisor.Spec{Broker: &cfg, History: c.history()})
	}
	return list
}

// ofQueue reads a queue.
func (c *sourceFlags) ofQueue(q string) supervisor.Spec {
	cfg := c.config()
	cfg.Mode, cfg.Queue = source.Peek, q
	switch c.Mode {
	case "drain":
		cfg.Mode = source.Drain
	case "copy":
		cfg.Mode = source.Copy
	case "peek":
		cfg.Adaptive = !c.modeGiven
	case "snapshot":
		cfg.ModeConsents = true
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
	return supervisor.Spec{Broker: &cfg, History: c.history(), Status: withPublishCommand(cfg.ManagementURL, exchange, key)}
}

// config is what the flags say of every source.
func (c *sourceFlags) config() broker.Config {
	cfg := broker.Config{
		Snapshot:              c.Mode == "snapshot",
		Asks:                  true,
		Hold:                  c.Hold,
		HoldsAlone:            c.holdGiven || (c.modeGiven && c.Mode == "peek"), // a queue opened on the page is always Adaptive
		Prefetch:              c.Prefetch,
		AcceptLoss:            c.AcceptLoss,
		AcceptRedeliveryCount: c.AcceptRedeliveryCount,
		Accept:                c.Accept,
		ManagementURL:         c.Management.value,
		SeekManagement:        c.seekManagement,
		StateDir:              c.stateDir,
		Remedies:              brokerRemedies(),
	}
	c.Window.apply(&cfg)
	c.connect(&cfg, c.Management)
	return cfg
}

// all are the sources that the flags and the file name.
func (c *serveCmd) all(
	kctx *kong.Context, env environment, complete func(*sourceFlags),
) (list []supervisor.Spec, err error) {
	if c.Share.of > 0 && len(c.SuperStream) == 0 && c.Config == "" {
		return nil, usageError{"--share needs --super-stream"}
	}
	if c.Config != "" {
		if list, err = c.Config.readings(kctx, env, complete); err != nil {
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

// brokerRemedies name the flags that help where the consumer says what is wrong.
func brokerRemedies() broker.Remedies {
	return broker.Remedies{
		Loss:       "add --history DIR to store them on disk, or --accept loss",
		Counted:    "add --accept redelivery-count",
		Limit:      "add --management URL to look up the limit (or --accept unknown-limit)",
		Few:        "add --accept low-limit (--mode copy shows arrivals instead, and counts nothing)",
		Accept:     "add --accept RISK",
		Management: "add --management URL",
		NameAPI:    "name the API with --management URL",
		CAFile:     "give the authority's certificate with --ca-file",
		ServerName: "through a tunnel, give the broker's own name with --server-name",
		Shared:     "leave out --mode, or use --mode copy",
		Hold:       "--mode peek shows more, but withholds the messages from consumers",
		Browse:     "copy its traffic with --exchange NAME",
		SomeCopies: "if those are lost, send these with: headerglass redrive --skip-sent --queue QUEUE -q FILTER",
		OtherVHost: "--vhost NAME",
		AllCopies:  "if those are lost, send these with: headerglass redrive --skip-sent --queue QUEUE --all",
		Channels:   "run the command with --channels COUNT",
		Stream:     "read it with --stream, or with --offset and without --mode",
		NoStream:   "read it with --queue and without --offset",
		Offset:     "restart with a higher --offset",
		Exchange:   "copy its messages with --exchange NAME",
		Key:        "name a key that a queue is bound with, in --binding KEY",
		Binding:    "exclude it with other --binding keys",
		ScanMemory: "restart with a larger --memory, or with --history DIR and enough --history-size",
		HistoryFull: "drained messages have no age limit unless one was given, so restart with --history-age, " +
			"a larger --history-size, another --history directory, or --history-drop-oldest",
		HistorySize: "Raise --history-size to store them.",
	}
}
