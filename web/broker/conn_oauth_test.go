package broker

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestRefusedClientSecretIsTriedOnceAMinute(t *testing.T) {
	var requests atomic.Int64
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Connection", "close") // an idle connection would stop virtual time
		if _, secret, _ := r.BasicAuth(); secret != "new" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, _ = fmt.Fprint(w, `{"access_token":"t"}`)
	}))
	defer issuer.Close()

	synctest.Test(t, func(t *testing.T) {
		secret := "old"
		tokens := &Tokens{URL: issuer.URL, ClientID: "c", ClientSecret: func() (string, error) { return secret, nil }}
		askFor := func(d time.Duration) int64 {
			requests.Store(0)
			for range d / time.Second {
				if _, _, err := tokens.get(t.Context()); !strings.Contains(fmt.Sprint(err), "refused the secret") {
					t.Fatalf("got %v, want the refusal", err)
				}
				time.Sleep(time.Second)
			}
			return requests.Load()
		}

		askFor(2 * time.Minute)
		const perTry = 2 // with the secret in the header, and then in the form
		if got := askFor(5*time.Minute) / perTry; got < 3 || got > 5 {
			t.Errorf("got %d tries in 5 minutes, want 3 to 5", got)
		}

		secret = "new"
		_, _, err := tokens.get(t.Context())
		must(t, err)
	})
}
