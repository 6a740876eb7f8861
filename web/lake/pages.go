package lake

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// Encodings of values.
const (
	encodingPlain           = 0
	encodingPlainDictionary = 2
	encodingRLE             = 3
	encodingDeltaInts       = 5
	encodingDeltaLengths    = 6
	encodingDictionary      = 8
)

// Types of pages.
const (
	pageData       = 0
	pageDictionary = 2
	pageData2      = 3
)

// Codecs of pages.
const (
	codecNone   = 0
	codecSnappy = 1
	codecGzip   = 2
	codecZstd   = 6
	codecLZ4    = 7
)

const (
	// maxPage is how large a page may be, in bytes, beside one body: other programs write pages of
	// 1 to 100 MiB.
	maxPage = 128 << 20
	// maxPageHeader is how much is read of what stands before a page.
	maxPageHeader = 1 << 20
	// maxInflation is how much larger a page may be than what it is compressed to, in bytes a byte:
	// no codec packs more.
	maxInflation = 32 << 10
	// zstdWindow is how far back a page compressed with zstd may always refer.
	zstdWindow = 8 << 20
)

var (
	errPageSize = errors.New("a page is too large")
	errCodec    = errors.New("uses an unsupported compression: write it with zstd, snappy, gzip or lz4_raw")
	errEncoding = errors.New("uses an unsupported encoding: write it as version 1 of the format")
)

// pageHeader stands before a page.
type pageHeader struct {
	kind, size, packed int64 // size is that of the page, packed what it takes in the file
	values, encoding   int64
	levelEncoding      int64
	levels, repeats    int64 // bytes of the levels, in a page of version 2
	plain              bool  // the values of a page of version 2 are not compressed
}

func readPageHeader(t *thrift) (h pageHeader) {
	fields := func(into map[int64]*int64, other func(id int64, kind byte)) func(id int64, kind byte) {
		return func(id int64, kind byte) {
			if p := into[id]; p != nil && isInteger(kind) {
				*p = t.integer()
				return
			}
			other(id, kind)
		}
	}
	skip := func(_ int64, kind byte) { t.skip(kind, false) }
	t.structure(fields(map[int64]*int64{1: &h.kind, 2: &h.size, 3: &h.packed}, func(id int64, kind byte) {
		switch {
		case id == 5 && kind == thriftStruct:
			t.structure(fields(map[int64]*int64{1: &h.values, 2: &h.encoding, 3: &h.levelEncoding}, skip))
		case id == 7 && kind == thriftStruct:
			t.structure(fields(map[int64]*int64{1: &h.values, 2: &h.encoding}, skip))
		case id == 8 && kind == thriftStruct:
			h.levelEncoding = encodingRLE
			t.structure(fields(map[int64]*int64{1: &h.values, 4: &h.encoding, 5: &h.levels, 6: &h.repeats},
				func(id int64, kind byte) {
					if id == 7 {
						h.plain = kind == thriftFalse
					}
					t.skip(kind, false)
				}))
		default:
			t.skip(kind, false)
		}
	}))
	return h
}

// unpacker unpacks pages. It is for one goroutine.
type unpacker struct {
	most int // bytes of a page
	zstd *zstd.Decoder
}

// page unpacks what has size bytes by its header.
func (u *unpacker) page(codec int64, b []byte, size int64) ([]byte, error) {
	if codec == codecNone || len(b) == 0 {
		return b, nil
	}
	if size < 0 || size > int64(u.most) || size > int64(len(b))*maxInflation {
		return nil, errPageSize
	}
	var out []byte
	var err error
	switch codec {
	case codecSnappy:
		// Three octets stand for 64 at most.
		if n, e := snappy.DecodedLen(b); e != nil || int64(n) != size || n > 32*len(b) {
			return nil, errPage
		}
		out, err = snappy.Decode(nil, b)
	case codecLZ4:
		if size > int64(len(b))*256 {
			return nil, errPage
		}
		out = make([]byte, size)
		var n int
		n, err = lz4.UncompressBlock(b, out)
		out = out[:max(n, 0)]
	case codecGzip:
		var z *gzip.Reader
		if z, err = gzip.NewReader(bytes.NewReader(b)); err == nil {
			out, err = io.ReadAll(io.LimitReader(z, size+1))
		}
	case codecZstd:
		out, err = u.unzstd(b, size)
	default:
		return nil, errCodec
	}
	if err != nil || int64(len(out)) != size {
		return nil, errPage
	}
	return out, nil
}

