package web

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/budget"
)

func TestFewBulkyRequestsAreUnderWay(t *testing.T) {
	long := strings.Repeat("x", bulkyHeadBytes)
	for name, c := range map[string]struct {
		url, cookie string
		want        int
	}{
		"ordinary":    {"/", "a=b", maxRequests},
		"long URL":    {"/?q=" + long, "a=b", maxBulky},
		"long header": {"/", "a=" + long, maxBulky},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const sent = 2 * maxRequests
				s := &Server{admitted: placesOfEach(maxRequests), bulky: placesOfEach(maxBulky)}
				slow := s.admit(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-time.After(time.Minute) }))
				statuses := make(chan int)
				for range sent {
					go func() {
						r := httptest.NewRequestWithContext(budget.For(t.Context(), "192.0.2.1"), http.MethodGet, c.url, nil)
						r.Header.Set("Cookie", c.cookie)
						w := httptest.NewRecorder()
						slow.ServeHTTP(w, r)
						statuses <- w.Code
					}()
				}
				count := map[int]int{}
				for range sent {
					count[<-statuses]++
				}
				if count[http.StatusOK] != c.want || count[http.StatusServiceUnavailable] != sent-c.want {
					t.Errorf("statuses %v, want %d served and the others refused", count, c.want)
				}
			})
		})
	}
}
