package dial

import (
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func tokenWith(claims string) string {
	return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".signature"
}

func TestRefusalBlamesWhatWasUsed(t *testing.T) {
	for password, want := range map[string]string{
		"hunter2":                       wrongPassword,
		"one.two.three":                 wrongPassword,
		tokenWith(`{"exp":1700000000}`): "it expired at 2023-11-14T22:13:20Z",
		tokenWith(`{"exp":9700000000}`): "check its issuer, audience and expiry",
	} {
		d, err := New(Config{URL: "amqp://ann@broker.invalid", Password: password, ManagementURL: "http://broker.invalid"})
		if err != nil {
			t.Fatal(err)
		}

		id, err := d.Authorize(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://broker.invalid", nil), nil)
		if got := d.refusedLogin(); err != nil || id.Fault != want || !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, and %q, %v for the API; want %q", password, got, id.Fault, err, want)
		}
	}
}

func TestCertificateLoginDoesNotBlameGuest(t *testing.T) {
	d, err := New(Config{URL: "amqps://broker.invalid?auth_mechanism=external", ManagementURL: "http://broker.invalid"})
	if err != nil {
		t.Fatal(err)
	}
	d.logins(d.current(), nil, nil)[0].Response()

	id, err := d.Authorize(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://broker.invalid", nil), nil)
	for _, got := range []string{d.refusedLogin(), d.who(), id.Name + id.Fault} {
		if err != nil || strings.Contains(got, "guest") || !strings.Contains(got, "certificate") {
			t.Errorf("got %q, %v; want the certificate named, and not guest", got, err)
		}
	}
}

func TestRefusalSaysWhatTheURLLacks(t *testing.T) {
	for _, tc := range []struct {
		cfg  Config
		want string
	}{
		{Config{URL: "amqp://broker.invalid"}, "the URL has no login"},
		{Config{URL: "amqp://ann@broker.invalid"}, "the URL has no password"},
		{Config{URL: "amqp://broker.invalid", Username: "ann"}, "the URL has no password"},
		{Config{URL: "amqp://broker.invalid", Password: "hunter2"}, "the URL has no user name"},
		{Config{URL: "amqp://broker.invalid", Username: "ann", Password: "hunter2"}, wrongPassword},
		{Config{URL: "amqp://guest:guest@broker.invalid"}, wrongPassword}, // #nosec G101 -- the default login
	} {
		tc.cfg.ManagementURL = "http://broker.invalid"
		d := newTestDialer(t, tc.cfg)

		id, err := d.Authorize(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://broker.invalid", nil), nil)
		if got := d.refusedLogin(); err != nil || !strings.HasPrefix(id.Fault, tc.want) || !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %q, and %q, %v for the API; want %q", d, got, id.Fault, err, tc.want)
		}
		if got := d.who(); strings.Contains(got, "has no login") != strings.HasSuffix(tc.want, "has no login") {
			t.Errorf("%s: a missing permission is blamed on %s", d, got)
		}
	}
}
