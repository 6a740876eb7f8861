package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// brokerGate forwards to a node, on ports at which its management API can be guessed. Until up is set, it closes every
// connection, as the published port of a starting container does.
type brokerGate struct {
	url         string
	up          atomic.Bool
	connections atomic.Int64 // open ones, of AMQP
}

func (a *actingOn) gate() *brokerGate {
	const apiDistance, tries = 10_000, 100

	for range tries {
		api, err := net.Listen("tcp", "127.0.0.1:0")
		noError(a.t, err)
		a.t.Cleanup(func() { _ = api.Close() })

		front, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", api.Addr().(*net.TCPAddr).Port-apiDistance))
		if err != nil {
			continue
		}
		a.t.Cleanup(func() { _ = front.Close() })

		g := &brokerGate{url: strings.Replace(a.url, a.node.Addr(), front.Addr().String(), 1)}
		go g.accept(front, a.node.Addr(), &g.connections)
		go g.accept(api, strings.TrimPrefix(a.management, "http://"), new(atomic.Int64))
		return g
	}
	a.t.Fatal("no pair of ports is free")
	return nil
}

func (g *brokerGate) accept(l net.Listener, target string, open *atomic.Int64) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		go g.forward(client, target, open)
	}
}

func (g *brokerGate) forward(client net.Conn, target string, open *atomic.Int64) {
	defer func() { _ = client.Close() }()
	if !g.up.Load() {
		return
	}
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}

	open.Add(1)
	defer open.Add(-1)
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// workQueues declares the queues work0, work1 and so on. Each is bound to amq.fanout, and has a consumer.
func (a *actingOn) workQueues(n int) {
	for i := range n {
		name := fmt.Sprint("work", i)
		a.queue(name, nil)
		noError(a.t, a.ch.QueueBind(name, "", "amq.fanout", false, nil))
		_, err := a.ch.Consume(name, "", true, false, false, false, nil)
		noError(a.t, err)
	}
}

func awaitCopies(t *testing.T, site string, want int) {
	t.Helper()
	type sourceList struct {
		Sources []struct{ Copying struct{ Bindings int } }
	}
	eventual(t, fmt.Sprint(want, " queues are copied"), func() bool {
		bindings := 0
		for _, s := range getJSON[sourceList](t, site+"/api/sources").Sources {
			bindings += s.Copying.Bindings
		}
		return bindings == want
	})
}

func TestNodeExplorerStartsBeforeItsBroker(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"URL work0", "URL work*", "URL work0 --mode copy", "--queue work0", "--queue work*"} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.workQueues(1)
			g := a.gate()
			site, end := startPickingWith(t, environment{"HEADERGLASS_AMQP=" + g.url}, strings.Fields(strings.Replace(line, "URL", g.url, 1))...)
			defer end()
			if page := string(get(t, site+"/queues", http.StatusOK)); !strings.Contains(page, "cannot be listed yet") {
				t.Errorf("the page gives no reason: %s", page)
			}

			g.up.Store(true)
			awaitCopies(t, site, 1)
			a.put("amq.fanout", "", 0, 50)
			awaitMatches(t, site, isCopied, 50)
			get(t, site+"/s/work0/api/messages/1/route", http.StatusOK)

			page := string(get(t, site+"/queues", http.StatusOK))
			picks := !strings.Contains(page, "Queues cannot be opened from this page")
			if !strings.Contains(page, `id="counted"`) || picks != strings.HasPrefix(line, "URL") {
				t.Errorf("want a list, and --pick only for the URL form: %s", page)
			}
		})
	}
}

func TestNodeQueuePageAwaitsItsBroker(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(2, nil)
	g := a.gate()
	site, end := startPicking(t, g.url)
	defer end()
	failures, endFailures := startPicking(t, g.url, "--dead-letters")
	defer endFailures()

	user := visit(t, site)
	user.reads("#queue-lists", "cannot be listed yet")
	user.audit("queues without the API")

	g.up.Store(true)
	user.reads("#queue-lists", "dlq")
	awaitMatches(t, failures, "", 2)
	user.leave()
}

func TestNodePagesNameAMissingManagementTag(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 1)
	user := "plain-" + a.vhost
	a.node.Do(t, http.MethodPut, "users/"+user, map[string]string{"password": "hunter2", "tags": ""})
	a.node.Do(t, http.MethodPut, "permissions/"+a.vhost+"/"+user, map[string]string{"configure": ".*", "read": ".*", "write": ".*"})

	site, end := startPickingWith(t, environment{"HEADERGLASS_AMQP=" + a.url}, "--queue", "q", "--amqp-user", user, "--amqp-password", "hunter2")
	defer end()
	awaitStored(t, site, 1)

	for path, status := range map[string]int{"/queues": http.StatusOK, "/api/messages/1/route": http.StatusNotFound} {
		if page := string(get(t, site+path, status)); !strings.Contains(page, " tag") {
			t.Errorf("%s does not name the tag: %s", path, page)
		}
	}
}

func TestNodeTenQueuesInUseShareConnections(t *testing.T) {
	t.Parallel()
	const queues, mostConnections = 10, 3
	a := startActing(t, sharedNode.Node(t))
	a.workQueues(queues)
	g := a.gate()
	g.up.Store(true)

	site, end := startPicking(t, g.url, "work*")
	defer end()
	awaitCopies(t, site, queues)
	a.put("amq.fanout", "", 0, 5)
	awaitMatches(t, site, isCopied, 5*queues)

	// The connections of the first checks close once they are idle.
	eventual(t, fmt.Sprint("at most ", mostConnections, " connections are open"), func() bool { return g.connections.Load() <= mostConnections })
	t.Attr("connections", fmt.Sprint(g.connections.Load()))
}
