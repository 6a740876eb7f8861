package main

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

// startShipping starts the demo's queue that is in use: its consumer, and the management API that lists its bindings.
// The source opens it as serve does without --mode. Both end with ctx, and running counts them.
func (c *demoCmd) startShipping(ctx context.Context, running *sync.WaitGroup, endpoint *demoserver.Server) (supervisor.Spec, error) {
	const headerTimeout = 10 * time.Second

	traffic.DeclareShipping(endpoint)
	if err := startDemoConsumer(ctx, running, endpoint, traffic.Shipping); err != nil {
		return supervisor.Spec{}, err
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return supervisor.Spec{}, err
	}
	management := &http.Server{Handler: endpoint.Management(), ReadHeaderTimeout: headerTimeout}
	running.Go(func() { _ = management.Serve(listener) }) // the source reports an API that does not answer
	context.AfterFunc(ctx, func() { _ = management.Close() })

	return c.reading(endpoint, broker.Config{
		Mode: source.Peek, Adaptive: true, Queue: traffic.Shipping, ManagementURL: "http://" + listener.Addr().String(),
	}), nil
}

// startDemoConsumer plays an application that acknowledges every message. It returns once that has subscribed.
func startDemoConsumer(ctx context.Context, running *sync.WaitGroup, endpoint *demoserver.Server, queue string) error {
	const (
		memory     = 1 << 20 // nobody reads what it stores
		checkEvery = 2 * time.Millisecond
	)

	consumer, err := broker.New(broker.Config{
		URL: endpoint.URL(), Mode: source.Drain, Queue: queue, AcceptLoss: true, Accept: source.Risks(),
		Archive: archive.New(archive.Config{MaxBytes: memory}),
	})
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	running.Go(func() { ended <- consumer.Run(ctx) })

	for !consumer.Status().State.Ready() {
		select {
		case err := <-ended:
			return err
		case <-time.After(checkEvery):
		}
	}

	return nil
}

// closeWhenCopying closes bound once the sources that copy have their bindings. If one fails, the others are fed all the same.
func closeWhenCopying(ctx context.Context, all []sources.Source, bound chan<- struct{}) {
	const (
		patience   = 10 * time.Second
		checkEvery = 10 * time.Millisecond
	)

	defer close(bound)
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	for _, s := range all {
		for (s.Name == traffic.Shipping || s.Name == traffic.Audit) && !isCopying(s.Status()) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(checkEvery):
			}
		}
	}
}

func isCopying(s source.Status) bool {
	copiesExchange := s.Following == nil && s.Mode == source.Copy
	copiesQueue := s.Copying != nil && s.Copying.Bindings > 0
	return s.State.Ready() && (copiesExchange || copiesQueue)
}
