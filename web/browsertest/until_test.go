package browsertest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

func TestUntil(t *testing.T) {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<!doctype html><script>let looks = 0</script>`)
	}))
	t.Cleanup(site.Close)

	ctx := Start(t)
	for name, expression := range map[string]string{
		"at once":          `"/done"`,
		"a later frame":    `++looks > 3 && "/done"`,
		"a promise":        `Promise.resolve(++looks > 3 && "/done")`,
		"throws meanwhile": `++looks === 2 ? missing.value : looks > 3 && "/done"`,
		"the next page":    `location.pathname !== "/" ? location.pathname : ++looks === 2 && location.assign("/done")`,
	} {
		t.Run(name, func(t *testing.T) {
			if err := chromedp.Do(ctx, chromedp.Navigate(site.URL)); err != nil {
				t.Fatal(err)
			}
			if got, err := chromedp.Run(ctx, Until[string](expression)); err != nil || got != "/done" {
				t.Errorf("got %q, %v", got, err)
			}
		})
	}

	t.Run("never", func(t *testing.T) {
		brief, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()

		if _, err := chromedp.Run(brief, Until[bool]("false")); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the end of the wait", err)
		}
	})
}
