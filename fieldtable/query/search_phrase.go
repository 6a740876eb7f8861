package query

import (
	"bytes"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query/internal/layout"
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
)

// phrase is the text of search(), as somebody has copied it from a page. It matches in any case and in any layout.
//
// Removing the layout from every stored text would make a search many times slower. So that is done only where the
// anchors have been found, the longest pieces of the phrase that no layout changes.
type phrase struct {
	// text has lost the quotes and ellipses that a page puts around a value.
	text  string
	exact finder

	stripped string
	loose    finder

	// anchors begin with the textAnchors. Those are no part of a number, a boolean or hexadecimal digits, so the
	// encoded headers must have them as they are.
	anchors     []finder
	textAnchors int
	// isOnePiece says that the only anchor is the whole text, as with an id.
	isOnePiece bool
	// mayBeEscaped says that JSON may have a character of an anchor as \uNNNN.
	mayBeEscaped bool

	// literal are the bytes that the text stands for if it is a hex dump or only escapes, and else nil.
	literal []byte

	// These find it in a long text without stripping that. See inLongText.
	sought             layout.Sought
	landmarks, triples []landmark

	// isSeconds says that the text is a Unix time, which a timestamp in a smaller unit begins with.
	isSeconds bool
}

func newPhrase(typed string) *phrase {
	text := withoutDecoration(typed)
	p := &phrase{text: text, exact: newFoldingFinder(text), literal: dumpedBytes(text)}

	p.stripped = string(layout.Strip(nil, []byte(text)))
	if p.stripped == "" { // it is nothing but layout, such as the \n of an empty line
		p.stripped = text
		p.literal = []byte(strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(text))
	}
	p.loose = newFoldingFinder(p.stripped)

	if p.literal == nil {
		p.chooseAnchors()
	}
	p.chooseLandmarks()
	return p
}

func (p *phrase) chooseAnchors() {
	const most = 4

	var texts, others []string
	for _, piece := range layout.Pieces([]byte(p.text)) {
		if low := strings.ToLower(string(piece)); inOtherValues(low) || strings.Contains(voidText, low) {
			others = append(others, string(piece))
		} else {
			texts = append(texts, string(piece))
		}
	}

	longestFirst := func(a, b string) int { return len(b) - len(a) }
	slices.SortStableFunc(texts, longestFirst)
	slices.SortStableFunc(others, longestFirst)

	pieces := slices.Concat(texts, others)
	for _, piece := range pieces[:min(len(pieces), most)] {
		p.anchors = append(p.anchors, newFoldingFinder(piece))

		// .NET and Go also escape what has a meaning in HTML.
		isASCII := len(piece) == utf8.RuneCountInString(piece)
		p.mayBeEscaped = p.mayBeEscaped || !isASCII || strings.ContainsAny(piece, "<>&+`=")
	}

	p.textAnchors = min(len(texts), most)
	p.isOnePiece = len(pieces) == 1 && pieces[0] == p.text
}

// voidText has both words for a void: that of a row, and that of the opened message.
const voidText = "void null"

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

func allIn(anchors []finder, text []byte) bool {
	for i := range anchors {
		if !anchors[i].in(text) {
			return false
		}
	}
	return true
}

func (p *phrase) mayBeEscapedIn(text []byte) bool {
	return p.mayBeEscaped && bytes.Contains(text, []byte(`\u`))
}

// mayBeIn reports whether a text may have the phrase in some layout.
func (p *phrase) mayBeIn(text []byte) bool { return allIn(p.anchors, text) || p.mayBeEscapedIn(text) }

// mayBeInEncoded is mayBeIn for the texts within a content header, whose numbers are binary.
func (p *phrase) mayBeInEncoded(header []byte) bool {
	if p.textAnchors == 0 {
		return p.mayBeIn(header)
	}
	return allIn(p.anchors[:p.textAnchors], header) || p.mayBeEscapedIn(header)
}

// in looks in a name or a value.
func (p *phrase) in(s *Scratch, text []byte) bool {
	found, _ := p.inForm(s, text)
	return found || (p.mayBeEscapedIn(text) && p.inStripped(s, text))
}

// inForm looks in one form of a body. If an anchor is escaped there, another form has it unescaped.
// lacksPiece says that the text is known to lack one of the phrase's pieces.
func (p *phrase) inForm(s *Scratch, text []byte) (found, lacksPiece bool) {
	if p.literal != nil && bytes.Contains(text, p.literal) {
		return true, false
	}
	if len(text) >= longText && len(p.landmarks) > 0 {
		return p.inLongText(text)
	}
	if !allIn(p.anchors, text) {
		return false, true
	}
	return p.isOnePiece || p.exact.in(text) || p.inStripped(s, text), false
}

func (p *phrase) inStripped(s *Scratch, text []byte) bool {
	s.stripped = layout.Strip(s.stripped[:0], text)
	return p.loose.in(s.stripped)
}

