package main

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

type demoCmd struct {
	Rate     float64 `default:"50" help:"Messages per second (${default}); 0 for no limit."`
	Messages uint64  `default:"0"  help:"Number of messages to send; 0 for no limit."`
	Seed     uint64  `default:"1"  help:"Random seed (${default}). The same seed gives the same messages."`
	Single   bool    `            help:"Send all messages to one queue, and read only that queue."`

	historyFlags `group:"Storage:"`
	explorerFlags
}

// demoQueue is the one queue of the built-in endpoint where only one is asked for.
const demoQueue = "demo"

// demoTrialWait is short, because the demo's consumer answers at once.
const demoTrialWait = 4 * time.Second

// Run starts the built-in endpoint, feeds it and explores it over loopback, as serve would a
// broker.
func (c *demoCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	if isTerminal(std.err) && !flagGiven(kctx, std.env, "log-level") {
		c.LogLevel = slog.LevelWarn // routine lines would bury the URL
	}
	if c.Rate < 0 {
		return usageError{"--rate must not be negative"}
	}
	if err := c.historyFlags.check(); err != nil {
		return err
	}
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{
		Product: "headerglass demo", AnyArgument: true,
	})
	if err != nil {
		return err
	}
	defer endpoint.Close()
	var running sync.WaitGroup
	defer running.Wait()
	feedCtx, stopFeed := context.WithCancel(ctx)
	defer stopFeed()
	fed := make(chan error, 1)
	cfg := traffic.Config{Seed: c.Seed, Rate: c.Rate, Count: c.Messages, Today: !c.Single}
	readings := c.estate(endpoint)
	var opened func([]sources.Source)
	if c.Single {
		readings = []supervisor.Spec{c.queue(endpoint, demoQueue)}
		endpoint.Declare(demoQueue)
		go func() { fed <- traffic.Feed(feedCtx, endpoint, demoQueue, cfg) }()
	} else {
		traffic.DeclareEstate(endpoint)
		shipping, err := c.startShipping(feedCtx, &running, endpoint)
		if err != nil {
			return err
		}
		for _, spec := range readings {
			// The endpoint only imitates the stream and what the audit exchange gets, so its API cannot describe those.
			if b := spec.Broker; b.Mode != source.Stream && b.Mode != source.Copy {
				b.ManagementURL = shipping.Broker.ManagementURL
			}
		}
		readings = append(readings, shipping)
		if c.Messages > 0 { // the feed could end before a copy is bound
			bound := make(chan struct{})
			cfg.Start = bound
			opened = func(all []sources.Source) { running.Go(func() { closeWhenCopying(feedCtx, all, bound) }) }
		}
		go func() { fed <- traffic.FeedEstate(feedCtx, endpoint, cfg) }()
	}
	x := exploration{specs: readings, single: "demo --single has one source", enabling: demoAdvice(), opened: opened}
	if !c.Single {
		x.firstMessages, x.trialWait = traffic.Orders, demoTrialWait
		x.listed = c.reading(endpoint, broker.Config{ManagementURL: readings[0].Broker.ManagementURL}).Broker
		x.pick = true
	}
	if c.private() && !c.Single {
		x.sends = true
		x.journal, _ = os.MkdirTemp("", "headerglass-demo-") // without one, the demo has no actions
		defer func() { _ = os.RemoveAll(x.journal) }()
	}
	err = c.explore(ctx, std, x)
	stopFeed()
	if feedErr := <-fed; feedErr != nil && !errors.Is(feedErr, context.Canceled) {
		err = errors.Join(err, feedErr)
	}
	return err
}

// queue is a queue of the built-in endpoint as a source.
func (c *demoCmd) queue(endpoint *demoserver.Server, name string) supervisor.Spec {
	one := c.reading(endpoint, broker.Config{Mode: source.Drain, Queue: name, AcceptLoss: true})
	one.Status = demoStatus
	return one
}

func (c *demoCmd) reading(endpoint *demoserver.Server, cfg broker.Config) supervisor.Spec {
	cfg.URL, cfg.DialTimeout = endpoint.URL(), 5*time.Second
	cfg.Accept = source.Risks() // the built-in endpoint has nobody's messages
	return supervisor.Spec{Broker: &cfg, History: c.history(), Demo: true, Status: harmless}
}

// estate is what orders travel through: the queues, a stream of them, and a copy of all that is
// published.
func (c *demoCmd) estate(endpoint *demoserver.Server) []supervisor.Spec {
	stream := c.reading(endpoint, broker.Config{Mode: source.Stream, Queue: traffic.Events, Offset: "first"})
	audit := c.reading(endpoint, broker.Config{Mode: source.Copy, Exchange: traffic.Audit})
	dead := c.reading(endpoint, broker.Config{Mode: source.Peek, Queue: traffic.Dead, Window: 2 * traffic.MaxDeadLetters})
	return []supervisor.Spec{c.queue(endpoint, traffic.Orders), c.queue(endpoint, traffic.Retry), dead, stream, audit}
}

// demoStatus draws the consumer of the built-in endpoint: what it acknowledges is nobody's.
func demoStatus(s source.Status) source.Status {
	s.Mode = source.Demo
	return harmless(s)
}

// harmless drops what the preflight check could not find out about the built-in endpoint, which has
// no auto-delete queue, policy or alternate exchange.
func harmless(s source.Status) source.Status {
	s.Preflight = source.Preflight{Verdict: source.Proceed}
	return s
}
