package journal

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	jsonv2 "github.com/go-json-experiment/json"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/internal/durable"
	"github.com/headerglass/headerglass/web/sources"
)

// The files of an action. While it is planned they are in a hidden directory, which is renamed to the
// action's id once the originals are synced. From then on OriginalsFile never changes.
const (
	RecordFile    = "action.json"
	OriginalsFile = "originals.jsonl" // a JSON Lines export
	StatesFile    = "states.log"      // lines of "N STATE", only appended to
	stagingPrefix = ".plan-"
	locksDir      = ".locks" // apart from the actions, because Windows cannot rename a directory with open files
)

// Original is where a message is in OriginalsFile.
type Original struct {
	N            int // its line, from 1
	Print        Fingerprint
	offset, size int64
	written      written
}

// Entry is the directory of one action, locked against other processes.
type Entry struct {
	Journal
	path   string
	unlock func()
	staged bool

	originals durable.File
	writer    *bufio.Writer // of originals, while staged
	last      Original
	buf       []byte
	ahead     readAhead
	log       durable.File // nil until a state is logged
}

// ID is the name of the action.
func (e *Entry) ID() string { return strings.TrimPrefix(filepath.Base(e.path), stagingPrefix) }

func (e *Entry) openOriginals() (err error) {
	if e.originals, err = e.disk.OpenFile(filepath.Join(e.path, OriginalsFile), os.O_RDONLY); err != nil {
		return fmt.Errorf("read the journal: %w", err)
	}
	return nil
}

// Close unlocks the entry, and removes it if it is only a plan.
func (e *Entry) Close() {
	for _, f := range []durable.File{e.originals, e.log} {
		if f != nil {
			_ = f.Close()
		}
	}
	if e.staged {
		_ = e.disk.RemoveAll(e.path)
	}
	e.unlock()
	if e.staged {
		_ = e.disk.RemoveAll(e.lockFile(e.ID()))
	}
}

// Discard is Close for an entry that has turned out to record nothing.
func (e *Entry) Discard() {
	e.staged = true
	e.Close()
}

// AddOriginal appends a message to a staged entry, and sets its position in o.
func (e *Entry) AddOriginal(m archive.Message, target string, o *Original) error {
	member := typedjson.AppendMember
	appendBase64 := func(dst, b []byte) []byte { return append(base64.StdEncoding.AppendEncode(append(dst, '"'), b), '"') }
	b := hex.AppendEncode(append(e.buf[:0], `{"fingerprint":"`...), o.Print[:])
	b = strconv.AppendUint(append(b, `","seq":`...), m.Seq(), 10)
	if target != "" {
		b = typedjson.AppendOctets(member(b, "target"), []byte(target))
	}
	b = typedjson.AppendTime(member(b, "received"), m.Received())
	b = strconv.AppendBool(member(b, "redelivered"), m.Redelivered())
	b = typedjson.AppendOctets(member(b, "exchange"), m.Exchange())
	b = typedjson.AppendOctets(member(b, "routing_key"), m.RoutingKey())
	b = appendBase64(member(b, "content_header_base64"), m.Header().Payload())
	e.buf = append(appendBase64(member(b, "body_base64"), m.Body()), "}\n"...)
	o.N = e.last.N + 1
	o.offset = e.last.offset + e.last.size
	o.size = int64(len(e.buf))
	o.written = writtenLine(e.buf, m)
	e.last = *o
	_, err := e.writer.Write(e.buf)
	return journalError(err)
}

// Flush lets ReadOriginal read a staged entry.
func (e *Entry) Flush() error { return journalError(e.writer.Flush()) }

// ReadOriginal returns a message under the number that it had in its queue. It checks the fingerprint, so
// that a damaged journal publishes nothing.
func (e *Entry) ReadOriginal(o *Original, into *sources.Batch) (m archive.Message, err error) {
	var line struct {
		typedjson.Message
		Seq uint64 `json:"seq"`
	}
	e.buf = slices.Grow(e.buf[:0], int(o.size))[:o.size]
	if _, err = e.originals.ReadAt(e.buf, o.offset); err == nil {
		err = jsonv2.Unmarshal(e.buf, &line) // it scans the line only once
	}
	if err == nil {
		m, err = into.Put(line.Delivery(), line.Received, line.Body, nil)
	}
	if err == nil && FingerprintOf(m) != o.Print {
		err = errors.New("its fingerprint differs")
	}
	if err != nil {
		return m, e.damaged(o, err)
	}
	return m.As(line.Seq, m.Origin()), nil
}

func (e *Entry) damaged(o *Original, cause error) error {
	return fmt.Errorf("line %d of %s is damaged: %w", o.N, filepath.Join(e.path, OriginalsFile), cause)
}

// TargetOf returns the queue which a message was to go to. Older journals have none.
func (e *Entry) TargetOf(o *Original) string {
	var line struct{ Target typedjson.Octets }
	text := make([]byte, o.size)
	if _, err := e.originals.ReadAt(text, o.offset); err == nil {
		_ = json.Unmarshal(text, &line) // damage leaves it unknown
	}
	return string(line.Target)
}

// EachOriginal reads only the fingerprint, with which each line begins.
func (e *Entry) EachOriginal(do func(Original) error) error {
	const from, to = len(`{"fingerprint":"`), len(`{"fingerprint":"`) + 2*len(Fingerprint{})
	in := bufio.NewReaderSize(io.NewSectionReader(e.originals, 0, 1<<62), 256<<10)
	for o := (Original{N: 1}); ; o.N, o.offset = o.N+1, o.offset+o.size {
		line, err := in.ReadSlice('\n')
		if len(line) == 0 && errors.Is(err, io.EOF) {
			return nil
		}
		valid := len(line) >= to && o.Print.UnmarshalText(line[from:to]) == nil
		for o.size = int64(len(line)); errors.Is(err, bufio.ErrBufferFull); o.size += int64(len(line)) {
			line, err = in.ReadSlice('\n')
		}
		if err != nil || !valid {
			return fmt.Errorf("line %d of %s is damaged", o.N, filepath.Join(e.path, OriginalsFile))
		}
		if err := do(o); err != nil {
			return err
		}
	}
}

// Begin makes a plan an action: it returns when the originals and the record are on disk.
func (e *Entry) Begin(record any) error {
	err := cmp.Or(e.writer.Flush(), e.originals.Sync(), e.originals.Close(), durable.WriteFile(e.disk, filepath.Join(e.path, StatesFile), nil))
	e.originals = nil
	if err != nil {
		return journalError(err)
	}
	if err := e.Save(record); err != nil {
		return err
	}
	final := filepath.Join(e.dir, e.ID())
	if err := e.disk.Rename(e.path, final); err != nil {
		return journalError(err)
	}
	e.path, e.staged = final, false
	return cmp.Or(journalError(e.disk.SyncDir(e.dir)), e.openOriginals())
}

// Save replaces the record.
func (e *Entry) Save(record any) error {
	text, err := json.MarshalIndent(record, "", "  ")
	if err == nil {
		err = durable.Replace(e.disk, filepath.Join(e.path, RecordFile), append(text, '\n'))
	}
	return journalError(err)
}
