// Package tracing keeps RabbitMQ's tracing on for as long as somebody has a page open, and records each switch in the
// audit log.
package tracing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/openpages"
)

const (
	// switchTimeout bounds the requests of one switch, and so how long it can delay the exit.
	switchTimeout = 8 * time.Second
	checkEvery    = time.Second
	// retryEvery spaces the attempts to switch tracing off while the management API fails.
	retryEvery = 30 * time.Second
)

// Switch switches tracing at the brokers. Its errors are clauses.
type Switch interface {
	// StartTracing switches it on in the virtual host of a source, if that source offers it.
	StartTracing(ctx context.Context, source string) error
	// TracedVHosts returns those in which StartTracing has switched it on, or may have.
	TracedVHosts() []string
	// StopTracing switches it off in one of those.
	StopTracing(ctx context.Context, vhost string) error
}

// Keeper decides when tracing ends. It is safe for concurrent use.
type Keeper struct {
	Switch Switch
	Audit  *access.Audit // may be nil
	Logger *slog.Logger
	Pages  openpages.Set

	// switching lets the exit wait for a click, and keeps two virtual hosts from being switched at once, of which
	// RabbitMQ 3.10 loses one.
	switching sync.Mutex
	ended     bool
}

// Start switches tracing on for the source and the user that who names.
func (k *Keeper) Start(ctx context.Context, who access.Entry) error {
	k.switching.Lock()
	defer k.switching.Unlock()
	if k.ended {
		return errors.New("tracing was not switched on: headerglass is shutting down")
	}

	if err := k.record(who, source.TraceOn, "requested"); err != nil {
		return err
	}
	k.Pages.Closed("") // a page without scripts never reports

	ctx, cancel := uninterrupted(ctx)
	defer cancel()
	wasOurs := slices.Contains(k.Switch.TracedVHosts(), who.VHost)
	err := k.Switch.StartTracing(ctx, who.Source)
	_ = k.record(who, source.TraceOn, outcome(err)) // it is logged

	ours := slices.Contains(k.Switch.TracedVHosts(), who.VHost)
	if ours && !wasOurs {
		k.Logger.Info("switched tracing on", "vhost", who.VHost)
	}
	switch {
	case err == nil:
		return nil
	case ours:
		return fmt.Errorf("tracing may be on, and will then be switched off as usual: %w", err)
	}
	return fmt.Errorf("tracing was not switched on: %w", err)
}

// Stop switches off all tracing that Start has switched on. It does so even if the audit log cannot be written.
func (k *Keeper) Stop(ctx context.Context, who access.Entry) error {
	k.switching.Lock()
	defer k.switching.Unlock()
	return k.stop(ctx, who)
}

// stop needs switching.
func (k *Keeper) stop(ctx context.Context, who access.Entry) (failures error) {
	for _, vhost := range k.Switch.TracedVHosts() {
		ctx, cancel := uninterrupted(ctx)
		err := k.Switch.StopTracing(ctx, vhost)
		cancel()

		who.VHost = vhost
		_ = k.record(who, source.TraceOff, outcome(err)) // it is logged
		if err == nil {
			k.Logger.Info("switched tracing off", "vhost", vhost)
			continue
		}

		err = fmt.Errorf("tracing was not switched off in vhost %q: %w", vhost, err)
		k.Logger.Warn(err.Error())
		failures = errors.Join(failures, err)
	}
	return failures
}

// Run switches tracing off once no page is open, and for good when ctx is done.
func (k *Keeper) Run(ctx context.Context) {
	wait := checkEvery
	for {
		select {
		case <-ctx.Done():
			k.end(ctx)
			return
		case <-time.After(wait):
		}

		wait = checkEvery
		if k.stopIfUnwatched(ctx) != nil {
			wait = retryEvery
		}
	}
}

func (k *Keeper) stopIfUnwatched(ctx context.Context) error {
	k.switching.Lock()
	defer k.switching.Unlock()
	if time.Since(k.Pages.Until()) < openpages.Grace {
		return nil
	}
	return k.stop(ctx, access.Entry{})
}

func (k *Keeper) end(ctx context.Context) {
	k.switching.Lock()
	defer k.switching.Unlock()
	k.ended = true
	_ = k.stop(ctx, access.Entry{}) // it is logged
}

func (k *Keeper) record(who access.Entry, step source.PeekAction, outcome string) error {
	who.Event = access.EventTracing
	who.Step = string(step)
	who.Outcome = outcome
	return k.Audit.Write(who)
}

func outcome(err error) string {
	if err != nil {
		return "failed"
	}
	return "ok"
}

// uninterrupted lets a switch outlast its cause: a double click cancels the first request, and an exit all of them.
func uninterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), switchTimeout)
}
