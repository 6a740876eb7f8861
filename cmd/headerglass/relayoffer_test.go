package main

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/programs"
	"github.com/headerglass/headerglass/web/sources"
)

func TestRelayOffersKeepTheirPorts(t *testing.T) {
	var offers relayOffers
	one := broker.Endpoint{URL: "amqp://one:5672"}
	first := *offers.of(one)
	if other := offers.of(broker.Endpoint{URL: "amqp://other:5672"}); other.Port == first.Port {
		t.Errorf("two brokers are offered port %d", first.Port)
	}

	running, err := net.Listen("tcp", loopbackAddress(first.Port))
	noError(t, err)
	defer func() { _ = running.Close() }()

	if again := *offers.of(one); again != first {
		t.Errorf("the offer has changed from %+v to %+v", first, again)
	}
	if later := new(relayOffers).of(one); later.Port == first.Port {
		t.Errorf("port %d is offered although it is in use", first.Port)
	}
}

// It is not parallel, since two offers that nobody has taken yet have the same ports.
func TestNodeTheOfferedRelayWorks(t *testing.T) {
	v := startTracedVHost(t, sharedNode.Node(t))
	certificates := filepath.Join(t.TempDir(), "Ann's $files")
	noError(t, os.Mkdir(certificates, 0o700))
	secure := v.node.TLSURL("127.0.0.1", v.vhost) + "?server_name_indication=localhost"

	for _, cfg := range []broker.Config{{URL: v.url}, {URL: secure, CAFile: v.node.CA.File(certificates)}} {
		offer := relayOfferFor(t, cfg)
		if strings.Contains(offer.Command, "guest") {
			t.Errorf("the command has the login: %s", offer.Command)
		}

		arguments := shellArguments(t, offer.Command)
		relay := startChild(t, nil, arguments...)
		page := tracingPage{t, "http://" + arguments[4]}
		<-relay.out.lines // its URL follows the address of the relay

		application, err := url.Parse(v.url)
		noError(t, err)
		application.Host = loopbackAddress(offer.Port)
		conn, err := amqp.Dial(application.String())
		noError(t, err)
		ch, err := conn.Channel()
		noError(t, err)

		before := v.received.Load()
		noError(t, ch.Publish("", "q", false, false, amqp.Publishing{Headers: amqp.Table{"tenant": "acme"}}))
		awaitMatches(t, page.site, "tenant = acme", 1)
		eventual(t, "the worker has it", func() bool { return v.received.Load() == before+1 })
		noError(t, conn.Close())
		relay.end(t)
	}
}

// relayOfferFor follows the queue "q" as an explorer does, without the management API.
func relayOfferFor(t *testing.T, cfg broker.Config) (offer *source.RelayOffer) {
	t.Helper()
	flags := explorerFlags{}
	flags.Memory = 16 << 20
	flags.Dialect = "rabbitmq"
	sup, err := flags.supervisor(stdio{err: io.Discard, env: testEnv("GOMEMLIMIT=off")}, slog.New(slog.DiscardHandler), "")
	noError(t, err)
	defer sup.Close()

	cfg.Queue = "q"
	cfg.Adaptive = true
	cfg.Mode = source.Peek
	noError(t, sup.StartAll([]supervisor.Spec{{Broker: &cfg}}))
	set, err := sources.New(sources.Config{Sources: sup.Sources()})
	noError(t, err)

	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	running.Go(func() { _ = sup.Run(ctx, set) })

	eventual(t, "a relay is offered", func() bool {
		if f := sup.Sources()[0].Status().Following; f != nil {
			offer = f.Relay
		}
		return offer != nil
	})
	return offer
}

// shellArguments returns what headerglass gets if a command is pasted into a shell.
func shellArguments(t *testing.T, command string) []string {
	t.Helper()
	shell := exec.CommandContext(t.Context(), programs.Need(t, "dash")) // #nosec G204 -- the machine's shell
	shell.Stdin = strings.NewReader(`headerglass() { printf '%s\n' "$@"; }; ` + command)
	out, err := shell.Output()
	noError(t, err)
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}
