package opened

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

// maxMarks limits the matches that are marked in one body. Finding each takes a pass over the rest.
const maxMarks = 50

// bodyHighlighter is nil unless the page's filter reads bodies.
func (in *Opened) bodyHighlighter() *query.Highlighter {
	filter, err := query.Compile(in.Links.State.Q)
	if err != nil || !filter.NamesBody() {
		return nil
	}
	return filter.Highlighter()
}

// markBody marks what the page's filter has found in the body. If that lies on a later page, it links to there.
func (in *Opened) markBody() {
	highlighter := in.bodyHighlighter()
	if highlighter == nil {
		return
	}

	from, to := highlighter.InBody(in.Message.Body)
	if from < to && in.Body.moreURL != "" && (in.Body.JSON != nil || (to > in.Body.To && to <= bodyPage)) {
		// No later page has the match: formatted text has no pages, and the first one begins with the start.
		in.Body = buildBody(in.Message.Body, in.Body.Size, in.Links, in.Message.Key(), longBodyPage)
	}

	in.Body.JSON = marked(in.Body.JSON, highlighter)
	in.Body.Parts = marked(in.Body.Parts, highlighter)
	if b := in.decompressed; b != nil {
		b.JSON = marked(b.JSON, highlighter)
		b.Parts = marked(b.Parts, highlighter)
	}
	if in.Inside != nil {
		in.Inside.Text = marked(in.Inside.Text, highlighter)
	}
	if in.Inside != nil && in.Inside.Part != nil {
		in.Inside.Part.highlighter = highlighter
	}

	if from < to && in.Body.JSON == nil && (from < in.Body.From || to > in.Body.To) {
		const context = 256
		start := len(kit.Clip(in.Message.Body, max(from-context, 0)))
		in.Body.matchURL = bodyURL(in.Links, in.Message.Key(), start, in.Body.page)
	}
}

// marked splits parts where the matches in their text begin and end. highlighter may be nil.
func marked(parts []kit.Part, highlighter *query.Highlighter) []kit.Part {
	if highlighter == nil || len(parts) == 0 {
		return parts
	}

	var joined strings.Builder
	for _, part := range parts {
		joined.WriteString(part.Text)
	}
	isMatch := matchedBytes([]byte(joined.String()), highlighter)

	var split []kit.Part
	for _, part := range parts {
		for part.Text != "" {
			size := 1
			for size < len(part.Text) && (part.Escape || isMatch[size] == isMatch[0]) { // an escape stays whole
				size++
			}

			split = append(split, kit.Part{Text: part.Text[:size], Escape: part.Escape, Match: isMatch[0]})
			part.Text, isMatch = part.Text[size:], isMatch[size:]
		}
	}
	return split
}

func matchedBytes(text []byte, highlighter *query.Highlighter) []bool {
	isMatch := make([]bool, len(text))
	searched := 0
	for range maxMarks {
		from, to := highlighter.InBody(text[searched:])
		if from == to {
			break
		}

		for i := searched + from; i < searched+to; i++ {
			isMatch[i] = true
		}
		searched += to
	}
	return isMatch
}
