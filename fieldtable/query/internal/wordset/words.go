// Package wordset is the word index of one segment: it tells in which sixteenths of the segment, its zones,
// a text may occur. It can name a zone that does not have the text, but never omits one that does.
//
// A word is a run of ASCII letters and digits, in any case. A word of up to 8 characters is one key. A longer
// one has a key for every 8 characters from its start, and one for its last 8. So a text is also found when it
// begins or ends inside a long word, as a part of an id does.
//
// Keys are hashed into Parts lists, so that a lookup reads little. A list is sorted and Rice-coded, at about
// 13.5 bits for a key that is in one zone. An absent key is taken for present in one zone of 2,000.
package wordset

import (
	"bytes"
	"encoding/binary"
)

const (
	// Zones is how many runs of messages a segment is divided into.
	Zones = 16
	// Parts is how many lists the keys are divided into.
	Parts = 1 << partBits

	partBits = 7
	chunk    = 8 // characters of a key
	shortest = 4 // a shorter word is in nearly every zone
)

// Key is the hash of a word, or of a part of one.
type Key uint64

// Part is the list that has k.
func (k Key) Part() int { return int(k >> (64 - partBits)) }

// keyOf takes at most 8 letters and digits.
func keyOf(b []byte) Key {
	const lower = 0x2020202020202020 // digits have this bit already
	if len(b) >= chunk {
		return mix(binary.LittleEndian.Uint64(b) | lower)
	}
	var n uint64
	for _, c := range b {
		n = n<<8 | uint64(c|0x20)
	}
	return mix(n)
}

// Mark returns a key that stands for a name and not for a word.
func Mark(name []byte) Key {
	n := Key(0)
	for _, c := range name {
		n = mix(uint64(n) ^ uint64(c) ^ 1<<63)
	}
	return n
}

// mix is the finalizer of SplitMix64. Stored indexes depend on it.
func mix(n uint64) Key {
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return Key(n ^ n>>31)
}

// FoldToASCII replaces the two characters that Unicode folds to an ASCII letter: the Kelvin sign and the long s. It
// returns text itself if that has neither.
func FoldToASCII(text []byte) []byte {
	for _, pair := range [...][2]string{{"\u212a", "k"}, {"\u017f", "s"}} {
		if bytes.Contains(text, []byte(pair[0])) {
			text = bytes.ReplaceAll(text, []byte(pair[0]), []byte(pair[1]))
		}
	}
	return text
}

func inWord(c byte) bool { return (c|0x20)-'a' < 26 || c-'0' < 10 }

// nextWord returns the bounds of the first word at or after from. start is len(text) if there is none.
func nextWord(text []byte, from int) (start, end int) {
	for start = from; start < len(text) && !inWord(text[start]); {
		start++
	}
	for end = start; end < len(text) && inWord(text[end]); {
		end++
	}
	return start, end
}

// appendKeys appends the keys of the whole word text[start:end].
func appendKeys(keys []Key, text []byte, start, end int) []Key {
	switch n := end - start; {
	case n < shortest:
	case n == shortest && start > 0 && text[start-1] == '-' && end < len(text) && text[end] == '-':
		// The inner groups of a UUID would double its cost, and tell little.
	case n < chunk:
		keys = append(keys, keyOf(text[start:end]))
	default:
		keys = appendChunks(keys, text[start:end])
		if n%chunk != 0 {
			keys = append(keys, keyOf(text[end-chunk:end]))
		}
	}
	return keys
}

func appendChunks(keys []Key, word []byte) []Key {
	for ; len(word) >= chunk; word = word[chunk:] {
		keys = append(keys, keyOf(word))
	}
	return keys
}
