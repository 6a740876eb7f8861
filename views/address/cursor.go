package address

import (
	"strconv"
	"strings"
)

// Key names a message. Sequence numbers are a source's own. Source is empty where there is one
// source only.
type Key struct {
	Source string
	Seq    uint64
	// Fingerprint and Received, in Unix milliseconds, find the message when its number has changed.
	// Without them, the key means whichever message has the number.
	Fingerprint string
	Received    int64
}

// String is the key as parameters have it: "5", or "orders:5".
func (k Key) String() string {
	seq := strconv.FormatUint(k.Seq, 10)
	if k.Source == "" {
		return seq
	}
	return k.Source + ":" + seq
}

// Cursor is a place in a list, as addresses have it: the sequence number of a message, or what
// stands for a place among the messages of several sources, which means something to the server
// only. "": there is none.
type Cursor string

// At is the cursor at a sequence number; of 0 there is none.
func At(seq uint64) Cursor { return Cursor(number(seq)) }

// Seq is the sequence number that c is; 0 where it is none.
func (c Cursor) Seq() uint64 {
	seq, err := strconv.ParseUint(c.Place(), 10, 63)
	if err != nil {
		return 0
	}
	return seq
}

// anchorSign separates a place from its anchor.
const anchorSign = "!"

// Beside returns c with an anchor: the last message that a page showed before c. A place consists of
// numbers, so only the anchor tells where to go on when the messages have been numbered anew.
func (c Cursor) Beside(anchor Key) Cursor {
	if c == "" {
		return ""
	}
	return c + Cursor(anchorSign+anchor.Stamped())
}

// Place is c without its anchor.
func (c Cursor) Place() string {
	place, _, _ := strings.Cut(string(c), anchorSign)
	return place
}

// Anchor returns what Beside has added.
func (c Cursor) Anchor() (anchor Key, ok bool) {
	_, text, _ := strings.Cut(string(c), anchorSign)
	return ParseKey(text)
}

// maxCursor bounds a cursor, in bytes: 64 sources with long numbers take less.
const maxCursor = 1 << 10

// readCursor takes what can be one, and 0 for none.
func readCursor(c *Cursor, v string) bool {
	if v == "0" {
		return true
	}
	place := Cursor(v).Place()
	if _, anchored := Cursor(v).Anchor(); place != v && !anchored {
		return false
	}
	if _, err := strconv.ParseUint(place, 10, 63); err != nil && v[0] != '~' && !named(place) || len(v) > maxCursor {
		return false
	}
	*c = Cursor(v)
	return true
}

// named reports whether v is the name of a message of one of several sources.
func named(v string) bool {
	for i := range len(v) {
		if v[i] == ':' {
			_, err := strconv.ParseUint(v[i+1:], 10, 63)
			return i > 0 && err == nil
		}
	}
	return false
}