func (u *unpacker) unzstd(b []byte, size int64) ([]byte, error) {
	var head zstd.Header
	most := uint64(max(zstdWindow, size))
	if err := head.Decode(b); err != nil || head.WindowSize > most {
		return nil, errPage
	}
	if u.zstd == nil {
		d, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(uint64(max(u.most, zstdWindow))))
		if err != nil {
			return nil, err
		}
		u.zstd = d
	}
	if err := u.zstd.Reset(bytes.NewReader(b)); err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(u.zstd, size+1))
}

func (u *unpacker) close() {
	if u.zstd != nil {
		u.zstd.Close()
	}
}

// column reads the values of one column of a row group, one after the other.
type column struct {
	leaf
	chunk
	in       io.ReaderAt
	unpacker *unpacker
	at, end  int64 // of the next page, and of the last, in bytes from the file's first

	left    int    // values of the page that are still to come
	levels  hybrid // whether each is there; only where it is optional
	repeats hybrid // repetition levels; only within a map
	// Of these there is one, which the page's encoding decides.
	encoding int64
	plain    []byte
	bit      int
	numbers  hybrid // into the dictionary, or bits
	deltas   deltas

	entries []byte   // the dictionary's page
	starts  []uint32 // of its entries; nil where all have one width
	count   int      // of its entries
}

func newColumn(l leaf, c chunk, in io.ReaderAt, size int64, u *unpacker) (*column, error) {
	start := c.data
	if c.dictionary > 0 && c.dictionary < start {
		start = c.dictionary
	}
	if start < int64(len(magic)) || c.size < 0 || start > size || c.size > size-start {
		return nil, errMetadata
	}
	return &column{leaf: l, chunk: c, in: in, unpacker: u, at: start, end: start + c.size}, nil
}

// width is how many bytes a value has; 0: as many as it says.
func (c *column) width() int {
	switch c.physical {
	case physicalInt32:
		return 4
	case physicalInt64:
		return 8
	case physicalInt96:
		return 12
	}
	return 0
}

// next returns the octets of the next value, which stay as they are; nil: there is none. A bool is
// an octet.
func (c *column) next() ([]byte, error) {
	for c.left == 0 {
		if err := c.page(); err != nil {
			return nil, err
		}
	}
	c.left--
	if c.defined() > 0 {
		if level, err := c.levels.next(); err != nil || level < c.defined() {
			return nil, err
		}
	}
	switch c.encoding {
	case encodingDictionary:
		n, err := c.numbers.next()
		if err != nil || int64(n) >= int64(c.count) {
			return nil, errPage
		}
		if w := c.width(); w > 0 {
			return c.entries[int(n)*w:][:w], nil
		}
		return c.entries[c.starts[n]+4 : c.starts[n+1]], nil
	case encodingRLE:
		n, err := c.numbers.next()
		return []byte{byte(n)}, err
	case encodingDeltaInts:
		n, err := c.deltas.next()
		return binary.LittleEndian.AppendUint64(nil, uint64(n)), err
	case encodingDeltaLengths:
		n, err := c.deltas.next()
		if err != nil || n < 0 || n > int64(len(c.plain)) {
			return nil, errPage
		}
		return c.cut(int(n)), nil
	}
	return c.plainValue()
}

func (c *column) plainValue() ([]byte, error) {
	switch w := c.width(); {
	case c.physical == physicalBoolean:
		if c.bit/8 >= len(c.plain) {
			return nil, errPage
		}
		v := c.plain[c.bit/8] >> (c.bit % 8) & 1
		c.bit++
		return []byte{v}, nil
	case w > 0:
		if w > len(c.plain) {
			return nil, errPage
		}
		return c.cut(w), nil
	}
	if len(c.plain) < 4 {
		return nil, errPage
	}
	n := binary.LittleEndian.Uint32(c.plain)
	if int64(n) > int64(len(c.plain)-4) {
		return nil, errPage
	}
	c.plain = c.plain[4:]
	return c.cut(int(n)), nil
}

// cut takes octets off the page. They are not nil.
func (c *column) cut(n int) []byte {
	b := c.plain[:n:n]
	c.plain = c.plain[n:]
	return b
}

// page goes to the next page.
func (c *column) page() error {
	h, body, err := c.readPage()
	if err != nil {
		return err
	}
	switch h.kind {
	case pageDictionary:
		return c.takeDictionary(h, body)
	case pageData, pageData2:
		return c.takeValues(h, body)
	}
	return nil // such as an index
}

