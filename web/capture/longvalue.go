package capture

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/typedjson"
)

// fileBody is a body as a file has it. Of a long one, only the beginning may be in memory.
type fileBody struct {
	kept    []byte
	omitted uint64 // bytes after kept
	crc     uint32 // of the whole body, if any is omitted
}

func (b fileBody) size() uint64 { return uint64(len(b.kept)) + b.omitted }

func (b fileBody) checksum() (sum typedjson.Checksum) {
	if b.omitted == 0 {
		return typedjson.BodyChecksum(b.kept)
	}

	_ = sum.UnmarshalJSON(fmt.Appendf(nil, "crc32:%08x", b.crc)) // it never fails
	return sum
}

func (b fileBody) equal(other fileBody) bool {
	if b.omitted == 0 && other.omitted == 0 {
		return bytes.Equal(b.kept, other.kept)
	}
	return b.size() == other.size() && b.checksum() == other.checksum()
}

// bodyBuilder collects a fileBody in pieces, since a growing slice would leave several copies to the garbage collector.
type bodyBuilder struct {
	keep   retention
	pieces [][]byte
	kept   int
	size   uint64
	crc    uint32
}

func (b *bodyBuilder) add(piece []byte) {
	const leastKept = 1 << 10 // warnings about an edit look at the beginning

	b.size += uint64(len(piece))
	b.crc = crc32.Update(b.crc, crc32.IEEETable, piece)

	limit := max(b.keep.of(b.size), leastKept)
	if n := min(len(piece), limit-b.kept); n > 0 {
		b.pieces = append(b.pieces, bytes.Clone(piece[:n]))
		b.kept += n
	}

	// A body that has outgrown spare memory needs only its beginning.
	for last := len(b.pieces) - 1; last > 0 && b.kept-len(b.pieces[last]) >= limit; last-- {
		b.kept -= len(b.pieces[last])
		b.pieces = slices.Delete(b.pieces, last, last+1)
	}
}

// body may be called once.
func (b *bodyBuilder) body() fileBody {
	kept := bytes.Join(b.pieces, nil)
	b.pieces = nil
	return fileBody{kept: kept, omitted: b.size - uint64(len(kept)), crc: b.crc}
}

// longValue is a long JSON string. It is read both as text and as base64, because the member that says which it is
// can come later.
type longValue struct {
	text    *bodyBuilder // nil if it can only be base64
	decoded *bodyBuilder // nil if it is not base64

	digits  []byte // of base64, not yet decoded
	padded  bool
	scratch []byte
}

func newLongValue(keep retention, mayBeText bool) *longValue {
	v := &longValue{decoded: &bodyBuilder{keep: keep}}
	if mayBeText {
		v.text = &bodyBuilder{keep: keep}
	}
	return v
}

func (v *longValue) add(text []byte, last bool) {
	if v.text != nil {
		v.text.add(text)
	}
	if v.decoded != nil && !v.addBase64(text, last) {
		v.decoded = nil
	}
}

// addBase64 accepts what base64.StdEncoding does, which ignores line ends.
func (v *longValue) addBase64(text []byte, last bool) (valid bool) {
	const quantum = 4

	for line := range bytes.SplitSeq(text, []byte("\n")) {
		for part := range bytes.SplitSeq(line, []byte("\r")) {
			v.digits = append(v.digits, part...)
		}
	}
	if v.padded {
		return len(v.digits) == 0
	}

	n := len(v.digits)
	if !last {
		n -= n % quantum
	}

	var err error
	if v.scratch, err = base64.StdEncoding.AppendDecode(v.scratch[:0], v.digits[:n]); err != nil {
		return false
	}
	v.decoded.add(v.scratch)

	v.padded = n > 0 && v.digits[n-1] == '='
	v.digits = v.digits[:copy(v.digits, v.digits[n:])]
	return true
}

// kept returns how many bytes of the body are in memory.
func (v *longValue) kept() (n int) {
	for _, b := range []*bodyBuilder{v.text, v.decoded} {
		if b != nil {
			n = max(n, b.kept)
		}
	}
	return n
}

// asText returns the body of a member that is text, and frees its other reading. short is the member as
// encoding/json has read it.
func (l longBodies) asText(member string, short []byte) fileBody {
	if long := l[member]; long != nil {
		long.decoded = nil
		return long.text.body()
	}
	return fileBody{kept: short}
}

// asBase64 is asText for a member in base64.
func (l longBodies) asBase64(member string, short []byte) (body fileBody, valid bool) {
	switch long := l[member]; {
	case long == nil:
		return fileBody{kept: short}, true
	case long.decoded == nil:
		return fileBody{}, false
	default:
		long.text = nil
		return long.decoded.body(), true
	}
}

// unescape returns the text that a piece of a JSON string stands for. That may be raw itself.
func unescape(raw []byte) ([]byte, error) {
	if !utf8.Valid(raw) {
		return nil, errNotUTF8
	}
	if !slices.ContainsFunc(raw, func(c byte) bool { return c < ' ' || c == '\\' }) {
		return raw, nil
	}

	var text string
	err := json.Unmarshal(slices.Concat([]byte(`"`), raw, []byte(`"`)), &text)
	return []byte(text), err
}

// The lengths of \n, \u00e4, and a surrogate pair such as \ud83d\ude00.
const (
	shortEscape   = 2
	unicodeEscape = 6
	pairEscape    = 12
)

// wholeCharacters returns a length near that of raw, at which a piece of a JSON string can be cut.
func wholeCharacters(raw []byte) int {
	end := len(raw) - pairEscape
	at := 0

	for at < end {
		plain := bytes.IndexByte(raw[at:end], '\\')
		if plain >= 0 {
			at += plain + escapeLength(raw[at+plain:])
			continue
		}

		cut := end
		for cut > max(at, end-utf8.UTFMax) && !utf8.RuneStart(raw[cut]) {
			cut--
		}
		return cut
	}
	return at
}

// escapeLength needs at least pairEscape bytes.
func escapeLength(raw []byte) int {
	const (
		firstHigh = 0xd800
		firstLow  = 0xdc00
		ofEach    = 0x400
	)
	isSurrogate := func(escape []byte, first uint64) bool {
		unit, err := strconv.ParseUint(string(escape[shortEscape:unicodeEscape]), 16, 16)
		return err == nil && unit >= first && unit < first+ofEach
	}

	switch second := raw[unicodeEscape:]; {
	case raw[1] != 'u':
		return shortEscape
	case bytes.HasPrefix(second, []byte(`\u`)) && isSurrogate(raw, firstHigh) && isSurrogate(second, firstLow):
		return pairEscape
	}
	return unicodeEscape
}
