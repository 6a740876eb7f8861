package query

import (
	"regexp"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// filterSigns are a comparison's sign anywhere, or a property at the start. With one, invalid input is a mistyped filter.
var filterSigns = regexp.MustCompile(`[=<>]|^\$[a-zA-Z]`)

// PlainText returns what was typed into a search box, if it is a text to search for: a word that is not among the
// header names seen, or any invalid filter without an operator sign.
func PlainText(typed string, seen []archive.KeyCount) (text string, ok bool) {
	if word, lone := Lone(typed, seen); lone {
		return word, true
	}

	text = strings.TrimSpace(typed)
	if filterSigns.MatchString(text) {
		return "", false
	}
	if _, err := Compile(text); err == nil {
		return "", false
	}
	return text, true
}

// SearchSince is [Search] without the bodies of messages received before a time.
func SearchSince(text string, since time.Time) string {
	return Anywhere(text) + " OR $received >= " + Text(since.UTC().Format(time.RFC3339)) + " AND " + InBodyAnyCase(text)
}

// bodiesSince returns the time of what may be a [SearchSince], or the zero time.
func (q *Filter) bodiesSince() (since time.Time) {
	visit(q.root, func(c *condition) {
		if limit, ok := c.test.(*comparison); ok && c.operand() == "$received" {
			since = limit.to.time
		}
	})
	return since
}

func (q *Filter) olderBodyNotes() []Note {
	text, ok := q.Searched()
	if !ok || q.bodiesSince().IsZero() {
		return nil
	}
	whole := string(appendSearch(nil, text, ""))
	return []Note{{Text: "Bodies are searched only in new arrivals, because so many messages are stored.", Readings: []string{whole}}}
}

// Searched returns the text of a filter that is one search(), or that [Search], [SearchSince] or [Anywhere] has written.
func (q *Filter) Searched() (text string, ok bool) {
	if only, ok := q.root.(*search); ok {
		return only.text, true
	}
	if text, ok := q.Anywhere(); ok {
		return text, true
	}

	texts := searchedTexts(q.root)
	if len(texts) != 1 {
		return "", false
	}

	written := Search(texts[0])
	if since := q.bodiesSince(); !since.IsZero() {
		written = SearchSince(texts[0], since)
	}
	if search, err := Compile(written); err != nil || search.text != q.text {
		return "", false
	}
	return texts[0], true
}

// AsTyped returns what a search box shows for a filter: the text of a [Search] if that is [PlainText], else the filter.
func AsTyped(filter string) string {
	if !strings.HasPrefix(filter, "anywhere(") {
		return filter
	}
	q, err := Compile(filter)
	if err != nil || !q.NamesBody() {
		return filter
	}

	searched, _ := q.Searched()
	if text, ok := PlainText(searched, nil); ok && text == searched {
		return text
	}
	return filter
}

// sentenceNotes are for a sentence that happens to be a valid filter, such as "not found" or "Error: timeout".
func (q *Filter) sentenceNotes(e Evidence) []Note {
	written := strings.TrimSpace(e.Written)
	if len(q.keys) == 0 || len(e.Names) == 0 || !strings.Contains(written, " ") || strings.ContainsAny(written, `=<>$('"`) {
		return nil
	}
	for _, key := range q.keys {
		if e.hasName(key) {
			return nil
		}
	}

	if e.Matched && written == q.text { // with keywords in upper case, it was meant as a filter
		return nil
	}
	return []Note{{Text: "This text is a valid filter, so it was not searched for.", Readings: []string{string(appendSearch(nil, written, ""))}}}
}

// syntaxNotes are for a search whose text starts like a filter, such as "tenant IN (acme".
func (q *Filter) syntaxNotes(e Evidence) []Note {
	text, _ := q.Searched()
	_, _, invalid := parse(text)
	end := strings.IndexAny(text, " [(")
	_, isBoxSearch := q.root.(*search)
	startsLikeFilter := end >= 0 && (text[end] == '(' || e.hasName(text[:end]))
	if invalid == nil || (!startsLikeFilter && (!isBoxSearch || !filterSigns.MatchString(text))) {
		return nil
	}
	return []Note{{Text: "It was searched for as text, because it is not a valid filter: " + strings.TrimSuffix(invalid.Msg, ".") + "."}}
}

func (e *Evidence) hasName(name string) bool {
	for _, k := range e.Names {
		if k.Key == name {
			return true
		}
	}
	return false
}
