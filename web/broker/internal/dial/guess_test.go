package dial

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// getsLogin only prepares a request.
func getsLogin(t *testing.T, d *Dialer, api string) bool {
	t.Helper()
	req := httptest.NewRequestWithContext(t.Context(), http.MethodGet, api, nil)
	if _, err := d.Authorize(req, nil); err != nil {
		wantFailure(t, api, err.Error(), "not sent the login; --management")
	}
	return req.Header.Get("Authorization") != ""
}

func TestBrokerBesideATunnelGetsOnlyGuest(t *testing.T) {
	for _, tc := range []struct {
		broker, api string
		want        bool
	}{
		{"amqp://u:p@localhost:5673", "http://localhost:15672", false},
		{"amqp://u:p@127.0.0.2:5673", "http://127.0.0.2:15672", false},
		{"amqp://u:p@[::1]:60000", "http://[::1]:15672", false},
		{"amqp://guest:p@localhost:5673", "http://localhost:15672", false},
		{"amqps://u:p@localhost:5673", "https://localhost:15671", false},
		{"amqps://u:p@localhost:5673", "https://localhost:443", false},
		{"amqp://localhost:5673", "http://localhost:15672", true},
		{"amqp://u:p@localhost:5673", "http://localhost:15673", true},
		{"amqp://u:p@localhost", "http://localhost:15672", true},
		{"amqp://u:p@mq.example:5673", "http://mq.example:15672", true},
	} {
		if got := getsLogin(t, newTestDialer(t, Config{URL: tc.broker}), tc.api); got != tc.want {
			t.Errorf("%s beside %s gets the login: %t, want %t", tc.api, tc.broker, got, tc.want)
		}
		if !getsLogin(t, newTestDialer(t, Config{URL: tc.broker, ManagementURL: tc.api}), tc.api) {
			t.Errorf("%s gets no login although it is named", tc.api)
		}
	}
}

func TestTunnelUnderTheBrokersNameIsLoopback(t *testing.T) {
	tunnel := startMock(t).Listener.Addr().String()
	d := newTestDialer(t, Config{URL: "amqp://u:p@mq.example:5673"}) // #nosec G101 -- made up
	d.Reach = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, tunnel)
	}

	socket, failed := d.connect(t.Context())
	if failed != nil {
		t.Fatal(failed.Msg)
	}
	must(t, socket.Close())

	if getsLogin(t, d, "http://mq.example:15672") {
		t.Error("port 15672 gets the login")
	}
}
