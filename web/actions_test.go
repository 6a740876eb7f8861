package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

func TestTheLargestChoiceFitsIntoAForm(t *testing.T) {
	const maxChosen = 1000 // as in choice.js
	f := newFixture(t, func(c *Config, _ *archiveConfig) { c.Actions = new(action.Desk) })

	form := url.Values{"token": {f.token}, "do": {"stop"}}
	longestName := sources.Name(strings.Repeat("q", 255))
	for i := range maxChosen {
		form.Add("m", fmt.Sprintf("%s:%d@mfk2x1c0~%s", longestName, 1_000_000_000+i, strings.Repeat("f", 34)))
	}

	r := httptest.NewRequest(http.MethodPost, "http://localhost:8080/api/actions", strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w := httptest.NewRecorder()
	f.ServeHTTP(w, r)

	// The step names no job, which shows only once the form has been read.
	if got, want := w.Body.String(), "not waiting any more"; !strings.Contains(got, want) {
		t.Errorf("got %s, want %q", got, want)
	}
}
