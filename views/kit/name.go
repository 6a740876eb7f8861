package kit

import (
	"html"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/a-h/templ"
)

const (
	// shortName fits wherever names are shown.
	shortName = 12
	// maxNameParts keeps the markup of a long name small.
	maxNameParts = 6
	// maxNameLetters is the largest number that the style sheet has classes for.
	maxNameLetters = 169

	nameSeparators = `.:/\_-`
)

// Name draws a publisher's name so that a style can cut its start at a separator.
func Name(s []byte) templ.Component { return templ.Raw(NameHTML(string(s))) }

// NameHTML is the markup of [Name]. Each part but the last is a span, which says how many letters must fit for it
// to be shown. The content security policy forbids inline styles, so the classes "t2 u6" stand for 26.
func NameHTML(name string) string {
	var b strings.Builder
	if VisibleText([]byte(name)) != name {
		writeParts(&b, Parts([]byte(name)), false)
		return b.String()
	}

	from := 0
	for _, next := range partStarts(name) {
		letters := utf8.RuneCountInString(name[from:])
		if from > 0 {
			letters++ // the ellipsis
		}

		b.WriteString(partHTML("span", name[from:next], letters))
		from = next
	}
	return b.String() + html.EscapeString(name[from:])
}

// EndsHTML returns the markup of text[:from] and text[to:], in parts like those of [NameHTML]. A style shows as many as
// fit beside the middle, those of the start first. The text must have no invisible characters.
func EndsHTML(text string, from, to int) (start, end string) {
	ellipsis := func(isCut bool) int {
		if isCut {
			return 1
		}
		return 0
	}

	at := 0
	for _, next := range append(partStarts(text[:from]), from) {
		if next > at {
			start += partHTML("i", text[at:next], Width(text[at:to])+ellipsis(at > 0)+ellipsis(to < len(text)))
		}
		at = next
	}

	at = to
	for _, length := range append(partStarts(text[to:]), len(text)-to) {
		if next := to + length; next > at {
			end += partHTML("u", text[at:next], Width(text[:next])+ellipsis(next < len(text)))
			at = next
		}
	}
	return start, end
}

// partHTML draws a part that is shown if so many letters fit.
func partHTML(tag, text string, letters int) string {
	letters = min(letters, maxNameLetters)
	return "<" + tag + ` class="t` + strconv.Itoa(letters/10) + ` u` + strconv.Itoa(letters%10) + `">` + html.EscapeString(text) + "</" + tag + ">"
}

// partStarts returns the offsets that follow the last separators of a long name.
func partStarts(name string) (starts []int) {
	if len(name) <= shortName {
		return nil
	}

	isSeparator := func(i int) bool { return strings.IndexByte(nameSeparators, name[i]) >= 0 }
	for i := len(name) - len(strings.TrimLeft(name, nameSeparators)) + 1; i < len(name); i++ {
		if isSeparator(i-1) && !isSeparator(i) {
			starts = append(starts, i)
		}
	}
	return starts[max(len(starts)-maxNameParts, 0):]
}
