package broker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/quota"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
)

// Consumer reads one queue, exchange or stream into an archive.
type Consumer struct {
	cfg      Config
	dialer   *dial.Dialer
	host     *host
	unpooled atomic.Bool         // it needs a connection of its own
	claims   claims              // Run sets them before anything else runs
	reserved *quota.ChannelClaim // for the first Run
	offset   offset
	now      func() time.Time

	checkOnly bool // a session ends after the preflight check
	// checksConsent makes that check include whether the read needs consent.
	checksConsent bool
	holder        *holder       // if set, it takes a session over after the preflight check
	reread        chan struct{} // a token asks peek to read a released queue again

	running atomic.Bool
	// overQuota is set while the latest session was refused by a claim.
	overQuota atomic.Bool
	// metLocalHolder is set once a count has included the messages of another reader on this machine.
	metLocalHolder atomic.Bool
	// patience is after how long the broker has taken messages back that were held, in nanoseconds;
	// 0: it never has.
	patience atomic.Int64
	flow     *flow
	scan     *scanner
	recount  *recount
	delay    *delayCheck
	stuck    stuck      // belongs to Run
	seek     streamSeek // belongs to Run, and to the recorder of its connection
	status   *tracker
	counts   counters
	left     leftMarks
	// copyHistory belongs to the copier of the open connection.
	copyHistory copyHistory
	requests    *copyRequests
	// windowAccepted is source.AcceptCopy for a routed copy. It is not in Config.Accept, where consent to the seconds
	// after a binding's removal would pass for consent to starve an alternate exchange for good.
	windowAccepted atomic.Bool
	// delivered belongs to Run, and to the reader goroutine of the one connection that Run has
	// open.
	delivered *delivered
	// current is the sink of the open connection; nil: there is none.
	current atomic.Pointer[sink]
	// reading is the latest session that has subscribed.
	reading atomic.Pointer[session]

	follower *follower // nil unless it reads one queue for long
	// admitted is the queue as it was when following began; nil before that. It belongs to Run.
	admitted *preflight.Queue
	// copyBinds is set on a queue's reader from just before its private queue is bound until that is read.
	copyBinds atomic.Bool
	// tracePaused is set on a queue's reader, and copyAccepted on the Consumer of its private queue.
	tracePaused, copyAccepted atomic.Bool
	expiry                    *expiry

	// These are for ChangeWatch: cfg before Run has changed it, and the queue's arguments where there is no API.
	initial  Config
	declared *management.Queue
}

// New checks the configuration and loads the history. It dials nothing.
func New(cfg Config) (*Consumer, error) {
	c, err := newFollowing(cfg)
	if err != nil {
		return nil, err
	}

	c.reserveChannels()
	if cfg.Network != nil {
		c.useNetwork(cfg.Network)
	}
	return c, nil
}

// newConsumer returns a Consumer that stays in its mode.
func newConsumer(cfg Config) (*Consumer, error) {
	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	err = cfg.complete()
	c := &Consumer{cfg: cfg, dialer: d, now: time.Now, reread: make(chan struct{}, 1), recount: newRecount()}
	if err == nil && cfg.Mode == source.Stream {
		c.offset, err = parseOffset(cfg.Offset)
	}
	if err != nil {
		return nil, configError(err)
	}
	if cfg.sharesWith != nil {
		c.host = cfg.sharesWith.host
	} else if c.host, err = hostOf(cfg); err != nil {
		return nil, err
	}
	c.accept(cfg.Prompt.acceptedFor(cfg.Queue)...)
	c.initial = cfg
	c.initial.Name = "headerglass counts"
	c.delivered = newDelivered(cfg)
	c.requests = newCopyRequests(cfg.Requested)
	c.expiry = newExpiry()
	c.delay = &delayCheck{}
	c.flow, c.scan = &flow{most: cfg.Prefetch}, newScanner(cfg.Scan)
	if cfg.Mode == source.Peek {
		c.flow.most = cfg.Window
	}
	if cfg.History != nil {
		c.flow.room = recordAhead / 2
	}
	if c.offset.isNumber {
		c.delivered.stream.moveTo(c.offset.number)
	} else if c.offset.word == "first" {
		c.delivered.stream.fromFirst = true
	}
	if cfg.sharesWith != nil {
		c.delivered = cfg.sharesWith.delivered
		c.expiry = cfg.sharesWith.expiry
	} else if err := c.restore(); err != nil {
		return nil, configError(err)
	}
	c.counts.offset.Store(-1)
	c.status = newTracker(c)
	return c, nil
}

