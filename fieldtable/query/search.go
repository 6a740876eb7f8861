package query

import (
	"strconv"
	"strings"
	"time"
)

// search is the condition of the search box, such as
//
//	search('"status": "failed",')
//
// It holds if the text is part of what a page shows of a message's headers, properties, exception or body. With a
// time as its second argument, it leaves out the bodies of the messages that were received before.
type search struct {
	// node is the search in headers OR that in the body. Each has an index of its own.
	node

	text    string
	since   string
	headers *everywhere
}

// newSearch takes since as RFC 3339, or "".
func newSearch(text, since string) *search {
	p := newPhrase(text)
	headers := newPhraseInHeaders(p)

	var inBody node = &condition{prop: new(wholeBody()), body: &bodyPath{}, test: newBodyPhrase(p)}
	if since != "" {
		recent, _, _ := parse("$received >= " + Text(since)) // the caller has checked the time
		inBody = join(false, []node{recent, inBody})
	}

	places := []node{headers, inBody}
	if at, ok := shownTime(p.text); ok {
		seconds := newPhrase(strconv.FormatInt(at.Unix(), 10))
		seconds.isSeconds = true
		places = append(places, newPhraseInHeaders(seconds))
	}
	return &search{node: join(true, places), text: text, since: since, headers: headers}
}

func newPhraseInHeaders(p *phrase) *everywhere {
	headers := newEverywhere(p.text)
	headers.phrase = p
	return headers
}

// shownTime reads the date that a page shows beside a timestamp. An abbreviation such as CST names several zones.
func shownTime(text string) (at time.Time, ok bool) {
	local, _, _ := strings.Cut(text, " UTC")
	if _, err := time.Parse(time.DateTime, local); err != nil {
		return at, false
	}
	return parseTime(text)
}

func (q *search) append(dst []byte) []byte { return appendSearch(dst, q.text, q.since) }

func appendSearch(dst []byte, text, since string) []byte {
	dst = append(dst, "search("...)
	switch {
	case string(appendName(nil, text)) == text:
		dst = append(dst, text...)
	case !needsEscapes(text):
		dst = appendText(dst, text)
	default:
		dst = appendQuoted(dst, text)
	}

	if since != "" {
		dst = appendText(append(dst, ", "...), since)
	}
	return append(dst, ')')
}

func (p *parser) search() (node, *Error) {
	text := p.tok
	if !text.isValue() || text.text == "" {
		return nil, p.expected("Expected the text to look for, as in search('order not found')")
	}
	if err := p.advance(); err != nil {
		return nil, err
	}

	var since string
	if p.tok.is(",") {
		if err := p.advance(); err != nil {
			return nil, err
		}
		if _, err := time.Parse(time.RFC3339, p.tok.text); err != nil {
			return nil, p.expected("Expected a time such as '2026-01-31T18:00:00Z'")
		}

		since = p.tok.text
		if err := p.advance(); err != nil {
			return nil, err
		}
	}
	return newSearch(text.text, since), p.expect(")", "after the text")
}

// misspelledNameNotes are for a searched word within AND or OR that resembles a header's name. The search then often
// matches that name, and so selects more than the header would. So does b3 OR search(b3), which a command makes of an id.
func (q *Filter) misspelledNameNotes(e Evidence) (notes []Note) {
	if _, isJunction := q.root.(*junction); !isJunction {
		return nil
	}

	for _, text := range searchedTexts(q.root) {
		call := string(appendSearch(nil, text, ""))
		named, err := Compile(text)
		if err != nil || !isWord(text) || !strings.Contains(q.text, call) {
			continue
		}

		if e.hasName(text) {
			if q.text == named.text+" OR "+call {
				notes = append(notes, Note{Text: text + " is a header, and is also searched for as text.", Readings: []string{exists(named.text)}})
			}
			continue
		}

		note := Note{Text: text + " is searched for as text, because no message has a header of that name."}
		for _, name := range named.nearest(text, e.Names) {
			note.Readings = append(note.Readings, strings.ReplaceAll(q.text, call, name))
		}
		if len(note.Readings) > 0 {
			notes = append(notes, note)
		}
	}
	return notes
}

func (t token) isValue() bool { return t.kind == tokWord || t.kind == tokName || t.kind == tokText }
