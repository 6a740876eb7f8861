package action

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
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

// state is something that has happened to a message of an action.
type state string

const (
	twin        state = "twin"         // the queue had an identical message
	done        state = "done"         // confirmed by its target, or about to be deleted
	doneEarlier state = "done-earlier" // done by an action that this one continues
	failed      state = "failed"
	unconfirmed state = "unconfirmed"
	restored    state = "restored"
)

type stateSet []state

func (s stateSet) has(one state) bool { return slices.Contains(s, one) }

// original is where a message is in originalsFile.
type original struct {
	N            int // its line, from 1
	Print        fingerprint
	offset, size int64
}

// entry is the directory of one action, locked against other processes.
type entry struct {
	dir    string
	lock   *flock.Flock
	staged bool

	originals *os.File
	writer    *bufio.Writer // of originals, while staged
	last      original
	buf       []byte
	log       *os.File
}

func journalError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the journal cannot be written, so nothing further is acted on: %w", err)
}

var errInUse = errors.New("is in use by another process")

func lockEntry(journal, name string) (*flock.Flock, error) {
	if err := os.MkdirAll(filepath.Join(journal, locksDir), 0o700); err != nil {
		return nil, journalError(err)
	}
	lock := flock.New(filepath.Join(journal, locksDir, name), flock.SetPermissions(0o600))
	locked, err := lock.TryLock()
	if err == nil && !locked {
		return nil, fmt.Errorf("action %s %w", name, errInUse)
	}
	return lock, journalError(err)
}

// stage creates the directory of a plan, and removes those that killed processes have left.
func stage(journal string) (*entry, error) {
	left, _ := filepath.Glob(filepath.Join(journal, stagingPrefix+"*"))
	for _, dir := range left {
		if lock, err := lockEntry(journal, strings.TrimPrefix(filepath.Base(dir), stagingPrefix)); err == nil {
			(&entry{dir: dir, lock: lock, staged: true}).close()
		}
	}
	id := time.Now().UTC().Format("20060102-150405-") + strings.ToLower(rand.Text()[:4])
	lock, err := lockEntry(journal, id)
	if err != nil {
		return nil, err
	}
	e := &entry{dir: filepath.Join(journal, stagingPrefix+id), lock: lock, staged: true}
	if err = os.Mkdir(e.dir, 0o700); err == nil {
		e.originals, err = os.OpenFile(filepath.Join(e.dir, originalsFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	}
	if err != nil {
		e.close()
		return nil, journalError(err)
	}
	e.writer = bufio.NewWriterSize(e.originals, 256<<10)
	return e, nil
}

func openEntry(journal, id string) (*entry, error) {
	lock, err := lockEntry(journal, id)
	if err != nil {
		return nil, err
	}
	e := &entry{dir: filepath.Join(journal, id), lock: lock}
	if err := e.openFiles(); err != nil {
		e.close()
		return nil, err
	}
	return e, nil
}

func (e *entry) openFiles() (err error) {
	if e.originals, err = os.Open(filepath.Join(e.dir, originalsFile)); err != nil {
		return fmt.Errorf("read the journal: %w", err)
	}
	if e.log, err = os.OpenFile(filepath.Join(e.dir, statesFile), os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
		_, err = e.log.WriteString("\n") // it ends a line that a crash has torn
	}
	return journalError(err)
}

// close unlocks the entry, and removes it if it is only a plan.
func (e *entry) close() {
	_, _ = e.originals.Close(), e.log.Close()
	if e.staged {
		_ = os.RemoveAll(e.dir)
		_ = os.Remove(e.lock.Path())
	}
	_ = e.lock.Close()
}

func (e *entry) addOriginal(m archive.Message, o *original) error {
	member := typedjson.AppendMember
	appendBase64 := func(dst, b []byte) []byte { return append(base64.StdEncoding.AppendEncode(append(dst, '"'), b), '"') }
	b := fmt.Appendf(e.buf[:0], `{"fingerprint":"%x","seq":%d`, o.Print[:], m.Seq())
	b = typedjson.AppendTime(member(b, "received"), m.Received())
	b = strconv.AppendBool(member(b, "redelivered"), m.Redelivered())
	b = typedjson.AppendOctets(member(b, "exchange"), m.Exchange())
	b = typedjson.AppendOctets(member(b, "routing_key"), m.RoutingKey())
	b = appendBase64(member(b, "content_header_base64"), m.Header().Payload())
	e.buf = append(appendBase64(member(b, "body_base64"), m.Body()), "}\n"...)
	o.N, o.offset, o.size = e.last.N+1, e.last.offset+e.last.size, int64(len(e.buf))
	e.last = *o
	_, err := e.writer.Write(e.buf)
	return journalError(err)
}

// readOriginal returns a message under the number that it had in its queue. It checks the fingerprint, so
// that a damaged journal publishes nothing.
func (e *entry) readOriginal(o *original, into *inbox) (m archive.Message, err error) {
	var line struct {
		typedjson.Message
		Seq uint64 `json:"seq"`
	}
	e.buf = slices.Grow(e.buf[:0], int(o.size))[:o.size]
	if _, err = e.originals.ReadAt(e.buf, o.offset); err == nil {
		err = json.Unmarshal(e.buf, &line)
	}
	if err == nil {
		m, err = into.put(line.Delivery(), line.Received, line.Body)
	}
	if err == nil && fingerprintOf(m) != o.Print {
		err = errors.New("its fingerprint differs")
	}
	if err != nil {
		return m, fmt.Errorf("line %d of %s is damaged: %w", o.N, e.originals.Name(), err)
	}
	return m.As(line.Seq, m.Origin()), nil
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
			return fmt.Errorf("line %d of %s is damaged", o.N, e.originals.Name())
		}
		if err := do(o); err != nil {
			return err
		}
	}
}

