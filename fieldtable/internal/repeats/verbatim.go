package repeats

import (
	"bytes"
	"cmp"
	"index/suffixarray"
	"slices"
)

// MinSecret is the length from which a repeat is not taken for a coincidence.
const MinSecret = 8

const (
	// fewSecrets are searched one by one, which is much faster than building an index.
	fewSecrets = 16
	// probeBytes of a secret are searched, and then the rest is compared. After maxFalseProbes, the text is taken to be
	// hostile, and gets an index.
	probeBytes     = 32
	maxFalseProbes = 64
	// maxRepeatsPerByte is exceeded only by many secrets that consist of the same short pattern.
	maxRepeatsPerByte = 4
)

// Secret is a redacted text.
type Secret struct {
	Text []byte
	// Missing is the length of its rest, if Text is only the beginning.
	Missing int
}

// AppendSecret adds a text unless it is too short, or a placeholder. White space around it does not count.
func AppendSecret(secrets []Secret, s Secret) []Secret {
	if len(s.Text) < MinSecret || len(bytes.TrimLeft(s.Text, "*")) == 0 || len(bytes.TrimLeft(s.Text, "\x00")) == 0 {
		return secrets
	}

	trimmed := bytes.TrimLeft(s.Text, space)
	if s.Missing == 0 {
		trimmed = bytes.TrimRight(trimmed, space)
	}
	if len(trimmed) >= MinSecret {
		s.Text = trimmed
	}
	return append(secrets, s)
}

// AppendCredentials adds what follows "Bearer " or "Basic " in any of the secrets, since an error may quote only that.
func AppendCredentials(secrets []Secret) []Secret {
	for _, s := range secrets {
		scheme, credentials, _ := bytes.Cut(s.Text, []byte(" "))
		if bytes.EqualFold(scheme, []byte("Bearer")) || bytes.EqualFold(scheme, []byte("Basic")) {
			s.Text = credentials
			secrets = AppendSecret(secrets, s)
		}
	}
	return secrets
}

// Range is the bytes from From up to To.
type Range struct{ From, To int }

// FindVerbatim returns the edits that overwrite the secrets in some texts of data, which are in order and do not
// overlap. It may reorder secrets. Its time grows at most with n log n in the size of the input.
func FindVerbatim(data []byte, texts []Range, secrets []Secret) []Edit {
	if len(texts) == 0 || len(secrets) == 0 {
		return nil
	}

	found := locate(data, texts, secrets)

	var edits []Edit
	for _, text := range texts {
		n := 0
		for n < len(found) && found[n].To <= text.To {
			n++
		}
		if n > 0 {
			edits = appendVerbatimEdits(edits, data, text, found[:n])
		}
		found = found[n:]
	}
	return edits
}

func locate(data []byte, texts []Range, secrets []Secret) []Range {
	found, ok := probeEach(data, texts, secrets)
	if !ok {
		found = lookUpAll(data, texts, secrets)
	}
	return merged(found)
}

// probeEach reports false if it would take too long.
func probeEach(data []byte, texts []Range, secrets []Secret) (found []Range, ok bool) {
	if len(secrets) > fewSecrets {
		return nil, false
	}

	falseProbes := 0
	for _, s := range secrets {
		probe := s.Text[:min(len(s.Text), probeBytes)]
		for _, text := range texts {
			for at := text.From; text.To-at >= len(s.Text); {
				skipped := bytes.Index(data[at:text.To], probe)
				if skipped < 0 {
					break
				}

				at += skipped
				if bytes.HasPrefix(data[at:text.To], s.Text) {
					found = append(found, s.at(at, text))
					at = found[len(found)-1].To
					continue
				}

				at++
				falseProbes++
				if falseProbes > maxFalseProbes {
					return nil, false
				}
			}
		}
	}
	return found, true
}

// lookUpAll returns the whole texts if there are too many repeats to list.
func lookUpAll(data []byte, texts []Range, secrets []Secret) (found []Range) {
	slices.SortFunc(secrets, func(a, b Secret) int { return cmp.Or(bytes.Compare(a.Text, b.Text), b.Missing-a.Missing) })
	secrets = slices.CompactFunc(secrets, func(a, b Secret) bool { return bytes.Equal(a.Text, b.Text) })

	first := texts[0].From
	index := suffixarray.New(data[first:texts[len(texts)-1].To])
	left := maxRepeatsPerByte * len(data)
	for _, s := range secrets {
		offsets := index.Lookup(s.Text, left)
		if left -= len(offsets); left <= 0 {
			return slices.Clone(texts)
		}

		for _, offset := range offsets {
			at := first + offset
			i, _ := slices.BinarySearchFunc(texts, at+len(s.Text), func(text Range, end int) int { return text.To - end })
			if texts[i].From <= at {
				found = append(found, s.at(at, texts[i]))
			}
		}
	}
	return found
}

func (s Secret) at(from int, in Range) Range {
	return Range{from, min(from+len(s.Text)+s.Missing, in.To)}
}

// merged sorts ranges, and joins those that touch.
func merged(ranges []Range) []Range {
	slices.SortFunc(ranges, func(a, b Range) int { return a.From - b.From })
	joined := ranges[:0]
	for _, r := range ranges {
		if n := len(joined); n > 0 && r.From <= joined[n-1].To {
			joined[n-1].To = max(joined[n-1].To, r.To)
		} else {
			joined = append(joined, r)
		}
	}
	return joined
}
