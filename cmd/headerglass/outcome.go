package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// warnings is a log for commands that end by themselves. It leaves errors out, because they are returned.
type warnings struct{ w io.Writer }

func (warnings) Enabled(_ context.Context, level slog.Level) bool { return level == slog.LevelWarn }
func (h warnings) WithAttrs([]slog.Attr) slog.Handler             { return h }
func (h warnings) WithGroup(string) slog.Handler                  { return h }

func (h warnings) Handle(_ context.Context, r slog.Record) error {
	_, err := fmt.Fprintln(h.w, "headerglass: warning:", seen(errors.New(r.Message)))
	return err
}

// asUsage gives a wrong broker configuration the exit code of wrong flags.
func asUsage(err error) error {
	if e, ok := errors.AsType[*broker.Error](err); ok && e.Kind == broker.KindConfig {
		return usageError{e.Msg}
	}
	return err
}

// outliveClosedPipe makes a write to a closed standard output an error instead of the end of the process,
// so that messages are requeued in order.
func outliveClosedPipe() { signal.Ignore(syscall.SIGPIPE) }

// unlessClosedPipe returns nil if the reader of the output has had enough, as head does.
func unlessClosedPipe(err error) error {
	if platform(runtime.GOOS).isClosedPipe(err) {
		return nil
	}
	return err
}

// incomplete says why an answer does not cover every message, and returns its exit code. It returns nil
// for a complete one.
func incomplete(ctx context.Context, stderr io.Writer, covered sources.Coverage, advice map[sources.Shortfall]string) error {
	why := advice[covered.Why]
	switch {
	case covered.Why == "":
		noteReadyOnly(stderr, covered.ReadyOnly)
		return nil
	case ctx.Err() != nil:
		why = "it was interrupted"
	case covered.Unlisted:
		why = "dead letters may be missing, for the reason above"
	case covered.Refused:
		why = "a queue that is named above was not read"
	case covered.Standby:
		why = "the queue serves one consumer at a time (x-single-active-consumer); run this again when its consumer has left"
	case covered.Why == sources.ShortExport:
		why = "the export that was read lacks messages of its source"
	case covered.Why == sources.ShortSample:
		why = "the queue has a consumer, and was only sampled"
	case covered.Why == sources.ShortBody:
		why = "the bodies of the rest are truncated, or too large to decompress; raise --body-limit, or see headerglass help query"
	case covered.Why == sources.ShortUntimed:
		why = "the rest may belong in the range; to ask only about the others, add -q '" + covered.Untimed.Others() + "'"
	case covered.Why == sources.ShortHeld && covered.Shared:
		why = otherConsumer + " held the rest, or was taking it; run this again when it has left, " +
			"or use query --follow to see new messages as they arrive"
	case covered.Why == sources.ShortHeld && covered.TakenMeanwhile:
		why = "another client, such as a second headerglass, took messages meanwhile, or they expired; run this again"
	case covered.Why == sources.ShortHeld:
		why = "another client holds the rest unacked"
	case covered.Why == sources.ShortDelayed:
		why = "the queue hides messages until their delayed retry is due"
	case covered.Why == sources.ShortHidden:
		why = "the queue keeps " + cmp.Or(covered.Hidden.String(), "the rest") + ", which no client can read now"
	case why == "" && covered.Why == sources.ShortMemory:
		why = "the history has dropped its oldest messages"
	case why == "":
		why = "messages were lost before they could be read, or were not copied"
	}
	_, _ = fmt.Fprintf(stderr, "headerglass: %s: %s\n", covered.Remark(), why)
	return exitCode(exitIncomplete)
}

// noteReadyOnly qualifies a result that is complete as far as AMQP can tell.
func noteReadyOnly(stderr io.Writer, readyOnly bool) {
	if readyOnly {
		_, _ = fmt.Fprintln(stderr, "headerglass: only ready messages are included: "+
			"those that another client holds after basic.get can be counted only with RabbitMQ's management API (--management)")
	}
}

// otherConsumer names both, because AMQP only counts consumers.
const otherConsumer = "another consumer (a worker, or a second headerglass)"

func brokerAdvice(covered sources.Coverage) map[sources.Shortfall]string {
	advice := "the rest is beyond --window or a limit named above"
	if covered.Searched == 0 && covered.Total > 0 { // no window is that small, and only the management API shows the queue's arguments
		advice = "the queue has delivered nothing; unless a limit is named above, it may serve one consumer at a time (x-single-active-consumer)"
	}
	if covered.Shared {
		advice = otherConsumer + " may have held a part of the rest; run this again when it has left. " +
			"Beside a consumer, a read stops at 1000 messages, or at the number that --window gives"
	}
	return map[sources.Shortfall]string{sources.ShortWindow: advice}
}

// explorerAdvice names no remedy for unread messages, because the coverage does not say which one applies. Scan all is
// not offered beside a worker, nor for a stream, a file or a refused queue.
func explorerAdvice() map[sources.Shortfall]string {
	return map[sources.Shortfall]string{
		sources.ShortWindow: "the explorer has not read the rest; the status on its page says why",
		sources.ShortStale:  "a queue may have changed since the explorer read it; use Refresh on its page",
		sources.ShortOfTime: "the explorer ran out of time; narrow it with --from and --to",
		sources.ShortMemory: "the explorer has evicted the rest",
	}
}
