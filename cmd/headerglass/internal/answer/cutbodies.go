package answer

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/sources"
)

// CutBodies counts the messages that a command has written without a part of their body. A redacted body was removed
// on purpose, and does not count. The zero value is ready.
type CutBodies struct {
	// Largest is the whole size of the largest body that was read in part.
	Largest uint64

	partlyRead         int
	partlyDecompressed int
	tooLarge           int // to be read back
}

// Add counts a message that is written in format f. The formats with columns have no bodies.
func (c *CutBodies) Add(f export.Format, m archive.Message) {
	if f.Columns {
		return
	}

	c.add(m)
	if m.BodySize() > capture.MaxBody && !m.BodyRedacted() {
		c.tooLarge++
	}
}

func (c *CutBodies) add(m archive.Message) (cut bool) {
	if !sources.IsCut(m) {
		return false
	}

	c.partlyRead++
	c.Largest = max(c.Largest, m.BodySize())
	return true
}

// addFlat counts a message that is written as this line of the flat format, which decompresses a body only up to a limit.
func (c *CutBodies) addFlat(line []byte, m archive.Message) {
	if c.add(m) || !bytes.Contains(line, []byte(`body_truncated":true`)) {
		return
	}

	var scratch query.Scratch // the member may also be a header, or a field of the body
	if text, whole := scratch.Body(m); !whole && len(text) > 0 && utf8.Valid(text) {
		c.partlyDecompressed++
	}
}

// Warn prints one line if a body was cut, and one if a body is too large to read back. hint says how to get the
// bodies that were read in part.
func (c *CutBodies) Warn(stderr io.Writer, hint string) {
	if n := c.tooLarge; n > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: warning: %s %s a body above %d MiB, which is too large to read back: "+
			"save such messages with another client, and export the rest with -q '$size <= %d'\n",
			plural.Of(n, "message"), plural.Verb(n, "has", "have"), capture.MaxBody>>20, capture.MaxBody)
	}

	var hints []string
	if c.partlyRead > 0 {
		hints = append(hints, hint)
	}
	if c.partlyDecompressed > 0 {
		hints = append(hints, "for a body that cannot be decompressed to its end, use --format jsonl")
	}

	if n := c.partlyRead + c.partlyDecompressed; n > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: warning: %s %s only a part of the body: %s\n",
			plural.Of(n, "message"), plural.Verb(n, "has", "have"), strings.Join(hints, "; "))
	}
}
