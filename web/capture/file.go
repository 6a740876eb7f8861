package capture

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/internal/durable"
)

// Why a file is of none of the kinds that can be read.
var (
	ErrFormat = errors.New("this is neither an export (jsonl, zip, pcapng, parquet) nor a capture (pcap, pcapng)")
	// ErrStream is of a zip or a Parquet file in a pipe.
	ErrStream = errors.New("zip and Parquet are read from their end, which a pipe does not allow: " +
		"save it as a file first")
)

// Error says where a file could not be read on. What came before it has been read.
type Error struct {
	Name  string // of the file
	Line  int    // 1 for the first; 0: see Entry and Offset
	Entry string // in a zip; "": see Offset
	// bytes from the file's first, after decompression with gzip; negative: the file as a whole
	Offset int64
	Err    error
}

// Error gives one plain line.
func (e *Error) Error() string {
	switch {
	case e.Line > 0:
		return fmt.Sprintf("%s: line %d: %v", e.Name, e.Line, e.Err)
	case e.Entry != "":
		return fmt.Sprintf("%s: %s: %v", e.Name, e.Entry, e.Err)
	case e.Offset < 0:
		return fmt.Sprintf("%s: %v", e.Name, e.Err)
	}
	return fmt.Sprintf("%s: at byte %d (0x%x): %v", e.Name, e.Offset, e.Offset, e.Err)
}

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.Err }

// File is an open file of a known format.
type File struct {
	name       string
	format     Format
	compressed bool
	empty      bool
	close      func() error
	in         io.Reader // what is inside of gzip
	pipe       *os.File  // what cannot be read twice; nil: a file

	dir  fs.FS  // nil: not a directory
	only string // the one message of dir that is read; "": all

	// Zip and Parquet are read from their end.
	at   *counted
	size int64
}

// counted counts the bytes that were read.
type counted struct {
	io.ReaderAt
	n atomic.Int64
}

// ReadAt implements io.ReaderAt.
func (c *counted) ReadAt(p []byte, off int64) (int, error) {
	n, err := c.ReaderAt.ReadAt(p, off)
	c.n.Add(int64(n))
	return n, err
}

// Progress is how many bytes of the file were read, of how many; 0 of 0 where nobody knows, since
// it is a pipe. It may be called while Read runs.
func (f *File) Progress() (read, size int64) {
	if f.at == nil {
		return 0, 0
	}
	return min(f.at.n.Load(), f.size), f.size
}

// readBuffer is how much is read from a file at once, in bytes.
const readBuffer = 64 << 10

// Open opens a file, a pipe or a directory, and finds out what it is by its content, not by its name.
// The error is ErrFormat, ErrStream, or why it cannot be read.
func Open(name string) (*File, error) {
	f, err := durable.Open(name)
	if err != nil {
		return nil, err
	}
	var file *File
	info, err := f.Stat()
	switch {
	case err != nil:
	case info.IsDir():
		file = &File{name: name, dir: os.DirFS(name)}
		if file.format = formatOfDir(file.dir); file.format == 0 {
			err = ErrFormat
		}
	case hasRabtapBody(name):
		file = &File{name: name, format: rabtapDir, dir: os.DirFS(filepath.Dir(name)), only: filepath.Base(name)}
	case info.Mode().IsRegular():
		file, err = New(name, f, info.Size())
	default: // its size says nothing
		file = &File{name: name, pipe: f}
		if err = file.recognize(f); err == nil && file.format.input().fromEnd {
			err = ErrStream
		}
	}
	if err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	file.close = f.Close
	return file, nil
}

// New is Open for what is there already. Its errors do not say the name.
func New(name string, r io.ReaderAt, size int64) (*File, error) {
	f := &File{name: name, close: func() error { return nil }, at: &counted{ReaderAt: r}, size: size}
	if err := f.recognize(io.NewSectionReader(f.at, 0, size)); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *File) recognize(r io.Reader) error {
	in, head, err := peek(r)
	if unpack := decompressor(head, 128<<20); err == nil && unpack != nil {
		var unpacked io.Reader
		if unpacked, err = unpack(in); err == nil {
			in, head, err = peek(unpacked)
		}
		if f.compressed = true; formatOf(head).input().fromEnd {
			return errCompressed
		}
	}
	if err == nil && spelled.MayHaveMark(head) { // no binary format begins with a byte order mark
		in, head, err = peek(transform.NewReader(in, unicode.BOMOverride(transform.Nop)))
	}
	if err != nil {
		return err
	}
	f.in, f.format = in, formatOf(head)
	if f.empty = len(head) == 0; f.empty { // what an export of no messages is in that format
		f.format = JSONL
	}
	if f.format == 0 {
		return whyUnknown(in, head)
	}
	return nil
}