// complete fills in defaults and checks what does not need the URL.
func (cfg *Config) complete() error {
	def := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	def(&cfg.Hold, DefaultHold)
	def(&cfg.Pause, DefaultPause)
	def(&cfg.CloseTimeout, DefaultCloseTimeout)
	if cfg.Window == 0 {
		cfg.Window = DefaultWindow
	}
	if cfg.Prefetch == 0 {
		cfg.Prefetch = DefaultPrefetch
	}
	if cfg.CopyMaxLength <= 0 {
		cfg.CopyMaxLength = DefaultCopyMaxLength
	}
	if cfg.CopyMaxBytes <= 0 {
		cfg.CopyMaxBytes = DefaultCopyMaxBytes
	}
	if cfg.Mode == "" {
		cfg.Mode = source.Peek
	}
	if len(cfg.Bindings) == 0 {
		cfg.Bindings = []string{"#"}
		cfg.namesNoKey = true
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Hosts != nil {
		cfg.refusals = &cfg.Hosts.refusals
	} else if cfg.refusals == nil {
		cfg.refusals = &refusals.Store{}
	}
	if cfg.ManagementURL != "" {
		cfg.Remedies = cfg.Remedies.withAPI()
	}
	cfg.AcceptLoss = cfg.AcceptLoss || slices.Contains(cfg.Accept, source.RiskLoss)
	if cfg.AcceptRedeliveryCount {
		cfg.Accept = append(slices.Clip(cfg.Accept), source.RiskRedeliveryCount)
	}
	switch {
	case cfg.Archive == nil:
		return errors.New("there is no archive to write to")
	case cfg.History != nil && cfg.Archive.Shelf() != archive.Shelf(cfg.History):
		return errors.New("the history is not the archive's backing store")
	case cfg.Writer != nil && (cfg.History != nil || cfg.Mode == source.Drain):
		return errors.New("a writer of its own excludes a history and drain")
	case cfg.Shared != nil && (cfg.Mode != source.Peek || !cfg.Snapshot):
		return errors.New("only a snapshot of a queue can share a connection")
	case !cfg.Mode.AtBroker():
		return errors.New("the mode is unknown")
	case cfg.Window < 1 || cfg.Window > MaxWindow:
		return fmt.Errorf("the window is %d messages but must be 1 to %d", cfg.Window, MaxWindow)
	case cfg.Prefetch < 1 || cfg.Prefetch > MaxWindow:
		return fmt.Errorf("the prefetch is %d messages but must be 1 to %d", cfg.Prefetch, MaxWindow)
	case cfg.Mode != source.Copy && cfg.Queue == "":
		return errors.New("no queue is given")
	case len(cfg.Queue) > maxName || len(cfg.Exchange) > maxName:
		return fmt.Errorf("a queue or exchange name is limited to %d bytes", maxName)
	case cfg.AllTraffic && (cfg.Mode != source.Copy || cfg.Exchange != "" || cfg.Queue != ""):
		return errors.New("all traffic is a copy, and excludes a queue and an exchange")
	case cfg.Mode == source.Copy && cfg.Exchange == "" && cfg.Queue == "" && !cfg.AllTraffic:
		return errors.New("no exchange is given to copy from: the default exchange cannot be bound to")
	case cfg.Mode == source.Drain && !cfg.AcceptLoss && cfg.History == nil:
		return errors.New(remedied(
			"drain removes messages from the queue and would keep them in memory only", cfg.Remedies.Loss))
	}
	for _, name := range []string{cfg.Queue, cfg.Exchange, cfg.Username} {
		if !utf8.ValidString(name) {
			return errors.New("a queue, exchange or user name is not UTF-8")
		}
	}
	if err := checkStreamFilter(cfg); err != nil {
		return err
	}
	if cfg.Requested != nil {
		return checkKeys(cfg.Requested.Keys)
	}
	return checkKeys(cfg.Bindings)
}

const maxName = 255 // bytes of a short string

func checkKeys(keys []string) error {
	for _, key := range keys {
		if !utf8.ValidString(key) {
			return errors.New("a binding key is not UTF-8")
		}
		if len(key) > maxName {
			return fmt.Errorf("a binding key is limited to %d bytes", maxName)
		}
	}
	return nil
}

// Run reads until ctx is done, reconnecting by itself; then it gives back what it holds, closes in
// good order, and returns nil. It returns an *Error only with ExitOnError. It may be called once.
func (c *Consumer) Run(ctx context.Context) error {
	if c.running.Swap(true) {
		return errors.New("broker: Run was called before")
	}
	defer c.status.stopped(nil)
	defer c.enterHost()()
	releaseQuotas := c.claimQuotas()
	defer func() { releaseQuotas() }()
	defer c.keepSeeking(ctx)()
	endFollowing := c.follower.begin(ctx)
	defer endFollowing()
	if c.follower != nil && c.follower.style == reading.CopyOnly {
		return c.follower.runCopy(ctx)
	}
	wait := &backoff{random: c.cfg.jitter}
	var suggester queueSuggester
	names := nameWatch{c: c}
	tried := 0 // nodes, without a wait between them
	for {
		c.status.connecting()
		began := c.now()
		c.requests.take()
		a, e := c.sessionWithinQuotas(ctx)
		if e == nil {
			c.requests.answer(errors.New("the copy has ended"))
		} else if e.Kind != kindRestart {
			c.requests.answer(e)
		}
		c.overQuota.Store(e != nil && e.overQuota)
		c.reconsiderPool(a, e)
		e = suggester.explain(ctx, &c.cfg, e)
		if c.follower.afterSession(ctx, a, e) {
			continue
		}
		if ctx.Err() != nil || a.released != notReleased {
			c.rememberStop(a, verdict{})
			if a.released == notReleased || !c.awaitReread(ctx, a.released) {
				return nil
			}
			continue
		}
		if e == nil {
			e = &Error{Kind: KindLost, Msg: "the connection ended"}
		}
		if e.Kind == kindRestart || (e.unconsented && c.prompt(ctx)) {
			c.status.continuing()
			continue
		}
		if e.final() && !c.follower.adaptive() && c.mayAsk() {
			if !c.awaitConsent(ctx) {
				return nil
			}
			continue
		}
		v := c.ended(a, e)
		c.rememberStop(a, v)
		c.seek.ended(a, e)
		if e = v.e; v.progress {
			wait.reset()
		}
		tried++
		switch {
		case c.dialer.Failover(e.Kind, tried):
			c.status.failed(e, c.now())
			continue
		case c.cfg.ExitOnError:
			c.status.stopped(e)
			return e
		case e.Kind == source.KindThrottling:
			c.status.stopped(e)
			select {
			case <-ctx.Done():
				return nil
			case <-c.reread:
				continue
			}
		case e.final():
			endFollowing()
			releaseQuotas()
			c.status.stopped(e)
			if !c.outlastRefusal(ctx, a) {
				return nil
			}
			releaseQuotas = c.claimQuotas()
			// A follower's machine knows that it has read. Reading unasked would spend a delivery at each removal.
			if a.asked && !c.follower.adaptive() && !c.awaitReread(ctx, releasedCounted) {
				return nil
			}
			tried = 0
			continue
		case a.asked && (a.spent || c.recount.raised.Load()) && !c.follower.adaptive():
			c.cfg.Logger.Warn(e.Msg, "kind", string(e.Kind))
			if !c.awaitReread(ctx, releasedRaised) {
				return nil
			}
			tried = 0
			continue
		}
		tried = 0
		if e.Kind == KindLogin && c.cfg.Hosts != nil {
			c.status.failed(e, c.host.logins.nextTry())
			c.host.logins.awaitLogin(ctx)
			if ctx.Err() != nil {
				return nil
			}
			continue
		}
		next := wait.next(began, c.now(), e.refused())
		if e.overQuota {
			wait.reset()
			next = c.now().Add(minWait)
		}
		if v.wait > 0 && !c.cfg.traceSuffices { // a new private queue does not have the message
			next = c.now().Add(v.wait)
		}
		c.status.failed(e, next)
		names.await(ctx, next)
		if ctx.Err() != nil {
			return nil
		}
	}
}

// Reset lets Run be called again after it has returned. Stored messages are not stored again.
func (c *Consumer) Reset() {
	c.status.restarting()
	c.admitted = nil
	if c.follower != nil {
		c.follower.step(reading.Request(source.Refresh))
	}
	c.running.Store(false)
}

// NoteDeliveryCount takes a delivery count that another reader of the same queue has seen.
func (c *Consumer) NoteDeliveryCount(count int64) { c.status.counted(count) }

// Status is cheap and safe for concurrent use.
func (c *Consumer) Status() source.Status {
	if c.follower != nil {
		return c.withOwnTracing(c.withWiring(c.withLeftovers(c.follower.status())))
	}
	return c.withOwnTracing(c.withLeftovers(c.status.snapshot()))
}
