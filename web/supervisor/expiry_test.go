package supervisor

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestAFollowedQueueResumesAfterItsTime(t *testing.T) {
	testtier.Long(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: source.RabbitMQ, Version: "4.0.0", AnyArgument: true})
	check(err)
	management := httptest.NewServer(server.Management())
	defer management.Close()
	server.Declare("q")
	server.DeclareExchange("shop", "topic")
	server.Bind("q", "shop", "k")
	publish := func(body string) {
		check(server.Route(t.Context(), "shop", "k", demoserver.Message{Body: []byte(body)}))
	}
	publish("backlog")

	m, err := New(Config{Memory: 64 << 20, Logger: slog.New(slog.DiscardHandler)}).open(Spec{
		For:    5 * time.Second,
		Broker: &broker.Config{URL: server.URL(), ManagementURL: management.URL, Queue: "q", Mode: source.Peek, Adaptive: true},
	})
	check(err)
	defer m.release()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- m.readUntilDone(ctx) }()
	defer func() {
		stop()
		check(errors.Join(<-ended, server.Close()))
	}()

	eventually.True(t, time.Minute, "its time is over", func() bool { return m.Status().Resumable })
	publish("meanwhile")
	if s := m.Status(); s.Stored != 1 || s.ReadAt.IsZero() {
		t.Errorf("got %+v, want one message, and the time of its read", s)
	}

	check(m.lookOn())
	eventually.True(t, time.Minute, "it follows again, and lacks nothing", func() bool {
		s := m.Status()
		return s.Following != nil && s.Stored == 2 && !s.Unseen().Any()
	})
}