// needle returns what the word index has wherever the phrase is found.
func (p *phrase) needle() wordset.Needle {
	if p.literal != nil {
		return wordset.Needle{}
	}

	if !strings.Contains(p.text, `\`) {
		return needleAroundIDs(p.text)
	}
	return wordset.AnyOf(needleAroundIDs(p.text), needleAroundIDs(p.stripped))
}

// needleAroundIDs lets a word go on at each #, which a cause has in place of an id.
func needleAroundIDs(text string) (all wordset.Needle) {
	for part := range bytes.SplitSeq(wordset.FoldToASCII([]byte(text)), []byte("#")) {
		all = all.And(wordset.Find(part, false, false))
	}
	return all
}

// pattern returns what locates the phrase in a text.
func (p *phrase) pattern() textPattern {
	anyCase := func(text string) *regexp.Regexp {
		re, _ := regexp.Compile("(?i)" + regexp.QuoteMeta(text)) // text that is not UTF-8 gets no highlight
		return re
	}
	return textPattern{re: anyCase(p.text), literal: &p.exact, stripped: &textPattern{re: anyCase(p.stripped), literal: &p.loose}, phrase: p}
}

// longText is the size from which a text is no longer stripped. A long text has every short piece somewhere, such as the
// 12, 34 and 77 of 12:34:77, so the anchors rule out nothing there.
const longText = 256

// landmark is a piece of a phrase that every match has as it is.
type landmark struct {
	// index returns where it may first be in a text, or -1.
	index func(text []byte) int
	// offset is where it begins in the phrase's text, and char the index of that character.
	offset, char int
	isTriple     bool
}

func (p *phrase) chooseLandmarks() {
	const most = 6

	text := []byte(p.text)
	if p.isOnePiece {
		return
	}
	p.sought = layout.NewSought(text)

	// A later piece is more often rare: a value follows its name, and the seconds follow the date.
	const longEnough = 3
	pieces := slices.DeleteFunc(layout.Pieces(text), func(piece []byte) bool { return p.literal == nil && !p.isAnchor(piece) })
	slices.Reverse(pieces)
	slices.SortStableFunc(pieces, func(a, b []byte) int { return min(len(b), longEnough) - min(len(a), longEnough) })
	for _, piece := range pieces[:min(len(pieces), most)] {
		p.addLandmark(string(piece), cap(text)-cap(piece)) // it is a slice of text
	}

	if len(pieces) == 0 { // only punctuation, such as [{}]
		for _, c := range []byte("{}[]:,") {
			p.addLandmark(string(c), bytes.IndexByte(text, c))
		}
	}
}

func (p *phrase) isAnchor(piece []byte) bool {
	return slices.ContainsFunc(p.anchors, func(anchor finder) bool { return bytes.EqualFold(anchor.low, piece) })
}

func (p *phrase) addLandmark(piece string, offset int) {
	char := p.sought.Index(offset)
	if char < 0 || !utf8.ValidString(piece) {
		return
	}
	whole := newFoldingFinder(piece)
	p.landmarks = append(p.landmarks, landmark{index: whole.index, offset: offset, char: char})

	// The piece's last character and the two after it.
	offset += len(piece) - 1
	char += utf8.RuneCountInString(piece) - 1
	if triple, ok := p.sought.Triple(char); ok && whole.wide == nil {
		p.triples = append(p.triples, landmark{index: triple.Index, offset: offset, char: char, isTriple: true})
	}
}

// inLongText compares the phrase with what surrounds each occurrence of one landmark.
func (p *phrase) inLongText(text []byte) (found, lacksPiece bool) {
	return p.isAround(p.rarestLandmark(text), text)
}

func (p *phrase) isAround(mark *landmark, text []byte) (found, lacksPiece bool) {
	for at := 0; ; at++ {
		next := mark.index(text[at:])
		if next < 0 {
			return false, at == 0 && !mark.isTriple
		}

		at += next
		if p.sought.Around(mark.char, text, at) || p.isExactlyAt(text, at-mark.offset) {
			return true, false
		}
	}
}

// isExactlyAt finds a phrase that begins or ends within what reads as an escape, such as the "new order" of App\new order.
func (p *phrase) isExactlyAt(text []byte, start int) bool {
	end := start + len(p.text)
	if start < 0 || end > len(text) {
		return false
	}
	return p.exact.at(text[start:]) || (!p.exact.isASCII && p.exact.in(text[start:end]))
}

// rarestLandmark goes by a sample from the middle of text, since its start is often an envelope that is unlike the rest.
func (p *phrase) rarestLandmark(text []byte) *landmark {
	const share, largest = 16, 2048
	sample := text[len(text)/2:][:min(len(text)/share, largest)]

	// Comparing at a landmark takes as long as a triple needs for so many bytes.
	const bytesPerComparison = 256
	frequent := len(sample)/bytesPerComparison + 1

	rarest, n := rarestOf(p.landmarks, sample, frequent)
	if n == frequent && len(p.triples) > 0 {
		rarest, _ = rarestOf(p.triples, sample, 4*frequent)
	}
	return rarest
}

// rarestOf counts no further than most.
func rarestOf(landmarks []landmark, sample []byte, most int) (rarest *landmark, fewest int) {
	rarest, fewest = &landmarks[0], most
	for i := 0; i < len(landmarks) && fewest > 0; i++ {
		if n := landmarks[i].count(sample, fewest); n < fewest {
			rarest, fewest = &landmarks[i], n
		}
	}
	return rarest, fewest
}

// count stops at most.
func (l *landmark) count(text []byte, most int) (n int) {
	for ; n < most; n++ {
		at := l.index(text)
		if at < 0 {
			break
		}
		text = text[at+1:]
	}
	return n
}
