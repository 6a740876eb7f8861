package web

import (
	"net/http"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/web/internal/params"
)

// wantsCopy reports whether a Copy button asks for a part of a message, in place of its page.
func wantsCopy(r *http.Request) bool { return r.URL.Query().Has("part") }

func serveCopy(w http.ResponseWriter, r *http.Request, m facts.Message, d *fieldtable.Dialect, at int) error {
	text, ok := opened.Copy(m, d, r.URL.Query().Get("part"), at)
	if !ok {
		return params.Invalid("part", "The parameter part names nothing in this message.")
	}

	// No browser may render a publisher's text.
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", "attachment")
	_, err := w.Write(text) // #nosec G705 -- an attachment
	return err
}
