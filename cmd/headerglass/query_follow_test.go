package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/headerglass/headerglass/web/demoserver"
)

func TestQuery_FollowsAnEmptyExplorerInOrder(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 0)
	site, end := startPicking(t, "--amqp", broker.URL(), "--queue", "orders", "--mode", "drain", "--accept-loss")
	defer end()
	target, err := url.Parse(site)
	noError(t, err)

	// The proxy holds back the first page, which is empty, until three messages have arrived.
	firstPage, arrived := make(chan struct{}), make(chan struct{})
	var once sync.Once
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		if strings.HasSuffix(r.Request.URL.Path, "/messages.jsonl") {
			once.Do(func() { close(firstPage) })
			select {
			case <-arrived:
			case <-t.Context().Done():
			}
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	printed := make(chan string, 1)
	go func() {
		_, out, errs := runCLI(t, "", "query", "--server", server.URL, "--follow", "--limit", "3")
		printed <- out + errs
	}()
	select {
	case <-firstPage:
	case out := <-printed:
		t.Fatalf("query ended before its first page: %s", out)
	}
	for range 3 {
		noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{}))
	}
	awaitStored(t, site, 3)
	close(arrived)

	out := <-printed
	lines := json.NewDecoder(strings.NewReader(out))
	for want := 1; want <= 3; want++ {
		var m struct{ Seq int }
		if err := lines.Decode(&m); err != nil || m.Seq != want {
			t.Fatalf("got message %d, %v, want message %d:\n%s", m.Seq, err, want, out)
		}
	}
}
