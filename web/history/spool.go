package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// A spool is the disk store of release e44430a: one bbolt file. The bucket "meta" has the format
// number and the key for fingerprints. The bucket "messages" has records under consecutive
// big-endian numbers. A record is laid out like a [Record], but with the spans after the body.
const (
	spoolFile   = "messages.bolt"
	spoolFormat = 1

	spoolMeta     = "meta"
	spoolMessages = "messages"
)

// spool is a spool that is open for reading.
type spool struct {
	path string
	db   *bbolt.DB
	key  [keyBytes]byte
	last uint64 // number of the newest message; 0: there is none
	size int64
}

func isSpool(path string) bool {
	info, err := os.Stat(path) // #nosec G703 -- the user names it
	return err == nil && info.Mode().IsRegular() && info.Size() > 0 && filepath.Base(path) == spoolFile
}

// openSpool opens a spool without changing it.
func openSpool(path string) (*spool, error) {
	p := &spool{path: path}
	err := p.guarded(func() (err error) {
		if p.db, err = bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second}); err != nil {
			return err
		}
		return p.db.View(p.readMeta)
	})
	if err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

func (p *spool) readMeta(tx *bbolt.Tx) error {
	meta, messages := tx.Bucket([]byte(spoolMeta)), tx.Bucket([]byte(spoolMessages))
	if meta == nil {
		return errors.New("it is not a valid spool")
	}
	format, _ := strconv.Atoi(string(meta.Get([]byte("format"))))
	if format > spoolFormat {
		return newerError{spoolFile, uint64(format)}
	} else if format < 1 || messages == nil {
		return errors.New("it is not a valid spool")
	}
	copy(p.key[:], meta.Get([]byte("fingerprint key")))
	if k, _ := messages.Cursor().Last(); k != nil {
		p.last = binary.BigEndian.Uint64(k)
	}
	p.size = tx.Size()
	return nil
}

func (p *spool) close() {
	if p.db != nil {
		_ = p.db.Close() // nothing was written
	}
}

// guarded calls read and names the spool in its error. bbolt has no checksums for data: on a
// damaged or truncated file it panics, or faults in its memory map.
func (p *spool) guarded(read func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the file is damaged: %v", v)
		}
		if errors.Is(err, berrors.ErrTimeout) {
			err = fmt.Errorf("it %w: stop the older release first", errInUse)
		}
		if err != nil {
			err = fmt.Errorf("read spool %s: %w", p.path, err)
		}
	}()
	return read()
}

// each passes the records from a number on to visit, until that returns false. A record is valid
// only during the call.
func (p *spool) each(from uint64, visit func(number uint64, record []byte) bool) error {
	return p.guarded(func() error {
		return p.db.View(func(tx *bbolt.Tx) error {
			c := tx.Bucket([]byte(spoolMessages)).Cursor()
			for k, v := c.Seek(binary.BigEndian.AppendUint64(nil, from)); k != nil; k, v = c.Next() {
				number := binary.BigEndian.Uint64(k)
				if number < from {
					return fmt.Errorf("the file is damaged: message %d is out of order", number)
				}
				from = number + 1
				if !visit(number, v) {
					break
				}
			}
			return nil
		})
	})
}

// splitSpooled returns the parts of a spool's record, or a nil head if its lengths do not fit.
func splitSpooled(record []byte) (h head, body []byte) {
	if !head(record).sound(uint64(len(record))) {
		return nil, nil
	}
	h = record
	bodyAt, spansAt := h.headerAt()+len(h.header()), len(h)-int(h.uint32(atRemoved))*spanBytes
	return slices.Concat(h[:bodyAt], h[spansAt:]), record[bodyAt:spansAt]
}

// recordOf returns a sealed record of a spooled message, redacted by what the spool had removed and
// by redactor.
func (s *History) recordOf(h head, body []byte, redactor *archive.Redactor, print uint64) *Record {
	d := h.delivery()
	d.BodySize = uint64(len(body))
	r := s.NewRecord(&d, h.received())
	r.Write(body)
	all := slices.Concat(h.removed(), r.redact(redactor))
	slices.SortFunc(all, func(a, b archive.Span) int { return a.From - b.From })
	var merged []archive.Span
	for _, span := range all {
		switch n := len(merged); {
		case span.From < 0 || span.From >= span.To || span.To > len(d.Header):
		case n > 0 && span.From < merged[n-1].To:
			merged[n-1].To = max(merged[n-1].To, span.To)
		default:
			merged = append(merged, span)
		}
	}
	r.seal(merged, print)
	return r
}
