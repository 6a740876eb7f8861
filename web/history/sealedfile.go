package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// sealedFile is a file that does not change any more: a segment of an archive.
type sealedFile struct {
	name           string
	first          uint64 // number of its first message
	messages       uint64
	oldest, newest int64 // bounds of the times received, Unix nanoseconds
	size           int64
	// index is where the index is that was found sound, indexBytes how long it is, sum its
	// checksum.
	index, indexBytes int64
	sum               uint32
	columns           block // where the list of its columns is
	keys              block // where the list of the keys of several files is; empty: it has none
	// missing says that somebody else has deleted it; guarded by History.mu.
	missing bool
	// words is its index file, or nil, and place where it is in that. unreadable says that it has lost messages,
	// and gets no index. These too are guarded by History.mu.
	words      *indexFile
	place      int
	unreadable bool
	// record is what the index says, until the archive has it.
	record *archive.SegmentRecord
}

// last is the number of the last message.
func (f *sealedFile) last() uint64 { return f.first + f.messages - 1 }

const (
	sealedSuffix = ".seg"

	// blockBytes is about how much of the records is compressed together. To read one message, one
	// block would do; less would be compressed worse.
	blockBytes = 256 << 10
	// bodyBlock likewise of a body that is larger than an archive keeps.
	bodyBlock = 1 << 20

	trailerBytes = 32
)

func sealedMagic() []byte { return []byte("hgsealed") }

func sealedName(first uint64) string { return fmt.Sprintf("%020d%s", first, sealedSuffix) }

func parseSealedName(name string) (first uint64, ok bool) {
	digits, ok := strings.CutSuffix(name, sealedSuffix)
	if !ok || len(digits) != 20 {
		return 0, false
	}
	first, err := strconv.ParseUint(digits, 10, 64)
	return first, err == nil && first > 0
}

// block is a run of octets that is compressed and has a checksum of its own.
type block struct {
	at       int64 // in the file
	messages int   // whose records are in it; of other blocks 0
	raw      int64 // octets when it is not compressed
	bytes    int64
	sum      uint32
}

// sealedBody is a body of which the records have a part only.
type sealedBody struct {
	message int   // index in the segment
	from    int64 // octets of it that the records have
	blocks  []block
}

// index says what is in a sealed file.
type index struct {
	before  uint64                // the last number that was sealed before; 0: none
	record  archive.SegmentRecord // without the octets
	records []block
	slots   block
	prints  block
	bodies  []sealedBody
	columns block // the list of columns, see sealedColumn
	keys    block // the list of keys, see writeKeys
}

// append writes the index, in variable-length numbers:
//
//	last number sealed before, first number, messages, oldest, newest, damaged messages
//	number of shapes; each: number, messages, length of key, key
//	number of seconds; each: seconds since the one before, messages
//	number of blocks of records; each: messages, octets before, octets, checksum
//	slots and prints: the same without messages
//	number of bodies; each: index of the message, octets among the records, number of blocks; each:
//	as above
//	where the list of columns is; the list: as slots
//	where the list of keys is; the list: as slots
func (x *index) append(b []byte) []byte {
	put := func(n uint64) { b = binary.AppendUvarint(b, n) }
	blocks := func(list ...block) {
		for _, one := range list {
			b = one.append(b)
		}
	}
	r := &x.record
	put(x.before)
	put(r.First)
	put(uint64(r.Messages))
	b = binary.AppendVarint(b, r.Oldest)
	b = binary.AppendVarint(b, r.Newest)
	put(uint64(r.Damaged))
	put(uint64(len(r.Shapes)))
	for _, sh := range r.Shapes {
		put(uint64(sh.ID))
		put(uint64(sh.N))
		put(uint64(len(sh.Key)))
		b = append(b, sh.Key...)
	}
	put(uint64(len(r.Arrivals)))
	before := int64(0)
	for _, of := range r.Arrivals {
		b = binary.AppendVarint(b, of.Second-before)
		put(uint64(of.N))
		before = of.Second
	}
	put(uint64(len(x.records)))
	for _, one := range x.records {
		put(uint64(one.messages))
		blocks(one)
	}
	blocks(x.slots, x.prints)
	put(uint64(len(x.bodies)))
	for _, body := range x.bodies {
		put(uint64(body.message))
		put(uint64(body.from))
		put(uint64(len(body.blocks)))
		blocks(body.blocks...)
	}
	put(uint64(x.columns.at))
	blocks(x.columns)
	put(uint64(x.keys.at))
	blocks(x.keys)
	return b
}

