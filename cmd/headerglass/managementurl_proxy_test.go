package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// It needs a process of its own, since net/http reads HTTP_PROXY only once.
func TestNodeGuessedAPIIsUsedWithoutTheProxy(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	proxied := strings.NewReplacer("127.0.0.1", "LOCALHOST") // net/http exempts that name only in lower case

	var requests atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer proxy.Close()

	for management, wantProxy := range map[string]bool{"auto": false, proxied.Replace(a.management): true} {
		cmd := childCommand(t.Context(), "query", proxied.Replace(a.url), "q*", "--count", "--management", management)
		cmd.Env = append(cmd.Env, "HTTP_PROXY="+proxy.URL, "NO_PROXY=", "no_proxy=")
		out, err := cmd.CombinedOutput()

		if got := requests.Swap(0); (got > 0) != wantProxy || (err != nil) != wantProxy {
			t.Errorf("%s: the proxy got %d requests, want some: %t; %v: %s", management, got, wantProxy, err, out)
		}
	}
}
