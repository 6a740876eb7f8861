package repeats

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// Locate returns where a body repeats the secrets, in order. It may reorder them. If the body is not whole, a repeat
// that its end cuts off counts too, or a long token would show nearly all of itself.
func Locate(text body.Text, secrets []Secret) []Range {
	data := text.Bytes
	if len(data) < MinSecret || len(secrets) == 0 {
		return nil
	}

	found := locate(data, []Range{{0, len(data)}}, secrets)
	if text.Whole {
		return found
	}

	for _, s := range secrets {
		if at := s.cutOffAt(data); at >= 0 {
			found = append(found, Range{at, len(data)})
		}
	}
	return merged(found)
}

// cutOffAt returns where a beginning of the secret starts that reaches the end of data, or -1. In a hostile text, it
// may return an earlier offset.
func (s Secret) cutOffAt(data []byte) int {
	at := max(len(data)-len(s.Text), 0)
	for probes := 0; ; probes++ {
		skipped := bytes.Index(data[at:], s.Text[:MinSecret])
		if skipped < 0 {
			return -1
		}

		at += skipped
		if probes == maxFalseProbes || bytes.HasPrefix(s.Text, data[at:]) {
			return at
		}
		at++
	}
}

// BodyEdits returns the edits that overwrite what Locate has found. JSON and MessagePack keep their structure. A
// compressed body gets none, because it could not be unpacked afterwards.
func BodyEdits(data []byte, form body.Form, found []Range) (edits []Edit) {
	switch form {
	case body.FormJSON:
		return jsonEdits(data, found)
	case body.FormMessagePack:
		return packedEdits(data, found)
	case body.FormCompressed:
	case body.FormOther, body.FormConcealed:
		for _, r := range found {
			edits = append(edits, Edit{From: r.From, To: r.To})
		}
	}
	return edits
}

// overlaps returns the parts of the found ranges that lie within a value, and the ranges that later values may overlap.
func overlaps(found []Range, value Range) (parts, rest []Range) {
	for len(found) > 0 && found[0].To <= value.From {
		found = found[1:]
	}

	for _, r := range found {
		if r.From >= value.To || value.From == value.To {
			break
		}
		parts = append(parts, Range{max(r.From, value.From), min(r.To, value.To)})
	}
	return parts, found
}

func packedEdits(data []byte, found []Range) (edits []Edit) {
	_ = body.WalkMessagePack(data, func(v body.Packed) { // it can only be cut
		if v.IsContainer {
			return
		}

		var parts []Range
		if v.Text == nil {
			parts, found = overlaps(found, Range{v.From, v.To})
			if len(parts) > 0 {
				edits = appendPackedEdit(edits, data, v)
			}
			return
		}

		parts, found = overlaps(found, Range{v.To - len(v.Text), v.To})
		for _, r := range parts {
			edits = append(edits, Edit{From: r.From, To: r.To})
		}
	})
	return edits
}

// jsonEdits overwrites a whole number, and in a string whole escapes. The facts of a failure stay.
func jsonEdits(data []byte, found []Range) []Edit {
	f := finder{text: data, at: len(data) - len(content(data))}

	for s := range stringsIn(data) {
		found = f.removeScalars(s.From-1, found)
		f.at = s.To + 1

		var parts []Range
		parts, found = overlaps(found, s.Range)
		if len(parts) > 0 && (s.isName || !IsFact(s.member, data[s.From:s.To])) {
			f.edits = appendStringEdits(f.edits, data[:s.To], s.From, parts)
		}
		if len(found) == 0 {
			return f.edits
		}
	}

	f.removeScalars(len(data), found)
	return f.edits
}

// removeScalars overwrites the numbers and truth values before an offset that overlap a found range.
func (f *finder) removeScalars(end int, found []Range) (rest []Range) {
	for f.at < end {
		from := f.at
		if c := f.text[from]; isSeparator(c) || isCloser(c) || c == '{' || c == '[' {
			f.at++
			continue
		}

		closed := f.skip()
		var parts []Range
		parts, found = overlaps(found, Range{from, f.at})
		if len(parts) > 0 {
			f.edits = f.appendEdit(f.edits, from, closed)
		}
	}
	return found
}

// appendStringEdits widens the parts of the string data[at:] so that none begins or ends inside an escape.
func appendStringEdits(edits []Edit, data []byte, at int, parts []Range) []Edit {
	sizeAt := func(i int) int {
		if data[i] != '\\' {
			return 1
		}
		_, size := readEscape(data[i:])
		return size
	}

	for _, r := range parts {
		for at < r.From && at+sizeAt(at) <= r.From {
			at += sizeAt(at)
		}

		from := at
		for at < r.To {
			at += sizeAt(at)
		}
		if from < at {
			edits = append(edits, Edit{From: from, To: at})
		}
	}
	return edits
}