// append writes where a block is: behind the one before.
func (b *block) append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(b.raw))
	dst = binary.AppendUvarint(dst, uint64(b.bytes))
	return binary.AppendUvarint(dst, uint64(b.sum))
}

// reader reads what append writes; after what does not fit it reads zeros.
type reader struct {
	b   []byte
	bad bool
	at  int64 // where the next block begins in the file
}

func (r *reader) block() (one block) {
	one.at = r.at
	raw, bytes := r.uint(), r.uint()
	r.bad = r.bad || raw > maxRaw || bytes > maxRaw
	if !r.bad {
		one.raw, one.bytes = int64(raw), int64(bytes)
	}
	one.sum = uint32(r.uint())
	r.at += one.bytes
	return one
}

func (r *reader) uint() uint64 {
	n, size := binary.Uvarint(r.b)
	if size <= 0 {
		r.b, r.bad = nil, true
		return 0
	}
	r.b = r.b[size:]
	return n
}

func (r *reader) int() int64 {
	n, size := binary.Varint(r.b)
	if size <= 0 {
		r.b, r.bad = nil, true
		return 0
	}
	r.b = r.b[size:]
	return n
}

// count is a number of things that take an octet each at least.
func (r *reader) count() int {
	n := r.uint()
	if n > uint64(len(r.b)) {
		r.b, r.bad = nil, true
		return 0
	}
	return int(n)
}

func (r *reader) octets() []byte {
	n := r.count()
	b := r.b[:n]
	r.b = r.b[n:]
	return b
}

// parseIndex reads an index. ok is false where it is none.
func parseIndex(b []byte) (x index, ok bool) {
	r := reader{b: b, at: headerBytes}
	s := &x.record
	x.before = r.uint()
	s.First = r.uint()
	messages := r.uint()
	r.bad = r.bad || messages > maxMessages
	s.Messages = int(min(messages, maxMessages))
	s.Oldest, s.Newest = r.int(), r.int()
	s.Damaged = int(min(r.uint(), maxMessages))
	for range r.count() {
		sh := archive.ShapeRecord{}
		sh.ID, sh.N, sh.Key = uint16(r.uint()), uint32(r.uint()), string(r.octets())
		s.Shapes = append(s.Shapes, sh)
	}
	second := int64(0)
	for range r.count() {
		second += r.int()
		n := uint32(r.uint())
		s.Arrivals = append(s.Arrivals, archive.Arrivals{Second: second, N: n})
	}
	in := 0
	for range r.count() {
		n := int(min(r.uint(), maxMessages))
		one := r.block()
		one.messages = n
		in += n
		x.records = append(x.records, one)
	}
	x.slots, x.prints = r.block(), r.block()
	for range r.count() {
		body := sealedBody{message: int(min(r.uint(), maxMessages))}
		body.from = int64(min(r.uint(), maxRaw))
		for range r.count() {
			body.blocks = append(body.blocks, r.block())
		}
		x.bodies = append(x.bodies, body)
	}
	if len(r.b) > 0 { // files of before have no columns
		r.at = int64(min(r.uint(), 1<<62))
		x.columns = r.block()
	}
	if len(r.b) > 0 { // nor keys
		r.at = int64(min(r.uint(), 1<<62))
		x.keys = r.block()
	}
	return x, !r.bad && len(r.b) == 0 && s.First > 0 && s.Messages > 0 && in == s.Messages
}

