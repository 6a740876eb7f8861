package broker

import (
	"context"
	"net/http"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// exhaustedUser is a user with max-channels, all of which an application has open.
type exhaustedUser struct {
	*client
	application *amqp.Connection
	proxy       *proxy
	router      *Router
}

func newExhaustedUser(t *testing.T) *exhaustedUser {
	t.Helper()
	u := &exhaustedUser{client: newClient(t)}
	u.declare(t, "q", amqp.Table{"x-max-length": 7})
	u.publish(t, "", "q", 0, 3)
	u.ready(t, "q", 3)

	address := u.user(t, ".*", ".*")
	u.node.Do(t, http.MethodPut, "user-limits/user-"+u.vhost+"/max-channels", map[string]any{"value": essentialChannels})

	var err error
	u.application, err = amqp.Dial(address)
	must(t, err)
	t.Cleanup(func() { _ = u.application.Close() })
	for range essentialChannels {
		_, err = u.application.Channel()
		must(t, err)
	}
	u.node.Eval(t, `(fun Wait() ->
		case rabbit_auth_backend_internal:is_over_channel_limit(<<"user-`+u.vhost+`">>) of
			false -> timer:sleep(10), Wait();
			_ -> ok
		end
	end)().`)

	u.proxy, address = via(t, address)
	u.router, err = NewRouter(Config{URL: address})
	must(t, err)
	t.Cleanup(u.router.Close)
	return u
}

func (u *exhaustedUser) connectionsMade() int {
	u.proxy.mu.Lock()
	defer u.proxy.mu.Unlock()
	return len(u.proxy.conns) / 2
}

func TestNodeCompatRouterWaitsForAChannel(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	route := action.Route{Queue: "q", InFlight: 1}
	for name, test := range map[string]struct {
		request func(context.Context, *Router) (any, error)
		want    any
		left    int
	}{
		"look-up": {want: int64(4), left: 3, request: func(ctx context.Context, r *Router) (any, error) {
			target, err := r.Target(ctx, "q")
			return target.Room, err
		}},
		"permission": {want: "", left: 3, request: func(ctx context.Context, r *Router) (any, error) {
			return r.MissingPermission(ctx, route)
		}},
		"send": {want: routereport.Confirmed, left: 4, request: func(ctx context.Context, r *Router) (fate any, err error) {
			emptyBasicHeader := []byte{1: 60, 13: 0}
			messages := slices.Values([]action.Message{{RoutingKey: []byte("q"), Header: emptyBasicHeader}})
			err = r.Send(ctx, route, messages, func(o routereport.Outcome) { fate = o.Fate })
			return fate, err
		}},
		"hold": {want: uint64(3), left: 3, request: func(ctx context.Context, r *Router) (count any, err error) {
			err = r.Hold(ctx, "q", keepingAll(), func(_ context.Context, held action.Held) error {
				count = held.Status().Held
				return nil
			})
			return count, err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newExhaustedUser(t)

			var got any
			finished := inBackground(func() (err error) {
				got, err = test.request(t.Context(), u.router)
				return err
			})
			until(t, "it has been refused, and has reconnected", func() bool { return u.connectionsMade() > 2 })
			must(t, u.application.Close())

			if err := finished(); err != nil || got != test.want {
				t.Errorf("got %v, %v, want %v", got, err, test.want)
			}
			u.ready(t, "q", test.left)
		})
	}
}

func TestNodeCompatRouterReportsALastingChannelLimit(t *testing.T) {
	t.Parallel()
	u := newExhaustedUser(t)

	if _, err := u.router.Depth(t.Context(), "q"); !channels.AtUserLimit(err) {
		t.Errorf("got %v, want the broker's refusal", err)
	}
	if u.application.IsClosed() {
		t.Error("the application has lost its connection")
	}
}
