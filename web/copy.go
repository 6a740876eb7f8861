package web

import (
	"bytes"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/web/internal/params"
)

// wantsCopy reports whether a Copy button asks for a part of a message, in place of its page.
func wantsCopy(r *http.Request) bool { return r.URL.Query().Has("part") }

// offsetParameters are those that name a place in the header table by its bytes.
func offsetParameters() []string { return []string{"at", "skip", "hex", "b"} }

// namesOffsets reports whether a URL depends on where the headers are.
func namesOffsets(values url.Values) bool { return slices.ContainsFunc(offsetParameters(), values.Has) }

func serveCopy(w http.ResponseWriter, text []byte, ok bool) error {
	if !ok {
		return params.Invalid("part", "The parameter part names nothing in this message.")
	}

	if !utf8.Valid(text) { // a clipboard would get U+FFFD in place of some bytes
		http.Error(w, "This is not UTF-8 text. The download has its bytes.", http.StatusUnprocessableEntity)
		return nil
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
		var whole bool
		shown.Body, whole, _ = scratch.ShownBody(m)
		shown.BodySize = math.MaxUint64 // unknown
		if whole {
			shown.BodySize = uint64(len(shown.Body))
		}
	}
	if !strings.HasPrefix(part, "$body") {
		return opened.Copy(shown, d, part, at)
	}

	operand, err := query.CompileOperand(part)
	if err != nil {
		return nil, false
	}
	field := operand.Cell(m, d, &scratch)
	return withoutReplacements(field.Text, m), field.Set && !field.Removed
}

// withoutReplacements makes a field of m's body invalid UTF-8 again, if its U+FFFD stands for something else. Unquoting a
// JSON string writes that character for an invalid byte, and for half of a surrogate pair.
func withoutReplacements(field []byte, m archive.Message) []byte {
	replacement := []byte(string(utf8.RuneError))
	if !bytes.Contains(field, replacement) {
		return field
	}

	body, _ := new(query.Scratch).Body(m)
	isSent := bytes.Contains(body, replacement) || bytes.Contains(body, []byte(`\ufffd`)) || bytes.Contains(body, []byte(`\uFFFD`))
	if isSent && utf8.Valid(body) {
		return field
	}
	return bytes.ReplaceAll(field, replacement, []byte{0xff})
}
