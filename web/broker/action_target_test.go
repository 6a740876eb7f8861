package broker

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/eventually"
)

func wantTarget(t *testing.T, r *Router, queue string, want action.Target) {
	t.Helper()
	if got, err := r.Target(t.Context(), queue); err != nil || got != want {
		t.Errorf("queue %.20s, management %q:\n got %+v, %v\nwant %+v", queue, r.cfg.ManagementURL, got, err, want)
	}
}

// suspend stops the process of a quorum queue until resume is called. The gate is a file, because a second rabbitmqctl
// could take longer than any timeout.
func (c *client) suspend(t *testing.T, queue string) (resume func()) {
	t.Helper()
	gate := filepath.Join(c.node.Dir(), c.vhost+".suspended")
	must(t, os.WriteFile(gate, nil, 0o600))
	resume = func() { _ = os.Remove(gate) }
	t.Cleanup(resume)

	c.node.Eval(t, fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<%q>>)),
		{Name, _} = amqqueue:get_pid(Q),
		Wait = fun Again() -> timer:sleep(50), filelib:is_file(%q) andalso Again() end,
		spawn(fun() -> erlang:suspend_process(whereis(Name)), Wait() end).`, c.vhost, queue, gate))
	return resume
}

func TestNodeCompatTargetFromArguments(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	routers := []*Router{newRouter(t, Config{URL: c.url()}), newRouter(t, Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})}
	three := action.Depth{Counted: true, Ready: 3}
	for _, kind := range []string{"classic", "quorum"} {
		for name, tc := range map[string]struct {
			args amqp.Table
			want action.Target
		}{
			"plain": {amqp.Table{}, action.Target{Room: management.Unlimited, RoomBytes: management.Unlimited, Depth: three}},
			"all": {
				amqp.Table{
					"x-max-length": int16(10), "x-max-length-bytes": int64(1 << 33), "x-overflow": "reject-publish",
					"x-message-ttl": int32(600_000), "x-expires": int32(600_000), "x-single-active-consumer": true,
					"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "7",
				},
				action.Target{Room: 7, UsageUnknown: true, Overflow: "reject-publish", MessageTTL: true, QueueTTL: true, Depth: three},
			},
			"dlx": {
				amqp.Table{"x-max-length": int32(3), "x-overflow": "reject-publish-dlx", "x-dead-letter-exchange": "it's"},
				action.Target{RoomBytes: management.Unlimited, Depth: three, Overflow: map[string]string{"classic": "reject-publish-dlx", "quorum": "drop-head"}[kind]},
			},
		} {
			queue := kind + "-" + name
			tc.args["x-queue-type"] = kind
			tc.want.ExactDepth = true
			tc.want.HeadersCount = name == "all" && kind == "quorum" && c.node.AtLeast(4, 3)
			c.declare(t, queue, tc.args)
			c.publish(t, "", queue, 0, 3)
			c.ready(t, queue, 3)
			wantTarget(t, routers[0], queue, tc.want)
			tc.want.LimitKnown = true
			if tc.want.Overflow == "" {
				tc.want.Overflow = "drop-head"
			}
			wantTarget(t, routers[1], queue, tc.want)
			c.ready(t, queue, 3)
		}
	}

	r, empty := routers[0], action.Depth{Counted: true}
	_, err := c.QueueDeclare("auto-delete", true, true, false, false, amqp.Table{"x-max-length-bytes": int32(100), "x-max-priority": int32(3)})
	must(t, err)
	wantTarget(t, r, "auto-delete", action.Target{Room: management.Unlimited, RoomBytes: 100, AutoDelete: true, ExactDepth: true, Depth: empty})
	_, err = c.QueueDeclare("exclusive", false, false, true, false, amqp.Table{"x-max-length": int32(5)})
	must(t, err)
	wantTarget(t, r, "exclusive", action.Target{Room: management.Unlimited, RoomBytes: management.Unlimited, Exclusive: true, Depth: action.Depth{Locked: true}})
	wantTarget(t, routers[1], "exclusive",
		action.Target{RoomBytes: management.Unlimited, Exclusive: true, LimitKnown: true, ExactDepth: true, UsageUnknown: true, Overflow: "drop-head", Depth: action.Depth{Locked: true}})
	wantTarget(t, r, "missing", action.Target{Missing: true, Room: management.Unlimited, RoomBytes: management.Unlimited, Depth: action.Depth{Gone: true}})
	c.declare(t, "stream", amqp.Table{"x-queue-type": "stream", "x-max-length-bytes": int32(1 << 20)})
	// RabbitMQ counts a stream every 5 seconds, from its last offset. While a new stream starts that is 0, not yet -1, so
	// a count at that moment reports one message until the next.
	eventually.Equal(t, patience, "the target of an empty stream", func() action.Target {
		got, err := r.Target(t.Context(), "stream")
		must(t, err)
		return got
	}, action.Target{Room: management.Unlimited, RoomBytes: management.Unlimited, Depth: empty, Stream: true})
	for length := 80; length < 160; length += 3 { // some of these cut the reply within the number
		queue := strings.Repeat("q", length)
		c.declare(t, queue, amqp.Table{"x-max-length": int32(123456789)})
		if got, err := r.Target(t.Context(), queue); err != nil || (got.Room != 123456789 && got.Room != management.Unlimited) {
			t.Errorf("a name of %d bytes: %+v, %v", length, got, err)
		}
	}
	got, err := newRouter(t, Config{URL: c.user(t, "", ".*")}).Target(t.Context(), "classic-all")
	if err != nil || got.Missing || got.Room != management.Unlimited || got.LimitKnown || got.Overflow != "" {
		t.Errorf("without the configure permission: %+v, %v", got, err)
	}
}

func TestNodeCompatArgumentWalkCreatesNothing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	conn, err := amqp.Dial(c.url())
	must(t, err)
	defer func() { _ = conn.Close() }()
	for _, kind := range []string{"classic", "quorum"} {
		for _, last := range []string{
			"x-max-length", "x-max-length-bytes", "x-overflow", "x-message-ttl", "x-expires", "x-dead-letter-exchange",
			"x-delayed-retry-type",
		} {
			must(t, declare.NewWalk(conn, "missing", kind).Learn(last))
			if c.node.API(http.MethodGet, "queues/"+c.vhost+"/missing", nil, nil) == nil {
				t.Fatalf("asking for %s has created a %s queue", last, kind)
			}
		}
	}
}

func TestNodeCompatTargetOverflowOfArgumentAndPolicy(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.policy(t, "policies", ".", "queues", map[string]any{"overflow": "drop-head", "max-length": 2, "message-ttl": 600_000})
	r := newRouter(t, Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	for kind, overflow := range map[string]string{"classic": "reject-publish", "quorum": "drop-head"} {
		c.declare(t, kind, amqp.Table{"x-queue-type": kind, "x-overflow": "reject-publish", "x-max-length": int32(9)})
		wantTarget(t, r, kind, action.Target{
			Room: 2, RoomBytes: management.Unlimited, LimitKnown: true, Overflow: overflow, MessageTTL: true, ExactDepth: true, Depth: action.Depth{Counted: true},
		})
		for i := range 5 {
			confirm, err := c.PublishWithDeferredConfirm("", kind, false, false, amqp.Publishing{Body: fmt.Append(nil, i)})
			must(t, err)
			confirm.Wait()
		}
		if left := c.drained(t, kind); (left[0] != "0") != (overflow == "drop-head") {
			t.Errorf("%s: left %v, want what %s leaves", kind, left, overflow)
		}
	}
}

func TestNodeCompatTargetBytesAreNotFromBeforeThePublish(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind, "x-max-length-bytes": int32(10_000)})
			c.publish(t, "", "q", 100, 80)
			c.ready(t, "q", 80)
			want := action.Target{Room: management.Unlimited, UsageUnknown: true, ExactDepth: true, Depth: action.Depth{Counted: true, Ready: 80}}
			size := int64(3)
			if kind == "quorum" && c.node.AtLeast(4, 3) {
				want.HeadersCount, size = true, size+14 // the flags, the header n and the delivery mode
			}
			wantTarget(t, newRouter(t, Config{URL: c.url()}), "q", want)
			want.RoomBytes = 10_000 - 80*size
			want.UsageUnknown = false
			want.LimitKnown = true
			want.Overflow = "drop-head"
			wantTarget(t, newRouter(t, Config{URL: c.url(), ManagementURL: c.node.ManagementURL()}), "q", want)
		})
	}
}

func TestAwaitReadyBytes(t *testing.T) {
	for name, tc := range map[string]struct {
		shown []*queueStatistics // one after the other, 5 seconds each; the live count is 10
		want  string
	}{
		"catch up":         {[]*queueStatistics{{}, {10, 900}}, "900 true 11s"},
		"same count":       {[]*queueStatistics{{10, 10}, {10, 900}}, "900 true 11s"},
		"idle":             {[]*queueStatistics{{10, 900}}, "900 true 11s"},
		"stay behind":      {[]*queueStatistics{{1, 90}, {9, 810}}, "0 false 11s"},
		"count runs ahead": {[]*queueStatistics{{}, {10, 620}, {10, 900}}, "900 true 11s"},
		"and comes late":   {[]*queueStatistics{{}, {}, {10, 620}, {10, 900}}, "900 true 16s"},
		"behind again":     {[]*queueStatistics{{}, {10, 900}, {9, 810}}, "0 false 11s"},
		"stale and higher": {[]*queueStatistics{{20, 20}}, "0 false 11s"},
		"API comes back":   {[]*queueStatistics{nil, {10, 10}}, "0 false 11s"},
		"API goes away":    {[]*queueStatistics{{}, {10, 620}, nil}, "0 false 11s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			bytes, known, err := awaitReadyBytes(t.Context(), func() (*queueStatistics, action.Depth, error) {
				s := tc.shown[min(int(time.Since(start)/(5*time.Second)), len(tc.shown)-1)]
				return s, action.Depth{Counted: true, Ready: 10}, nil
			})
			if got := fmt.Sprint(bytes, known, time.Since(start)); err != nil || got != tc.want {
				t.Errorf("%s: got %s, %v, want %s", name, got, err, tc.want)
			}
		})
	}
}

func TestNodeDepthOfAPausedQuorumQueue(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum"})
	c.publish(t, "", "q", 0, 5)

	// The short timeout is for the count, and a busy machine could miss it in the handshake.
	hurried := newRouter(t, Config{URL: c.url()})
	must(t, hurried.connect(t.Context()))
	hurried.dialer = newRouter(t, Config{URL: c.url(), DialTimeout: 500 * time.Millisecond}).dialer

	resume := c.suspend(t, "q")
	c.ready(t, "q", 0) // the answer that must not be believed
	if got, err := hurried.Depth(t.Context(), "q"); err != nil || got.Gone || (got.Counted && got.Ready != 5) {
		t.Errorf("with a short timeout: %+v, %v", got, err)
	}

	time.AfterFunc(12*leaderTimeout, resume) // after several wrong answers
	want := action.Depth{Counted: true, Ready: 5}
	if got, err := newRouter(t, Config{URL: c.url()}).Depth(t.Context(), "q"); err != nil || got != want {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

// The broker itself says where each key leads.
func TestNodeBoundAgreesWithTheBroker(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("front", "fanout", false, false, false, false, nil))
	for name, kind := range map[string]string{"topics": "topic", "keys": "direct"} {
		must(t, c.ExchangeDeclare(name, kind, false, false, false, false, nil))
		must(t, c.ExchangeBind(name, "#", "front", false, nil))
	}
	var queues []string
	for i, pattern := range []string{"", "#", "*", "a", "a.*", "a.#", "#.c", "*.*.c", "a.#.c", "#.#", "a..c", "#.b.#"} {
		for _, exchange := range []string{"topics", "keys"} {
			queue := fmt.Sprintf("%s-%02d", exchange, i)
			queues = append(queues, queue)
			c.declare(t, queue, nil)
			must(t, c.QueueBind(queue, pattern, exchange, false, nil))
		}
	}
	slices.Sort(queues)
	must(t, c.Confirm(false))
	r := newRouter(t, Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	for _, key := range []string{"", "a", "c", "a.b", "a.c", "a.b.c", "a..c", "a.b.b.c", "#"} {
		confirm, err := c.PublishWithDeferredConfirm("front", key, false, false, amqp.Publishing{})
		must(t, err)
		confirm.Wait()
		want := slices.DeleteFunc(slices.Clone(queues), func(queue string) bool {
			n, err := c.QueuePurge(queue, false)
			must(t, err)
			return n == 0
		})
		if got := r.Bound(t.Context(), "front", key); !slices.Equal(got, want) {
			t.Errorf("key %q: got %v, want %v", key, got, want)
		}
	}
}
