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
