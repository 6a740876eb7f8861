package broker

import (
	"math"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

type discardingWriter struct{}

func (discardingWriter) Begin(*wire.Delivery, time.Time) {}

func (discardingWriter) Body([]byte) {}

func (discardingWriter) Commit() uint64 { return 0 }

func (discardingWriter) Abort() {}

// keepingAction is an action that reads a whole queue into a Writer, and acknowledges nothing.
type keepingAction struct {
	Writer
	// afterFirstCount, if set, runs between the preflight check and the first subscription.
	afterFirstCount func()
	held            atomic.Int64
}

func keepingAll() *keepingAction { return &keepingAction{Writer: discardingWriter{}} }

func (a *keepingAction) Reading(source.Status) {
	if a.afterFirstCount != nil {
		a.afterFirstCount()
	}
}

func (a *keepingAction) Commit() uint64 {
	a.held.Add(1)
	return a.Writer.Commit()
}

func (a *keepingAction) Staying() int             { return int(a.held.Load()) }
func (*keepingAction) ReadingEnded() error        { return nil }
func (*keepingAction) Wanted() (more, passed int) { return math.MaxInt, 0 }
func (*keepingAction) BesideAnother() bool        { return false }
func (*keepingAction) OnlyPlans() bool            { return false }

// deliverOnce gives each subscription one message.
func deliverOnce(redelivered bool, table []byte) func(*scriptConn, string, uint16, []byte) {
	return func(c *scriptConn, tag string, _ uint16, _ []byte) { c.deliver(tag, redelivered, table) }
}

// countedAPI passes requests on to the node's management API, and counts them.
func (c *client) countedAPI(t *testing.T) (address string, requests, polls *atomic.Int64) {
	t.Helper()
	target, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	requests, polls = new(atomic.Int64), new(atomic.Int64)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if r.URL.Path == "/api/vhosts" {
			polls.Add(1)
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(api.Close)
	return api.URL, requests, polls
}

// interrupt cuts the source off, and keeps it away until it has failed to reconnect and during has returned.
func (p *proxy) interrupt(t *testing.T, r *running, during func()) {
	t.Helper()
	p.refuse(true)
	p.cut()
	r.untilStatus(t, "it has failed to reconnect", func(s source.Status) bool { return s.Attempts > 1 })
	during()
	p.refuse(false)
}