// Compressed reports whether the file is compressed as a whole.
func (f *File) Compressed() bool { return f.compressed }

// Empty reports whether the file has no content at all.
func (f *File) Empty() bool { return f.empty }

// peek looks at the first bytes of r. The end of r is no error.
func peek(r io.Reader) (in *bufio.Reader, head []byte, err error) {
	in = bufio.NewReaderSize(r, readBuffer)
	if head, err = in.Peek(peeked); err == io.EOF {
		err = nil
	}
	return in, head, err
}

// peeked is how many bytes are enough to know a format, white space before an export's first line
// included.
const peeked = 512

// Name is the name that the file was opened by.
func (f *File) Name() string { return f.name }

// Format is what the file is.
func (f *File) Format() Format { return f.format }

// Close closes the file.
func (f *File) Close() error { return f.close() }

// Config says how to read.
type Config struct {
	Archive *archive.Archive
	// BodyLimit is how many octets of a body to read; the archive may keep less. 0 or negative:
	// none.
	BodyLimit int
	// PageMemory bounds the decoded pages of a Parquet file, in bytes; see [lake.ReadOptions].
	PageMemory int64
	// Series, if set, is shared by captures that are read one after the other into the same archive.
	Series *Series
	// MustFit is for a caller that needs every message. Read ends with ErrFull as soon as one cannot stay in the archive.
	MustFit bool
	Needed
}

// Needed says how much of a file its reader has use for. The zero value needs all.
type Needed struct {
	// FirstBodies, if positive, allows a format that stores bodies apart to leave out those of all later messages.
	FirstBodies int
	// Enough, if set, is asked after each message. If it says yes, Read ends without an error. A pipe is read to its
	// end all the same, or its writer would fail.
	Enough func() bool
}

var errEnough = errors.New("enough messages were read")

// ErrFull says that a file has more messages than the archive holds. See Config.MustFit.
var ErrFull = errors.New("the messages do not fit into the memory limit")

// Series carries the TCP streams of one capture over to the next, so that a message on the seam between
// two files of a rotation is read whole.
type Series struct {
	// Continued says that the next file goes on where the one being read ends.
	Continued bool
	flows     *flows
}

// Read puts the file's messages into the archive, in the order of the file, and counts them. It is
// the archive's writer meanwhile, and may be called once. The error is that of ctx, ErrFull, or an *Error
// that says where the file could not be read on; what came before it is in the archive and counted.
func (f *File) Read(ctx context.Context, cfg Config) (Report, error) {
	if r := cfg.Archive.Redaction(); r != nil { // a body can show what a header repeats
		cfg.BodyLimit = max(cfg.BodyLimit, r.NeededOfBody())
		cfg.FirstBodies = 0
	}
	keep := retentionOf(cfg)
	s := streams{
		recorder{archive: cfg.Archive, writer: cfg.Archive.Writer()},
		keeping{bodyLimit: max(cfg.BodyLimit, 0), most: keep.keptOfStreams(), retention: keep},
	}
	if f.at == nil && f.dir == nil {
		cfg.Enough = nil
	}
	if cfg.MustFit || cfg.Enough != nil {
		var end context.CancelCauseFunc
		ctx, end = context.WithCancelCause(ctx)
		defer end(nil)
		s.stored = func() {
			switch {
			case cfg.MustFit && cfg.Archive.Snapshot().First() > 1:
				end(ErrFull)
			case cfg.Enough != nil && cfg.Enough():
				end(errEnough)
			}
		}
	}
	if f.pipe != nil {
		// What fills a pipe may never end.
		stop := context.AfterFunc(ctx, func() { _ = f.pipe.SetReadDeadline(time.Now()) })
		defer stop()
	}
	err := f.format.input().read(ctx, f, &s, cfg)
	report := s.Report
	if errors.Is(context.Cause(ctx), errEnough) {
		report.stopped = true
		return report, nil
	}
	if errors.Is(context.Cause(ctx), ErrFull) || (cfg.MustFit && errors.Is(err, errBodyMemory)) {
		return report, ErrFull
	}
	if ctx.Err() != nil && errors.Is(err, os.ErrDeadlineExceeded) {
		return report, ctx.Err()
	}
	if e, ok := errors.AsType[*Error](err); ok {
		e.Name = f.name
	}
	return report, err
}
