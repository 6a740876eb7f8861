package broker

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// deadAddress is one that nothing listens on.
func deadAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// TestNodeAmongDeadAddresses: the next node is tried where one is not there, and again when the
// connection to it is cut. The password is in no line of the log.
func TestNodeAmongDeadAddresses(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	bodies := c.publish(t, "", "q", 0, 3)
	p, through := via(t, c.url())
	live := p.listener.Addr().String()
	var log bytes.Buffer // read once the consumer has ended
	r := run(t, Config{
		URL:   strings.Replace(through, live, deadAddress(t)+","+live+","+deadAddress(t), 1),
		Queue: "q", Logger: slog.New(slog.NewTextHandler(&log, nil)),
	})
	r.untilStored(t, 3)
	p.cut()
	until(t, "reconnect", func() bool { return r.Status().Reconnects == 1 })
	r.untilState(t, source.Consuming)
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	if got := r.bodies(); strings.Join(got[:3], " ") != strings.Join(bodies, " ") {
		t.Errorf("%q", got)
	}
	if strings.Contains(log.String(), ":guest@") || !strings.Contains(log.String(), live) {
		t.Error(log.String())
	}
}

// TestEveryNodeDown: the error that ends a consumer is told after all nodes were tried once.
func TestEveryNodeDown(t *testing.T) {
	a, b, c := deadAddress(t), deadAddress(t), deadAddress(t)
	r := run(t, Config{URL: "amqp://u:tops3cret@" + a + "," + b + "," + c + "/", Queue: "q", ExitOnError: true})
	err := <-r.done
	r.done <- err
	if err == nil || err.Error() != "connection refused: nothing listens on "+c {
		t.Errorf("%v", err)
	}
}

// TestNodePublisherAmongDeadAddresses: publishing tries the nodes too.
func TestNodePublisherAmongDeadAddresses(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	p, through := via(t, c.url())
	live := p.listener.Addr().String()
	outcomes, err := published(t, Config{
		URL: strings.Replace(through, live, deadAddress(t)+","+live, 1),
	}, to("q", nil, "one"))
	if err != nil || len(outcomes) != 1 || outcomes[0].Fate != routereport.Confirmed {
		t.Errorf("%v, %v", outcomes, err)
	}
	c.ready(t, "q", 1)
}