const (
	maxMessages = 1 << 26 // in a segment: of 32 octets each they take 2 GiB
	maxRaw      = 1 << 31 // octets of a block: one message is one block at least
)

// A trailer says where an index is. It ends a sealed file, and stands before the second copy of the
// index, which is the last:
//
//	"hgsealed", where the index begins uint64, its length uint64, checksum of the index uint32,
//	checksum of the trailer uint32
func appendTrailer(b []byte, seed uint32, at int64, idx []byte) []byte {
	start := len(b)
	b = append(b, sealedMagic()...)
	b = binary.LittleEndian.AppendUint64(b, uint64(at))
	b = binary.LittleEndian.AppendUint64(b, uint64(len(idx)))
	b = binary.LittleEndian.AppendUint32(b, checksum(seed, idx))
	return binary.LittleEndian.AppendUint32(b, checksum(seed, b[start:]))
}

type trailer struct {
	at, bytes int64
	sum       uint32
}

func parseTrailer(b []byte, seed uint32) (t trailer, ok bool) {
	if len(b) < trailerBytes || string(b[:8]) != string(sealedMagic()) ||
		binary.LittleEndian.Uint32(b[28:]) != checksum(seed, b[:28]) {
		return t, false
	}
	t.at, t.bytes = int64(binary.LittleEndian.Uint64(b[8:])), int64(binary.LittleEndian.Uint64(b[16:]))
	t.sum = binary.LittleEndian.Uint32(b[24:])
	return t, t.at >= headerBytes && t.bytes > 0 && t.bytes <= maxIndex
}

const maxIndex = 64 << 20

var errNoIndex = errors.New("its index cannot be read")

// readIndex reads the index of a sealed file: the one that the last trailer names, or else its
// other copy. whole is false where something was damaged.
func readIndex(f file, size int64, seed uint32) (x index, t trailer, whole bool, err error) {
	b := make([]byte, trailerBytes)
	if size >= headerBytes+2*trailerBytes {
		if err := readFull(f, b, size-trailerBytes); err != nil {
			return x, t, false, err
		}
		if t, ok := parseTrailer(b, seed); ok {
			if x, ok := indexAt(f, size, seed, t); ok {
				return x, t, true, nil
			}
		}
	}
	w := newWindow(f, size)
	for at := size - trailerBytes - 1; at >= headerBytes && at >= size-maxIndex; at-- {
		// Backwards, a window at a time.
		if from := max(at-windowBytes/2, 0); at < w.at || len(w.buf) == 0 {
			w.from(from, windowBytes)
		}
		p := w.from(at, trailerBytes)
		if len(p) < trailerBytes || p[0] != 'h' {
			continue
		}
		t, ok := parseTrailer(p, seed)
		if !ok {
			continue
		}
		if x, ok := indexAt(f, size, seed, t); ok {
			return x, t, false, nil
		}
	}
	if w.err != nil {
		return x, t, false, w.err
	}
	return x, t, false, errNoIndex
}

func indexAt(f file, size int64, seed uint32, t trailer) (x index, ok bool) {
	if t.at+t.bytes > size {
		return x, false
	}
	b := make([]byte, t.bytes)
	if readFull(f, b, t.at) != nil || checksum(seed, b) != t.sum {
		return x, false
	}
	return parseIndex(b)
}

func readFull(f io.ReaderAt, b []byte, at int64) error {
	n, err := f.ReadAt(b, at)
	if n == len(b) {
		return nil
	}
	if err == nil || errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// codec compresses and decompresses. It is safe for concurrent use.
type codec struct {
	enc *zstd.Encoder
	dec *zstd.Decoder
}

// newCodec returns a codec. Its options cannot be wrong.
func newCodec() codec {
	enc, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false),
		zstd.WithEncoderConcurrency(2), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(blockBytes))
	dec, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(max(runtime.GOMAXPROCS(0), 2)), zstd.WithDecoderMaxMemory(maxRaw))
	return codec{enc, dec}
}
