package web

import (
	"net/http"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/web/internal/params"
)

// wantsCopy reports whether a Copy button asks for a part of a message, in place of its page.
func wantsCopy(r *http.Request) bool { return r.URL.Query().Has("part") }

func serveCopy(w http.ResponseWriter, text []byte, ok bool) error {
	if !ok {
		return params.Invalid("part", "The parameter part names nothing in this message.")
	}

	// No browser may render a publisher's text.
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", "attachment")
	_, err := w.Write(text) // #nosec G705 -- an attachment
	return err
}

// copiedPart knows the parts of [opened.Copy], and the path of a field of the body.
func copiedPart(m archive.Message, shown facts.Message, d *fieldtable.Dialect, part string, at int) (text []byte, ok bool) {
	var scratch query.Scratch
	if part == "decompressed" {
		shown.Body, _ = scratch.Body(m)
	}
	if !strings.HasPrefix(part, "$body") {
		return opened.Copy(shown, d, part, at)
	}

	operand, err := query.CompileOperand(part)
	if err != nil {
		return nil, false
	}
	field := operand.Cell(m, d, &scratch)
	return field.Text, field.Set && !field.Removed
}
