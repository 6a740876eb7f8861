package action

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/internal/durable"
	"github.com/headerglass/headerglass/web/sources"
)

// The files of an action. While it is planned they are in a hidden directory, which is renamed to the
// action's id once the originals are synced. From then on originalsFile never changes.
const (
	recordFile    = "action.json"
	originalsFile = "originals.jsonl" // a JSON Lines export
	statesFile    = "states.log"      // lines of "N STATE", only appended to
	stagingPrefix = ".plan-"
	locksDir      = ".locks" // apart from the actions, because Windows cannot rename a directory with open files
)

// original is where a message is in originalsFile.
type original struct {
	N            int // its line, from 1
	Print        fingerprint
	offset, size int64
}

// entry is the directory of one action, locked against other processes.
type entry struct {
	journal
	path   string
	unlock func()
	staged bool

	originals durable.File
	writer    *bufio.Writer // of originals, while staged
	last      original
	buf       []byte
	log       durable.File // nil until a state is logged
}

func (e *entry) id() string { return strings.TrimPrefix(filepath.Base(e.path), stagingPrefix) }

func (e *entry) openOriginals() (err error) {
	if e.originals, err = e.disk.OpenFile(filepath.Join(e.path, originalsFile), os.O_RDONLY); err != nil {
		return fmt.Errorf("read the journal: %w", err)
	}
	return nil
}

// close unlocks the entry, and removes it if it is only a plan.
func (e *entry) close() {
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
		_ = e.disk.RemoveAll(e.lockFile(e.id()))
	}
}

func (e *entry) addOriginal(m archive.Message, target string, o *original) error {
	member := typedjson.AppendMember
	appendBase64 := func(dst, b []byte) []byte { return append(base64.StdEncoding.AppendEncode(append(dst, '"'), b), '"') }
	b := fmt.Appendf(e.buf[:0], `{"fingerprint":"%x","seq":%d`, o.Print[:], m.Seq())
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
	e.last = *o
	_, err := e.writer.Write(e.buf)
	return journalError(err)
}

// readOriginal returns a message under the number that it had in its queue. It checks the fingerprint, so
// that a damaged journal publishes nothing.
func (e *entry) readOriginal(o *original, into *sources.Batch) (m archive.Message, err error) {
	var line struct {
		typedjson.Message
		Seq uint64 `json:"seq"`
	}
	e.buf = slices.Grow(e.buf[:0], int(o.size))[:o.size]
	if _, err = e.originals.ReadAt(e.buf, o.offset); err == nil {
		err = json.Unmarshal(e.buf, &line)
	}
	if err == nil {
		m, err = into.Put(line.Delivery(), line.Received, line.Body, nil)
	}
	if err == nil && fingerprintOf(m) != o.Print {
		err = errors.New("its fingerprint differs")
	}
	if err != nil {
		return m, fmt.Errorf("line %d of %s is damaged: %w", o.N, filepath.Join(e.path, originalsFile), err)
	}
	return m.As(line.Seq, m.Origin()), nil
}

// targetOf returns the member that names the queue which a message was to go to. Older journals have none.
func (e *entry) targetOf(o *original) string {
	var line struct{ Target json.RawMessage }
	text := make([]byte, o.size)
	if _, err := e.originals.ReadAt(text, o.offset); err == nil {
		_ = json.Unmarshal(text, &line) // damage leaves it unknown
	}
	return string(line.Target)
}

// eachOriginal reads only the fingerprint, with which each line begins.
func (e *entry) eachOriginal(do func(original) error) error {
	const from, to = len(`{"fingerprint":"`), len(`{"fingerprint":"`) + 2*len(fingerprint{})
	in := bufio.NewReaderSize(io.NewSectionReader(e.originals, 0, 1<<62), 256<<10)
	for o := (original{N: 1}); ; o.N, o.offset = o.N+1, o.offset+o.size {
		line, err := in.ReadSlice('\n')
		if len(line) == 0 && errors.Is(err, io.EOF) {
			return nil
		}
		valid := len(line) >= to && o.Print.UnmarshalText(line[from:to]) == nil
		for o.size = int64(len(line)); errors.Is(err, bufio.ErrBufferFull); o.size += int64(len(line)) {
			line, err = in.ReadSlice('\n')
		}
		if err != nil || !valid {
			return fmt.Errorf("line %d of %s is damaged", o.N, filepath.Join(e.path, originalsFile))
		}
		if err := do(o); err != nil {
			return err
		}
	}
}

// begin makes a plan an action: it returns when the originals and the record are on disk.
func (e *entry) begin(r *Record) error {
	r.ID, r.Started = e.id(), time.Now()
	err := cmp.Or(e.writer.Flush(), e.originals.Sync(), e.originals.Close(), durable.WriteFile(e.disk, filepath.Join(e.path, statesFile), nil))
	e.originals = nil
	if err != nil {
		return journalError(err)
	}
	if err := e.save(r); err != nil {
		return err
	}
	final := filepath.Join(e.dir, r.ID)
	if err := e.disk.Rename(e.path, final); err != nil {
		return journalError(err)
	}
	e.path, e.staged = final, false
	return cmp.Or(journalError(e.disk.SyncDir(e.dir)), e.openOriginals())
}

func (e *entry) save(r *Record) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err == nil {
		err = durable.Replace(e.disk, filepath.Join(e.path, recordFile), append(text, '\n'))
	}
	return journalError(err)
}
