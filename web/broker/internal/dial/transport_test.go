package dial

import (
	"crypto/tls"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newTestDialer(t *testing.T, cfg Config) *Dialer {
	t.Helper()
	cfg.Remedies = Remedies{CAFile: "--ca-file", ServerName: "--server-name", NameAPI: "--management"}
	d, err := New(cfg)
	must(t, err)
	return d
}

// mockServer redirects a request that has the parameter "to".
type mockServer struct {
	*httptest.Server
	requests, connections atomic.Int32
}

func startMock(t *testing.T, certificates ...tls.Certificate) *mockServer {
	t.Helper()
	s := &mockServer{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.requests.Add(1)
		if to := r.URL.Query().Get("to"); to != "" {
			w.Header().Set("Location", to)
			w.WriteHeader(http.StatusFound)
		}
	}))
	s.Config.ErrorLog = log.New(t.Output(), "", 0)
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			s.connections.Add(1)
		}
	}
	t.Cleanup(s.Close)

	if len(certificates) == 0 {
		s.Start()
		return s
	}
	s.TLS = &tls.Config{Certificates: certificates, MinVersion: tls.VersionTLS12}
	s.StartTLS()
	return s
}

// issue makes a new authority in dir, and a certificate with the common name "broker".
func issue(t *testing.T, dir string, hosts ...string) (caFile string, pair tls.Certificate) {
	t.Helper()
	ca, err := rabbittest.NewCA()
	must(t, err)
	certFile, keyFile, err := ca.Issue(dir, "server", "broker", hosts...)
	must(t, err)
	pair, err = tls.LoadX509KeyPair(certFile, keyFile)
	must(t, err)
	return ca.File(dir), pair
}

// get returns why a request has failed, or "".
func get(t *testing.T, d *Dialer, client *http.Client, address string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	must(t, err)

	resp, err := client.Do(req)
	if err != nil {
		return d.ExplainRequest(req.URL, err)
	}
	must(t, resp.Body.Close())
	return ""
}

func wantFailure(t *testing.T, name, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || (want == "" && got != "") {
		t.Errorf("%s: got the failure %q, want %q", name, got, want)
	}
}

func TestOnlyANamedAPIIsReachedThroughTheProxy(t *testing.T) {
	api := startMock(t)
	for name, tc := range map[string]struct {
		cfg     Config
		proxied int32
	}{
		"guessing": {Config{}, 0},
		"guessed":  {Config{ManagementURL: api.URL, SeekManagement: true}, 0},
		"named":    {Config{ManagementURL: api.URL}, 1},
	} {
		proxy := startMock(t)
		tc.cfg.URL = "amqp://127.0.0.1"
		d := newTestDialer(t, tc.cfg)
		d.proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }

		wantFailure(t, name, get(t, d, d.ManagementClient(), api.URL), "")
		wantFailure(t, name, d.ProxyHint(api.URL), "HTTP_PROXY; --management")
		if got := proxy.requests.Load(); got != tc.proxied {
			t.Errorf("%s: the proxy got %d requests, want %d", name, got, tc.proxied)
		}
	}
}

func TestRedirects(t *testing.T) {
	caFile, pair := issue(t, t.TempDir(), "127.0.0.1")
	api, other := startMock(t, pair), startMock(t, pair)
	plain := startMock(t)

	for name, tc := range map[string]struct{ named, to, want string }{
		"named, to http":           {api.URL, plain.URL, "from https to http"},
		"guessed, to http":         {"", plain.URL, "from https to http"},
		"named, to another port":   {api.URL, other.URL, ""},
		"guessed, to another port": {"", other.URL, "--management"},
		"guessed, to another path": {"", "/rabbit", ""},
	} {
		d := newTestDialer(t, Config{URL: "amqps://127.0.0.1", CAFile: caFile, ManagementURL: tc.named})
		wantFailure(t, name, get(t, d, d.ManagementClient(), api.URL+"?to="+tc.to), tc.want)
	}
	if plain.requests.Load() != 0 || other.requests.Load() != 1 {
		t.Errorf("http got %d requests and the other port %d, want 0 and 1", plain.requests.Load(), other.requests.Load())
	}
}

func TestTLSConnectionIsKeptUntilAFileChanges(t *testing.T) {
	dir := t.TempDir()
	caFile, pair := issue(t, dir, "127.0.0.1")
	api := startMock(t, pair)
	d := newTestDialer(t, Config{URL: "amqps://127.0.0.1", CAFile: caFile})
	client := d.ManagementClient()

	for want := int32(1); want <= 2; want++ {
		client.CloseIdleConnections()
		for range 20 {
			wantFailure(t, "the first authority", get(t, d, client, api.URL), "")
		}
		if got := api.connections.Load(); got != want {
			t.Errorf("got %d connections, want %d", got, want)
		}
	}

	_, renewed := issue(t, dir, "127.0.0.1")
	wantFailure(t, "the replaced authority", get(t, d, client, api.URL), "not trusted")
	wantFailure(t, "the new authority", get(t, d, client, startMock(t, renewed).URL), "")
}

func TestCertificatesAreJudgedAlikeForAMQPAndTheAPI(t *testing.T) {
	const unnamed = "?server_name_indication=disable"
	for name, tc := range map[string]struct {
		hosts, query, serverName, want string
		withoutCA                      bool
	}{
		"unknown authority":          {hosts: "127.0.0.1", withoutCA: true, want: "--ca-file"},
		"tunnel":                     {hosts: "mq.example", want: "--server-name"},
		"tunnel, cured":              {hosts: "mq.example", serverName: "mq.example"},
		"tunnel, wrong name":         {hosts: "mq.example", serverName: "other", want: `not for "other"`},
		"common name":                {want: unnamed},
		"common name, cured":         {query: unnamed},
		"common name, not of our CA": {query: unnamed, withoutCA: true, want: "--ca-file"},
	} {
		caFile, pair := issue(t, t.TempDir(), strings.Fields(tc.hosts)...)
		if tc.withoutCA {
			caFile, _ = issue(t, t.TempDir())
		}
		server := startMock(t, pair)
		d := newTestDialer(t, Config{URL: fmt.Sprint("amqps://", server.Listener.Addr(), tc.query), CAFile: caFile, ServerName: tc.serverName})

		wantFailure(t, name+", API", get(t, d, d.ManagementClient(), server.URL), tc.want)

		socket, failed := d.connect(t.Context())
		if failed == nil {
			failed = &Failure{}
			must(t, socket.Close())
		}
		wantFailure(t, name+", AMQP", failed.Msg, tc.want)
	}
}
