package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// indexFile is the index of one or more consecutive segment files. It is derived from them, so it is never
// synced, and one that is damaged is built again.
//
// It has a header, a block for each section, a directory and a trailer. A section's block has that section of
// every segment with the length before it, so that one read answers for all of them. The directory has:
//
//	query.IndexVersion, the variant with its length
//	number of segments; each: number of its first message, checksum of its file's own index
//	each section: name with its length, block
type indexFile struct {
	name      string
	size      int64
	directory trailer
	variant   string // the settings that it was built with
	segments  []indexed
	broken    bool // guarded by History.mu
}

// indexed identifies a segment file.
type indexed struct {
	first uint64
	sum   uint32
}

const indexSuffix = ".idx"

func isIndexName(name string) bool {
	first, _, ok := strings.Cut(name, "-")
	_, numbered := parseSealedName(first + sealedSuffix)
	return ok && numbered && strings.HasSuffix(name, indexSuffix)
}

var (
	errIndexDamaged = errors.New("it is damaged")
	errIndexVersion = errors.New("it is of another version")
)

// indexWriter makes an index file in memory.
type indexWriter struct {
	file      indexFile
	blocks    sealedWriter
	directory []byte
}

func (s *History) newIndexWriter(variant string, segments []indexed) *indexWriter {
	first := segments[0].first
	w := &indexWriter{
		file:   indexFile{name: fmt.Sprintf("%020d-%d%s", first, len(segments), indexSuffix), variant: variant, segments: segments},
		blocks: sealedWriter{seed: s.seedOf(first), codec: s.codec, buf: header{first: first, key: s.key}.encode()},
	}
	d := appendOctets(binary.AppendUvarint(nil, query.IndexVersion), []byte(variant))
	d = binary.AppendUvarint(d, uint64(len(segments)))
	for _, g := range segments {
		d = binary.AppendUvarint(binary.AppendUvarint(d, g.first), uint64(g.sum))
	}
	w.directory = d
	return w
}

func appendOctets(dst, b []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

// add takes a section of each segment; nil for one that lacks it.
func (w *indexWriter) add(name string, each ...[]byte) {
	var raw []byte
	for _, data := range each {
		raw = appendOctets(raw, data)
	}
	one := w.blocks.block(raw)
	w.directory = one.append(appendOctets(w.directory, []byte(name)))
}

func (w *indexWriter) finish() (*indexFile, []byte) {
	at, seed := int64(len(w.blocks.buf)), w.blocks.seed
	content := appendTrailer(append(w.blocks.buf, w.directory...), seed, at, w.directory)
	f := w.file // a copy, which does not keep the buffer alive
	f.size, f.directory = int64(len(content)), trailer{at, int64(len(w.directory)), checksum(seed, w.directory)}
	return &f, content
}

// indexReader is an open index file.
type indexReader struct {
	sealedReader
	variant  string
	segments []indexed
	sections reader
}

// openIndex reads the directory. If x does not know where that is, it is told.
func (s *History) openIndex(x *indexFile) (_ *indexReader, err error) {
	f, err := s.disk.view(x.name)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = f.Close()
		}
	}()
	first, _ := parseSealedName(x.name[:20] + sealedSuffix)
	r := &indexReader{sealedReader: sealedReader{f: f, seed: s.seedOf(first), codec: s.codec}}
	if x.size == 0 {
		end, ok := make([]byte, trailerBytes), false
		if x.size, err = f.Size(); err == nil && x.size > trailerBytes && readFull(f, end, x.size-trailerBytes) == nil {
			x.directory, ok = parseTrailer(end, r.seed)
		}
		if !ok || x.directory.at+x.directory.bytes > x.size {
			return nil, errIndexDamaged
		}
	}
	d := reader{b: make([]byte, x.directory.bytes), at: headerBytes}
	if readFull(f, d.b, x.directory.at) != nil || checksum(r.seed, d.b) != x.directory.sum {
		return nil, errIndexDamaged
	}
	if d.uint() != query.IndexVersion {
		return nil, errIndexVersion
	}
	r.variant = string(d.octets())
	for range d.count() {
		r.segments = append(r.segments, indexed{d.uint(), uint32(d.uint())}) // #nosec G115 -- written from one
	}
	r.sections = d
	return r, nil
}

// each calls visit with every section until it returns false.
func (r *indexReader) each(visit func(name []byte, at block) bool) {
	for d := r.sections; len(d.b) > 0 && visit(d.octets(), d.block()); {
	}
}

// read returns a section of each segment, empty for one that lacks it.
func (r *indexReader) read(at block) ([][]byte, error) {
	raw, err := r.block(make([]byte, 0, at.raw), at)
	each, d := make([][]byte, len(r.segments)), reader{b: raw}
	for i := range each {
		each[i] = d.octets()
	}
	return each, err
}
