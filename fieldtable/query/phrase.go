package query

import (
	"bytes"
	"encoding/hex"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query/internal/layout"
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
)

// phrase is the text of search(), as somebody has copied it from a page. It matches in any case and in any layout.
//
// Removing the layout from every stored text would make a search several times slower. So that is done only where the
// anchor has been found, the longest piece of the phrase that no layout changes.
type phrase struct {
	// text has lost the quotes and ellipses that a page puts around a value.
	text  string
	exact finder

	stripped string
	loose    finder

	// anchor is nil if the text has only punctuation and escapes.
	anchor *finder
	// isOnePiece says that the anchor is the whole text, as with an id.
	isOnePiece bool
	// anchorIsText says that the anchor is no part of what is displayed of a number, a boolean or bytes.
	anchorIsText bool
	// anchorMayBeEscaped says that JSON may have a character of the anchor as \uNNNN.
	anchorMayBeEscaped bool

	// literal are the bytes that the text stands for if it is a hex dump or only escapes, and else nil.
	literal []byte
}

func newPhrase(typed string) *phrase {
	text := withoutDecoration(typed)
	p := &phrase{text: text, exact: newFinder(text), literal: dumpedBytes(text)}

	p.stripped = string(layout.Strip(nil, []byte(text)))
	if p.stripped == "" { // it is nothing but layout, such as the \n of an empty line
		p.stripped = text
		p.literal = []byte(strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(text))
	}
	p.loose = newFinder(p.stripped)

	anchor := ""
	for _, bytesOfPiece := range layout.Pieces([]byte(text)) {
		piece := string(bytesOfPiece)
		isText := !inOtherValues(strings.ToLower(piece)) && !strings.Contains(voidText, strings.ToLower(piece))
		if (isText && !p.anchorIsText) || (isText == p.anchorIsText && len(piece) > len(anchor)) {
			anchor, p.anchorIsText = piece, isText
		}
	}

	if anchor != "" {
		p.anchor = new(newFinder(anchor))
	}
	p.anchorIsText = p.anchorIsText && p.literal == nil
	p.isOnePiece = anchor == text && p.literal == nil
	p.anchorMayBeEscaped = len(anchor) != utf8.RuneCountInString(anchor) || strings.ContainsAny(anchor, "<>&+`=")
	return p
}

// voidText is what is displayed of a void.
const voidText = "void"

// withoutDecoration removes the ellipses of a cut value, and the quotes around a whole one.
func withoutDecoration(typed string) string {
	text := strings.Trim(typed, "… ")

	for _, quotes := range [...][2]string{{`"`, `"`}, {"'", "'"}, {"“", "”"}} {
		inner, opens := strings.CutPrefix(text, quotes[0])
		inner, closes := strings.CutSuffix(inner, quotes[1])
		if opens && closes && inner != "" {
			text = strings.Trim(inner, "…")
			break
		}
	}

	if text == "" {
		return typed
	}
	return text
}

// dumpedBytes reads "4d 61 64 65". Fewer bytes than that are more often a list of numbers.
func dumpedBytes(text string) []byte {
	const fewest = 4

	pairs := strings.Fields(text)
	for _, pair := range pairs {
		if len(pair) != 2 {
			return nil
		}
	}

	dumped, err := hex.DecodeString(strings.Join(pairs, ""))
	if err != nil || len(dumped) < fewest {
		return nil
	}
	return dumped
}

func (p *phrase) hasAnchor(text []byte) bool { return p.anchor == nil || p.anchor.in(text) }

// mayBeIn reports whether text has the anchor, as it is or possibly escaped.
func (p *phrase) mayBeIn(text []byte) bool {
	return p.hasAnchor(text) || (p.anchorMayBeEscaped && bytes.Contains(text, []byte(`\u`)))
}

func (p *phrase) in(s *Scratch, text []byte) bool {
	if p.literal != nil && bytes.Contains(text, p.literal) {
		return true
	}

	hasAnchor := p.hasAnchor(text)
	switch {
	case hasAnchor && (p.isOnePiece || p.exact.in(text)):
		return true
	case !hasAnchor && (!p.anchorMayBeEscaped || !bytes.Contains(text, []byte(`\u`))):
		return false
	}

	s.stripped = layout.Strip(s.stripped[:0], text)
	return p.loose.in(s.stripped)
}

// needle returns what the word index has wherever the phrase is found.
func (p *phrase) needle() wordset.Needle {
	if p.literal != nil {
		return wordset.Needle{}
	}

	exact := wordset.Find([]byte(p.text), false, false)
	if !strings.Contains(p.text, `\`) {
		return exact
	}
	return wordset.AnyOf(exact, wordset.Find([]byte(p.stripped), false, false))
}

// pattern returns what locates the phrase in a text.
func (p *phrase) pattern() textPattern {
	anyCase := func(text string) *regexp.Regexp {
		re, _ := regexp.Compile("(?i)" + regexp.QuoteMeta(text)) // text that is not UTF-8 gets no highlight
		return re
	}
	return textPattern{re: anyCase(p.text), literal: &p.exact, stripped: &textPattern{re: anyCase(p.stripped), literal: &p.loose}, phrase: p}
}
