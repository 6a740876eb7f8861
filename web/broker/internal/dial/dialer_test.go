package dial

import (
	"fmt"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestEndpointFromURL(t *testing.T) {
	for _, tc := range []struct {
		cfg                             Config
		address, vhost, user, pass, str string
	}{
		{Config{URL: "amqp://"}, "localhost:5672", "/", "guest", "guest", "amqp://guest@localhost:5672/%2F"},
		{Config{URL: "amqps://mq.example.com"}, "mq.example.com:5671", "/", "guest", "guest", "amqps://guest@mq.example.com:5671/%2F"},
		{Config{URL: "amqp://u:p%40ss@h:1/a%2Fb"}, "h:1", "a/b", "u", "p@ss", "amqp://u@h:1/a%2Fb"}, // #nosec G101 -- made up
		{Config{URL: "amqp://u:p@[::1]:1/v"}, "[::1]:1", "v", "u", "p", "amqp://u@[::1]:1/v"},
		{Config{URL: "amqp://u:p@a,b:2,[::1]/v"}, "a:5672", "v", "u", "p", "amqp://u@a:5672,b:2,[::1]:5672/v"},
		{Config{URL: "amqps://u:p%2Cw@a:1,b?heartbeat=3"}, "a:1", "/", "u", "p,w", "amqps://u@a:1,b:5671/%2F"},
		{Config{ // #nosec G101 -- made up
			URL:      "amqp://u:p@h/v",
			Username: "other",
			Password: "word",
		}, "h:5672", "v", "other", "word", "amqp://other@h:5672/v"},
		{Config{URL: "amqp://h/v", Username: "other"}, "h:5672", "v", "other", "", "amqp://other@h:5672/v"},
	} {
		e, err := New(tc.cfg)
		if err != nil {
			t.Errorf("%s: %v", tc.cfg.URL, err)
			continue
		}
		if e.Address() != tc.address || e.vhost != tc.vhost || e.username != tc.user || e.password != tc.pass ||
			e.String() != tc.str {
			t.Errorf("%s: %s %s %s %s %s", tc.cfg.URL, e.Address(), e.vhost, e.username, e.password, e)
		}
	}
}

func TestEndpointTimes(t *testing.T) {
	e, err := New(Config{URL: "amqp://h?heartbeat=3&connection_timeout=1500"})
	if err != nil || e.heartbeat != 3*time.Second || e.dialTimeout != 1500*time.Millisecond {
		t.Errorf("%+v, %v", e, err)
	}
	if e, err = New(Config{
		URL:       "amqp://h?heartbeat=3",
		Heartbeat: time.Minute,
	}); err != nil || e.heartbeat != time.Minute || e.dialTimeout != DefaultTimeout {
		t.Errorf("%+v, %v", e, err)
	}
}

// The next node is tried after what another node may do, and not after a refusal that every node repeats.
func TestFailover(t *testing.T) {
	for _, tc := range []struct {
		kind   source.ErrorKind
		at     int
		atOnce bool
	}{
		{KindUnreachable, 1, false}, {KindDNS, 1, false}, {KindTLSName, 1, false}, {KindNoReplica, 1, true},
		{KindLost, 1, false}, {KindClosed, 1, false},
		{KindLogin, 0, false}, {KindNotFound, 0, false}, {KindVHost, 0, false}, {"queue_type", 0, false}, {"undeliverable", 0, false},
	} {
		d := &Dialer{nodes: make([]hostPort, 3)}
		if atOnce := d.Failover(tc.kind, 1); d.at != tc.at || atOnce != tc.atOnce {
			t.Errorf("%s: got node %d, at once %t, want %d, %t", tc.kind, d.at, atOnce, tc.at, tc.atOnce)
		}
		if d.Failover(tc.kind, 3) {
			t.Errorf("%s: no wait after every node was tried", tc.kind)
		}
	}
}

func TestManagementCandidates(t *testing.T) {
	for url, want := range map[string]string{
		"amqp://h":        "[http://h:15672]",
		"amqp://h:60000":  "[http://h:15672]",
		"amqps://h:5673/": "[https://h:15673 https://h:15671 https://h:443]",
	} {
		e, err := New(Config{URL: url})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(e.ManagementCandidates()); got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
}
