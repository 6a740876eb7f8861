package repeats

import (
	"bytes"
	"cmp"
	"encoding/json"
	"iter"
	"slices"
)

// AppendSecrets adds the strings that edits would overwrite in a JSON text. The secrets refer to that text.
func AppendSecrets(secrets []Secret, text []byte, edits []Edit) []Secret {
	add := func(raw []byte) {
		secrets = AppendSecret(secrets, Secret{Text: raw})
		if bytes.IndexByte(raw, '\\') >= 0 {
			plain, _ := unescape(raw, false)
			secrets = AppendSecret(secrets, Secret{Text: plain})
		}
	}

	outerFirst := func(a, b Edit) int { return cmp.Or(a.From-b.From, b.To-a.To) }
	read := 0
	for _, e := range slices.SortedFunc(slices.Values(edits), outerFirst) {
		if e.To <= read { // reading nested values again would take quadratic time
			continue
		}
		read = e.To

		value := text[e.From:e.To]
		if e.form == asterisks {
			add(value)
			continue
		}
		for s := range stringsIn(value) {
			if !s.isName {
				add(value[s.From:s.To])
			}
		}
	}
	return secrets
}

// jsonString is what is between the quotes of a string.
type jsonString struct {
	Range
	isName bool
	// member is the name of the member that it is the value of, or an element of.
	member []byte
}

func stringsIn(text []byte) iter.Seq[jsonString] {
	return func(yield func(jsonString) bool) {
		var s jsonString
		for f := (finder{text: text}); ; {
			skipped := bytes.IndexByte(text[f.at:], '"')
			if skipped < 0 {
				return
			}

			if bytes.ContainsAny(text[f.at:f.at+skipped], "}]") {
				s.member = nil
			}
			f.at += skipped
			s.From = f.at + 1
			s.To = len(text)
			if f.skipString() {
				s.To = f.at - 1
			}

			s.isName = bytes.HasPrefix(bytes.TrimLeft(text[f.at:], space), []byte(":"))
			if !yield(s) {
				return
			}
			if s.isName {
				s.member = text[s.From:s.To]
			}
		}
	}
}

// appendVerbatimEdits adds the repeats that were found in one text of data. If that is JSON, the facts of a failure stay, and a
// repeat that is a whole value becomes a string.
func appendVerbatimEdits(edits []Edit, data []byte, text Range, found []Range) []Edit {
	var quoted []jsonString
	if MayBeJSON(data[text.From:text.To]) {
		quoted = slices.Collect(stringsIn(data[text.From:text.To]))
	}

	for _, r := range found {
		for len(quoted) > 0 && text.From+quoted[0].To < r.To {
			quoted = quoted[1:]
		}
		inString := len(quoted) > 0 && text.From+quoted[0].From <= r.From

		e := Edit{From: r.From, To: r.To}
		switch {
		case inString && !quoted[0].isName && IsFact(quoted[0].member, data[text.From+quoted[0].From:text.From+quoted[0].To]):
			continue
		case !inString && quoted != nil && r != text && json.Valid(data[r.From:r.To]):
			e.form = asString
		}
		edits = append(edits, e)
	}
	return edits
}
