package management

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// guessAt guesses with a client for which every port leads to the server.
func guessAt(t *testing.T, broker string, server *httptest.Server) error {
	t.Helper()
	d, err := dial.New(dial.Config{URL: broker, Remedies: dial.Remedies{CAFile: "--ca-file", NameAPI: "--management"}})
	if err != nil {
		t.Fatal(err)
	}

	client := probingClient(d)
	client.Transport = &http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	}}
	defer client.CloseIdleConnections()

	m, _, err := firstAnswering(t.Context(), d, client, false)
	if err != nil {
		return err
	}
	return SameCluster(t.Context(), m, "ours")
}

func TestGuessSaysWhyThereIsNoAPI(t *testing.T) {
	refuse := func(status int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("WWW-Authenticate", `Basic realm="RabbitMQ Management"`)
			w.WriteHeader(status)
			_, _ = io.WriteString(w, body)
		}
	}
	hangUp := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

	for _, tc := range []struct {
		broker  string
		handler http.HandlerFunc
		want    string
	}{
		{"amqp://127.0.0.1", hangUp, "no management API answers at http://127.0.0.1:15672"},
		{"amqp://127.0.0.1", refuse(http.StatusUnauthorized, `{"reason":"Not management user"}`), "it needs the tag management"},
		{"amqp://127.0.0.1", refuse(http.StatusBadGateway, ""), "a proxy or another server answers"},
		{"amqp://al:wrong@127.0.0.1", refuse(http.StatusUnauthorized, ""), "wrong user name or password"},
		{"amqp://al:p@127.0.0.1:60000", refuse(http.StatusUnauthorized, ""), "not sent the login; --management"},
		{"amqps://127.0.0.1", hangUp, "cannot be reached: "},
	} {
		start := httptest.NewServer
		if strings.HasPrefix(tc.broker, "amqps") {
			start = httptest.NewTLSServer
		}
		server := start(tc.handler)

		if err := guessAt(t, tc.broker, server); !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: got %v, want %s", tc.broker, err, tc.want)
		}
		server.Close()
	}
}
