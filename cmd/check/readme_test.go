package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAnnouncedSite(t *testing.T) {
	site, err := announcedSite(strings.NewReader("go: downloading go1.27.5\nheaderglass: http://127.0.0.1:4711/\nmore\n"))
	if site != "http://127.0.0.1:4711/" || err != nil {
		t.Errorf("got %q, %v, want the URL", site, err)
	}

	const compilerSays = "alias.go:618:21: undefined: json.SkipFunc"
	if _, err := announcedSite(strings.NewReader(compilerSays + "\n")); err == nil || !strings.Contains(err.Error(), compilerSays) {
		t.Errorf("got %v, want an error with the compiler's words", err)
	}
}

func TestCheckPage(t *testing.T) {
	for _, tt := range []struct {
		status int
		page   string
		passes bool
	}{
		{http.StatusOK, "<a>orders.dlq</a>", true},
		{http.StatusOK, "another program", false},
		{http.StatusInternalServerError, "orders.dlq cannot be shown", false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(tt.status)
			_, _ = io.WriteString(w, tt.page)
		}))
		if err := checkPage(t.Context(), server.URL); (err == nil) != tt.passes {
			t.Errorf("%+v: got %v", tt, err)
		}
		server.Close()
	}
}
