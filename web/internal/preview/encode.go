package preview

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/views/listwidth"
)

const (
	// maxEncoded limits the columns that a URL can ask for.
	maxEncoded = 24
	// maxEncodedNumber limits their ranks and widths likewise.
	maxEncodedNumber = 64
	// digestBytes is how much of a hash identifies a shared part.
	digestBytes = 6
)

// The tab-separated fields of an encoded column. Saved links have them, so each keeps its position.
const (
	encodedPath = iota
	encodedRank
	_
	_
	encodedPrefix
	encodedSuffix
	encodedKeepsEnd
	encodedFlags
	encodedTags
	encodedWidth
	encodedLaptopWidth
	encodedLead
	encodedSize
	encodedLeastWidth
	encodedOrigin
	encodedSearches // of the layout, in its first column
	encodedWholeWidth
	encodedFilter // likewise
	encodedFields
)

// The letters of encodedFlags.
const (
	flagRequired   = "r"
	flagNarrowOnly = "n"
	flagFiltered   = "f"
	flagDisplaced  = "d"
	flagHasReserve = "o"
)

// Encode returns a text for each column, with which later rows get the same layout.
// The texts go into URLs, which proxies log, so a shared part appears only as its length and a keyed digest.
func (l *Layout) Encode() []string {
	texts := make([]string, len(l.Columns))
	for i, c := range l.Columns {
		var fields [encodedFields]string
		fields[encodedPath] = c.Path
		fields[encodedRank] = strconv.Itoa(c.Rank)
		fields[encodedPrefix] = l.encodePart(c.prefix)
		fields[encodedSuffix] = l.encodePart(c.suffix)
		if c.keepsEnd {
			fields[encodedKeepsEnd] = "1"
		}
		fields[encodedFlags] = c.flags()
		fields[encodedTags] = hex.EncodeToString(c.Tags)
		fields[encodedWidth] = strconv.Itoa(c.Width)
		fields[encodedLaptopWidth] = strconv.Itoa(c.LaptopWidth)
		fields[encodedLead] = l.encodePart(c.lead)
		fields[encodedSize] = strconv.Itoa(int(c.Size))
		fields[encodedLeastWidth] = strconv.Itoa(c.leastWidth)
		fields[encodedOrigin] = strconv.Itoa(int(c.origin))
		fields[encodedWholeWidth] = strconv.Itoa(c.WholeWidth)
		if i == 0 {
			fields[encodedFilter] = l.digestFilter()
			fields[encodedSearches] = l.searchDigest
		}

		texts[i] = strings.TrimRight(strings.Join(fields[:], "\t"), "\t")
	}
	return texts
}

func (c *Column) flags() (letters string) {
	for _, flag := range []struct {
		letter string
		isSet  bool
	}{
		{flagRequired, c.Required}, {flagNarrowOnly, c.NarrowOnly}, {flagFiltered, c.Filtered},
		{flagDisplaced, c.isDisplaced}, {flagHasReserve, c.hasReserve},
	} {
		if flag.isSet {
			letters += flag.letter
		}
	}
	return letters
}

// Decode reverses Encode. It also accepts bare paths, and skips invalid ones.
func Decode(r Request, texts []string) *Layout {
	l := decode(r, texts)
	for _, o := range r.Chosen {
		l.add(Column{Path: o.String()})
	}
	return l
}

func decode(r Request, texts []string) *Layout {
	l := newLayout(r)
	for _, text := range texts[:min(len(texts), maxEncoded)] {
		var fields [encodedFields]string
		copy(fields[:], strings.Split(text, "\t"))

		number := func(field int) int {
			n, _ := strconv.Atoi(fields[field]) // a bare path has zeros
			return min(max(n, 0), maxEncodedNumber)
		}
		tags, _ := hex.DecodeString(fields[encodedTags])
		l.searchDigest = cmp.Or(l.searchDigest, fields[encodedSearches])
		l.filterDigest = cmp.Or(l.filterDigest, fields[encodedFilter])

		l.add(Column{
			Path:        fields[encodedPath],
			Rank:        number(encodedRank),
			prefix:      l.decodePart(fields[encodedPrefix]),
			suffix:      l.decodePart(fields[encodedSuffix]),
			keepsEnd:    fields[encodedKeepsEnd] != "",
			lead:        l.decodePart(fields[encodedLead]),
			Required:    strings.Contains(fields[encodedFlags], flagRequired),
			NarrowOnly:  strings.Contains(fields[encodedFlags], flagNarrowOnly),
			Filtered:    strings.Contains(fields[encodedFlags], flagFiltered),
			isDisplaced: strings.Contains(fields[encodedFlags], flagDisplaced),
			hasReserve:  strings.Contains(fields[encodedFlags], flagHasReserve),
			Tags:        tags,
			Size:        listwidth.Size(number(encodedSize)),
			Width:       number(encodedWidth),
			LaptopWidth: number(encodedLaptopWidth),
			WholeWidth:  number(encodedWholeWidth),
			leastWidth:  number(encodedLeastWidth),
			origin:      origin(number(encodedOrigin)),
		})
	}
	return l
}

func (l *Layout) encodePart(p sharedPart) string {
	if p.text == "" {
		return p.encoded
	}
	return strconv.Itoa(p.length) + "." + l.digest([]byte(p.text))
}

func (l *Layout) decodePart(encoded string) sharedPart {
	number, digest, _ := strings.Cut(encoded, ".")
	length, err := strconv.Atoi(number)
	if err != nil || length > maxSharedBody {
		return sharedPart{}
	}

	return sharedPart{length: length, encoded: encoded, matches: func(b []byte) bool { return l.digest(b) == digest }}
}

func (l *Layout) digest(part []byte) string {
	sum := sha256.Sum256(append([]byte(l.request.Secret), part...))
	return base64.RawURLEncoding.EncodeToString(sum[:digestBytes])
}
