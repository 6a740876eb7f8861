package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestTheSidebarShowsAByteArrayAsItsRowDoes(t *testing.T) {
	f := newFixture(t)
	for _, owner := range []string{"007", "007", "\xde\xad\x00"} {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) { e.Bytes("owner", []byte(owner)) })})
	}

	page := f.get("/?facet=owner").want(http.StatusOK).html()
	for _, id := range []string{"facet", "chart"} {
		got := text(find(page, "id", id))
		if !strings.Contains(got, "007") || !strings.Contains(got, "dead") || strings.Contains(got, "303037") {
			t.Errorf("%s: got %q, want the text 007 and the hex digits dead", id, got)
		}
	}

	for label, want := range map[string]int{"has is": 2, "not": 1} {
		link, _ := attr(find(page, "class", label), "href")
		if got := len(f.get(link).want(http.StatusOK).rows()); got != want {
			t.Errorf("%s: got %d rows, want %d", label, got, want)
		}
	}
}