func (c *column) readPage() (h pageHeader, body []byte, err error) {
	if c.at >= c.end {
		return h, nil, errors.New("ends before the rows do")
	}
	for n := int64(4 << 10); ; n *= 16 {
		n = min(n, c.end-c.at, maxPageHeader)
		head := make([]byte, n)
		if _, err := c.in.ReadAt(head, c.at); err != nil {
			return h, nil, err
		}
		t := thrift{b: head}
		h = readPageHeader(&t)
		if t.err == nil {
			c.at += n - int64(len(t.b))
			break
		}
		if n == c.end-c.at || n == maxPageHeader {
			return h, nil, errPage
		}
	}
	switch {
	case h.packed < 0 || h.packed > c.end-c.at || h.values < 0 || h.levels < 0 || h.repeats < 0:
		return h, nil, errPage
	case h.packed > int64(c.unpacker.most):
		return h, nil, errPageSize
	}
	body = make([]byte, h.packed) // which the file has
	_, err = c.in.ReadAt(body, c.at)
	c.at += h.packed
	return h, body, err
}

func (c *column) takeDictionary(h pageHeader, body []byte) error {
	body, err := c.unpacker.page(c.codec, body, h.size)
	if err != nil {
		return err
	}
	c.entries, c.starts, c.count = body, nil, 0
	switch w := c.width(); {
	case c.physical == physicalBoolean:
		return errEncoding
	case w > 0:
		if h.values > int64(len(body)/w) {
			return errPage
		}
		c.count = int(h.values)
		return nil
	}
	at := uint32(0)
	for ; c.count < int(h.values); c.count++ {
		if len(body)-int(at) < 4 {
			return errPage
		}
		n := binary.LittleEndian.Uint32(body[at:])
		if int64(n) > int64(len(body)-int(at)-4) {
			return errPage
		}
		c.starts = append(c.starts, at)
		at += 4 + n
	}
	c.starts = append(c.starts, at)
	return nil
}

func (c *column) takeValues(h pageHeader, body []byte) error {
	if h.kind == pageData2 {
		if h.repeats+h.levels > int64(len(body)) {
			return errPage
		}
		c.levels = hybrid{b: body[h.repeats:][:h.levels], width: bits.Len32(c.defined())}
		c.repeats = hybrid{b: body[:h.repeats], width: 1}
		body = body[h.repeats+h.levels:]
	}
	codec := c.codec
	if h.plain {
		codec = codecNone
	}
	var err error
	if body, err = c.unpacker.page(codec, body, h.size-h.repeats-h.levels); err != nil {
		return err
	}
	if h.kind == pageData && c.around > 0 {
		c.repeats = hybrid{width: 1}
		if c.repeats.b, body, err = counted(body); err != nil {
			return err
		}
	}
	if h.kind == pageData && c.defined() > 0 {
		var levels []byte
		if levels, body, err = counted(body); err != nil {
			return err
		}
		if h.levelEncoding != encodingRLE {
			return errEncoding
		}
		c.levels = hybrid{b: levels, width: bits.Len32(c.defined())}
	}
	c.left, c.encoding, c.plain, c.bit = int(min(h.values, 1<<31)), h.encoding, body, 0
	return c.begin(body)
}

// begin makes ready for the values of a page, by its encoding.
func (c *column) begin(body []byte) (err error) {
	switch {
	case c.encoding == encodingPlain:
	case c.encoding == encodingDictionary || c.encoding == encodingPlainDictionary:
		c.encoding = encodingDictionary
		if len(body) == 0 { // every value is absent
			c.numbers = hybrid{}
			return nil
		}
		if body[0] > 32 {
			return errPage
		}
		c.numbers = hybrid{b: body[1:], width: int(body[0])}
	case c.encoding == encodingRLE && c.physical == physicalBoolean:
		if body, _, err = counted(body); err == nil {
			c.numbers = hybrid{b: body, width: 1}
		}
	case c.encoding == encodingDeltaInts && c.physical == physicalInt64:
		c.deltas, err = newDeltas(body)
	case c.encoding == encodingDeltaLengths && c.physical == physicalByteArray:
		if c.deltas, err = newDeltas(body); err != nil {
			return err
		}
		lengths := c.deltas
		for lengths.total > 0 {
			if _, err := lengths.next(); err != nil {
				return err
			}
		}
		c.plain = lengths.rest()
	default:
		return errEncoding
	}
	return err
}

// counted cuts off what stands behind its length.
func counted(b []byte) (part, rest []byte, err error) {
	if len(b) < 4 {
		return nil, nil, errPage
	}
	n := binary.LittleEndian.Uint32(b)
	if int64(n) > int64(len(b)-4) {
		return nil, nil, errPage
	}
	return b[4:][:n], b[4:][n:], nil
}
