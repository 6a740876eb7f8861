package web

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

const exportedBodies = 4

// serveBreakingExports returns a server on which an export loses the rests of its bodies as soon as it has begun,
// if its URL has cut=0.
func serveBreakingExports(t *testing.T, start func(*httptest.Server)) *httptest.Server {
	f := withSpareBodies(t)
	f.addBodies(exportedBodies, 1<<20)

	srv := httptest.NewUnstartedServer(nil)
	srv.Config = HTTPServer(f.Server)
	srv.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("cut") {
			w = &interrupted{w, sync.OnceFunc(func() { f.addBodies(exportedBodies, 1<<20) })}
		}
		f.ServeHTTP(w, r)
	})
	start(srv)
	t.Cleanup(srv.Close)
	return srv
}

// expectOnlyWholeExportsToSucceed takes a function that downloads a path, and fails for any other status than 200.
func expectOnlyWholeExportsToSucceed(t *testing.T, download func(path string) ([]byte, error)) {
	t.Helper()
	for range 2 {
		file, err := download("/export.jsonl")
		if got := bytes.Count(file, []byte("\n")); err != nil || got != exportedBodies {
			t.Errorf("got %d messages and %v, want %d", got, err, exportedBodies)
		}
	}

	if file, err := download("/export.jsonl?cut=0"); err == nil {
		t.Errorf("an export that broke off after %d messages has succeeded", bytes.Count(file, []byte("\n")))
	}
}

func bodyOfSuccess(resp *http.Response, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }()

	if resp.StatusCode == http.StatusBadGateway { // the reset has overtaken the response's header
		return nil, io.ErrUnexpectedEOF
	}
	return io.ReadAll(resp.Body)
}

func TestAnHTTP10ClientSeesThatAnExportBreaksOff(t *testing.T) {
	for name, start := range map[string]func(*httptest.Server){"plain": (*httptest.Server).Start, "TLS": (*httptest.Server).StartTLS} {
		t.Run(name, func(t *testing.T) {
			srv := serveBreakingExports(t, start)

			expectOnlyWholeExportsToSucceed(t, func(path string) ([]byte, error) {
				conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", srv.Listener.Addr().String())
				if err != nil {
					t.Fatal(err)
				}
				if srv.Certificate() != nil {
					conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true}) // #nosec G402 -- the test's own server
				}
				defer func() { _ = conn.Close() }()

				if _, err := io.WriteString(conn, "GET "+path+" HTTP/1.0\r\nHost: localhost\r\n\r\n"); err != nil {
					t.Fatal(err)
				}
				return bodyOfSuccess(http.ReadResponse(bufio.NewReader(conn), nil))
			})
		})
	}
}

func TestAnExportBreaksOffVisiblyBehindABareNginx(t *testing.T) {
	srv := serveBreakingExports(t, (*httptest.Server).Start)
	address := runNginx(t, func(_, address string) string {
		return "server { listen " + address + "; location / { proxy_pass " + srv.URL + "; } }\n"
	})

	client := &http.Client{Transport: &http.Transport{DisableCompression: true, DisableKeepAlives: true}}
	expectOnlyWholeExportsToSucceed(t, func(path string) ([]byte, error) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		return bodyOfSuccess(client.Do(r))
	})
}