// begin makes a plan an action: it returns when the originals and the record are on disk.
func (e *entry) begin(r *Record, twins []*item) error {
	r.ID, r.Started = strings.TrimPrefix(filepath.Base(e.dir), stagingPrefix), time.Now()
	final := filepath.Join(filepath.Dir(e.dir), r.ID)
	err := cmp.Or(e.writer.Flush(), e.originals.Sync(), e.originals.Close(), writeSynced(filepath.Join(e.dir, statesFile), stateLines(twins)))
	if err != nil {
		return journalError(err)
	}
	if err := e.save(r); err != nil {
		return err
	}
	if err := os.Rename(e.dir, final); err != nil {
		return journalError(err)
	}
	e.dir, e.staged = final, false
	return cmp.Or(journalError(syncDir(filepath.Dir(final))), e.openFiles())
}

func (e *entry) save(r *Record) error {
	text, err := json.MarshalIndent(r, "", "  ")
	name := filepath.Join(e.dir, recordFile)
	if err == nil {
		err = writeSynced(name+".tmp", append(text, '\n'))
	}
	if err == nil {
		err = os.Rename(name+".tmp", name)
	}
	return journalError(cmp.Or(err, syncDir(e.dir)))
}

func writeSynced(name string, content []byte) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600) // #nosec G304 -- in the user's journal
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return cmp.Or(err, f.Sync(), f.Close())
}

func syncDir(dir string) error {
	if runtime.GOOS == "windows" { // it cannot, and need not
		return nil
	}
	d, err := os.Open(dir) // #nosec G304 -- the user's journal
	if err != nil {
		return err
	}
	return cmp.Or(d.Sync(), d.Close())
}

// stateLines ends each line with a full stop, so that a torn one is never read as another state.
func stateLines(items []*item) (lines []byte) {
	for _, it := range items {
		lines = fmt.Appendf(lines, "%d %s.\n", it.N, it.state)
	}
	return lines
}

// logStates appends the states of messages to the logs of their actions, and syncs these.
func logStates(items []*item) error {
	for len(items) > 0 {
		e := items[0].entry
		n := slices.IndexFunc(items, func(it *item) bool { return it.entry != e })
		if n < 0 {
			n = len(items)
		}
		if _, err := e.log.Write(stateLines(items[:n])); err != nil {
			return journalError(err)
		}
		if err := e.log.Sync(); err != nil {
			return journalError(err)
		}
		items = items[n:]
	}
	return nil
}

// states returns what has happened to each message, by its line in originalsFile.
func (e *entry) states() (map[int]stateSet, error) {
	text, err := os.ReadFile(filepath.Join(e.dir, statesFile))
	if err != nil {
		return nil, fmt.Errorf("read the journal: %w", err)
	}
	all := map[int]stateSet{}
	for line := range bytes.Lines(text) {
		number, rest, _ := strings.Cut(string(line), " ")
		name, whole := strings.CutSuffix(strings.TrimSpace(rest), ".")
		if n, err := strconv.Atoi(number); err == nil && whole {
			all[n] = append(all[n], state(name))
		}
	}
	return all, nil
}
