package demoserver

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestManagementHasTheRatesOfWhatIsRouted(t *testing.T) {
	s := listen(t, Config{})
	s.Declare("orders")
	s.DeclareExchange("shop", "fanout")
	s.Bind("orders", "shop", "")

	synctest.Test(t, func(t *testing.T) {
		want := func(rate string) {
			t.Helper()
			for path, field := range map[string]string{"/api/exchanges/%2F": "publish_in_details", "/api/queues/%2F": "publish_details"} {
				response := httptest.NewRecorder()
				s.Management().ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
				if got := response.Body.String(); !strings.Contains(got, `"`+field+`":{"rate":`+rate+`}`) {
					t.Errorf("%s has %s, want the rate %s", path, got, rate)
				}
			}
		}

		for range 60 {
			if err := s.Route(t.Context(), "shop", "", Message{}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second / 5)
		}
		want("5")

		time.Sleep(3 * time.Second)
		want("2")
		time.Sleep(meterWindow)
		want("0")
	})
}
