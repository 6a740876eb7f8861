package opened

import (
	"bytes"
	"cmp"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/internal/bodyformat"
	"github.com/headerglass/headerglass/views/kit"
)

const (
	bodyPage = 4 << 10
	// longBodyPage is shown on request. It holds every JSON body that is formatted.
	longBodyPage = prettyBytes
	// startLines is how much is shown at first of a body that is longer than a page.
	startLines = 40
)

// Body is one page of the body, as far as it is kept.
type Body struct {
	Size             uint64 // as declared
	Kept             int
	From, To         int
	Parts            []kit.Part    // when it is text
	Dump             []kit.DumpRow // when it is not
	PrevURL, NextURL string
	// the body, laid out, when it reads as JSON: all of it, or its start if it has more than this
	// page; nil = it does not, or is too long
	JSON []kit.Part

	page     int    // how many bytes a page has
	moreURL  string // of the long page that begins with this one, if this is the start of a long body
	matchURL string // of the page that has the match of a search, if this one has not
}

// BuildBody lays out the page of the body that begins at the byte q.Body. Of a body with several
// pages, the first has only its first lines.
func BuildBody(body []byte, size uint64, links address.Links, k address.Key) Body {
	return buildBody(body, size, links, k, bodyPage)
}

func buildBody(body []byte, size uint64, links address.Links, k address.Key, page int) Body {
	b := Body{Size: size, Kept: len(body), From: min(links.State.Body, len(body)), page: page}
	isStart := b.From == 0 && len(body) > page && page < longBodyPage
	window := kit.Clip(body[b.From:], page)
	// A long page is judged like a short one, so that a click for more does not turn a text into a dump.
	if looksLikeText(kit.Clip(window, bodyPage)) {
		if isStart {
			window = firstLines(window)
		}
		b.Parts = kit.Parts(window)
	} else {
		b.From = b.From / kit.DumpRowBytes * kit.DumpRowBytes
		window = body[b.From:min(b.From+page, len(body))]
		if isStart {
			window = window[:startLines*kit.DumpRowBytes]
		}
		b.Dump = kit.Dump(window, b.From, kit.DumpRowBytes)
	}
	b.To = b.From + len(window)
	if b.From == 0 && uint64(len(body)) == size {
		if pretty, ok := prettyJSON(body); ok {
			if isStart {
				pretty = firstLines(pretty)
			}
			b.JSON = laidOut(pretty)
		}
	}
	if b.From > 0 {
		b.PrevURL = bodyURL(links, k, max(b.From-page, 0), page)
	}
	if b.To < b.Kept {
		b.NextURL = bodyURL(links, k, b.To, page)
	}
	if isStart {
		b.moreURL = bodyURL(links, k, 0, longBodyPage)
	}
	return b
}

// bodyURL leads to the page of the body that begins at the byte from.
func bodyURL(links address.Links, k address.Key, from, page int) string {
	url := links.Opened(k, func(q *address.State) { q.Tab, q.Body = tabBody, from })
	if page == longBodyPage {
		url += "&more=1"
	}
	return url + anchorOf(tabBody)
}

// firstLines returns startLines lines of a text, but at most a page.
func firstLines(text []byte) []byte {
	text = kit.Clip(text, bodyPage)
	end := 0
	for range startLines {
		length := bytes.IndexByte(text[end:], '\n')
		if length < 0 {
			return text
		}
		end += length + 1
	}
	return text[:end]
}

// pageWords is the size of a page.
func (b *Body) pageWords() string { return kit.Itoa(cmp.Or(b.page, bodyPage)>>10) + " KiB" }

// showsDocument reports whether the formatted body, as it was sent or decompressed, is the JSON that filters read.
func (in *Opened) showsDocument() bool {
	if in.decompressed != nil {
		return in.decompressed.JSON != nil && bytes.Equal(in.decompressed.text, in.document.Text)
	}
	return in.Body.JSON != nil && bytes.Equal(in.Message.Body, in.document.Text)
}

// bodyFormat says in a word how the body is shown.
func (in *Opened) bodyFormat() string {
	switch {
	case in.Body.JSON != nil:
		return "JSON"
	case in.decompressed != nil && in.Inside.Name == bodyformat.MessagePack:
		return "MessagePack as JSON"
	case in.decompressed != nil:
		return "JSON in " + in.Inside.Name
	case in.Inside != nil:
		return in.Inside.Name
	case in.Body.Dump != nil:
		return "binary"
	}
	return "text"
}

// looksLikeText says whether bytes read better as text than as a dump. What it gets wrong is still
// exact.
func looksLikeText(s []byte) bool {
	if !utf8.Valid(s) {
		return false
	}
	control := 0
	for _, r := range string(s) {
		if unicode.IsControl(r) && r != '\n' && r != '\r' && r != '\t' {
			control++
		}
	}
	return control*20 <= len(s)
}
