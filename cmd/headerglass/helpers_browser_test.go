package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"
)

// navigate is chromedp.Navigate for a tab whose page may be navigating itself, as after a click or on a page that
// reloads. The browser then aborts one of the two navigations. If that is ours, it is sent again.
func navigate(url string) chromedp.Action[chromedp.Void] {
	const attempts = 10

	return func(ctx context.Context, target *chromedp.Target) (result chromedp.Void, err error) {
		for range attempts {
			result, err = chromedp.Navigate(url)(ctx, target)
			if failure, ok := errors.AsType[*chromedp.LoadError](err); !ok || failure.ErrorText != "net::ERR_ABORTED" {
				break
			}
		}
		return result, err
	}
}

func TestNavigateLeavesAPageThatNavigatesItself(t *testing.T) {
	ctx := sharedBrowser.Tab(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprint(w, `<script>onload = () => setTimeout(() => location.reload(), 20 * Math.random())</script>`)
	}))
	defer server.Close()

	for range 30 {
		do(t, ctx, "open", navigate(server.URL))
		do(t, ctx, "leave", navigate("about:blank"))
	}
}
