package access

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

// BenchmarkLoggedIn compares the requests of a browser that has logged in with those of a token, which nothing limits.
//
// On 2 cores of an AMD EPYC, checking the password of a user who has logged in takes 2.5 µs for each request:
//
//	go test -run '^$' -bench LoggedIn ./web/access
func BenchmarkLoggedIn(b *testing.B) {
	hash, err := bcrypt.GenerateFromPassword([]byte(testPassword), bcrypt.MinCost)
	if err != nil {
		b.Fatal(err)
	}

	cfg := Config{UserFile: filepath.Join(b.TempDir(), "users"), TokenFile: filepath.Join(b.TempDir(), "tokens")}
	for name, content := range map[string]string{cfg.UserFile: "ann:" + string(hash), cfg.TokenFile: testToken} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	g, err := New(cfg)
	if err != nil {
		b.Fatal(err)
	}

	for name, password := range map[string]string{"password": testPassword, "token": testToken} {
		b.Run(name, func(b *testing.B) {
			r := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "/", nil)
			r.SetBasicAuth("ann", password)
			r.Header.Set("Cookie", "headerglass_browser="+signName("ann", hash))
			for b.Loop() {
				if _, err := g.Login(r); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
