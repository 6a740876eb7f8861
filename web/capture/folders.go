package capture

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Names of the files in a message's folder of an export.zip.
const (
	MessageJSON      = "message.json"       // typed JSON
	ContentHeaderBin = "content-header.bin" // the content header's payload
	// the field table with its length octets; absent where there is no headers property
	HeadersBin = "headers.bin"
	BodyBin    = "body.bin" // as much of the body as was kept
)

var (
	errNoFolders = errors.New("there is no content-header.bin in the zip: it is not an export of messages")
	errNoHeader  = errors.New("its " + ContentHeaderBin + " is missing: put that back, or delete this file to leave the message out")
	errHeader    = fmt.Errorf("a content header has more than %d MiB", maxFrame>>20)
)

// entry is a file of a zip or of a directory.
type entry struct {
	name     string // with slashes
	modified time.Time
	size     uint64 // as the directory has it; a longer file of a zip cannot be read
	sum      uint32 // the CRC-32 that a zip has of it; 0: unknown
	open     func() (io.ReadCloser, error)
}

// folder is a message in an export.zip.
type folder struct{ message, header, table, body *entry }

// source is what a folder's name has before the sequence number.
func (d *folder) source() string { return strings.TrimRight(path.Dir(d.header.name), "0123456789") }

// lacksHeader reports whether skipping the folder would lose a message. An export writes both other files, while one
// alone may be a stray download.
func (d *folder) lacksHeader() bool { return d.message != nil && d.body != nil && d.header == nil }

// sortFolders puts the messages of each source into the order of their numbers. Messages of different
// sources keep their places among each other. It returns how many sources there are.
func sortFolders(all []*folder) int {
	places := map[string][]int{}
	for i, d := range all {
		places[d.source()] = append(places[d.source()], i)
	}
	for _, at := range places {
		sorted := make([]*folder, len(at))
		for i, place := range at {
			sorted[i] = all[place]
		}
		slices.SortStableFunc(sorted, func(a, b *folder) int { return byNumber(a.header.name, b.header.name) })
		for i, place := range at {
			all[place] = sorted[i]
		}
	}
	return len(places)
}

// mergeByArrival orders sorted folders of several sources as an export does. It reads at most so many bytes.
func mergeByArrival(all []*folder, most int64) {
	var left atomic.Int64
	left.Store(most)
	arrived, latest := map[*folder]time.Time{}, map[string]time.Time{}
	for _, d := range all {
		var about struct{ Received time.Time }
		if d.message != nil {
			text, _ := d.message.read(maxLine, errFileLength, &left)
			_ = decodeJSON(text, &about) // damage is reported when the message is read
		}
		if about.Received.After(latest[d.source()]) { // a clock that went back must not reorder a source
			latest[d.source()] = about.Received
		}
		arrived[d] = latest[d.source()]
	}
	slices.SortStableFunc(all, func(a, b *folder) int {
		return cmp.Or(arrived[a].Compare(arrived[b]), cmp.Compare(a.source(), b.source()))
	})
}

// folders reads the files of an export, at most so many bytes. Only messages that have a content-header.bin
// count. ordered says that the entries are in the order in which the export wrote them.
func (s *streams) folders(ctx context.Context, entries []*entry, ordered bool, most int64) error {
	var left atomic.Int64
	left.Store(most)
	byName := make(map[string]*folder)
	var all []*folder
	for _, e := range entries {
		name := path.Dir(e.name)
		d := byName[name]
		if d == nil {
			d = &folder{}
			byName[name] = d
			all = append(all, d)
		}
		switch path.Base(e.name) {
		case MessageJSON:
			d.message = e
		case ContentHeaderBin:
			d.header = e
		case HeadersBin:
			d.table = e
		case BodyBin:
			d.body = e
		case EmptySourcesFile:
			text, err := e.read(maxLine, errFileLength, &left)
			if err != nil {
				return err
			}
			s.writer.AddEmptySources(parseSourceNames(text))
		}
	}
	if i := slices.IndexFunc(all, (*folder).lacksHeader); i >= 0 {
		return &Error{Entry: all[i].message.name, Err: errNoHeader}
	}
	all = slices.DeleteFunc(all, func(d *folder) bool { return d.header == nil })
	if len(all) == 0 && len(entries) > 0 {
		return &Error{Offset: -1, Err: errNoFolders}
	}
	named := func(d *folder) bool { return !strings.HasSuffix("/"+d.source(), "/") }
	if sortFolders(all) > 1 && !ordered && slices.ContainsFunc(all, named) {
		mergeByArrival(all, left.Load())
	}
	return s.recordFolders(ctx, all, &left)
}

// smallFile is how many bytes are allocated for a file before they have been read.
const smallFile = 8 << 10

// read reads the file. One that is longer than the limit is an error, or, when tooLong is
// nil, read up to there.
func (f *entry) read(limit int, tooLong error, left *atomic.Int64) ([]byte, error) {
	fail := func(err error) ([]byte, error) { return nil, &Error{Entry: f.name, Err: err} }
	r, err := f.open()
	if err != nil {
		return fail(err)
	}
	defer r.Close()
	b := bytes.NewBuffer(make([]byte, 0, min(f.size, smallFile)+bytes.MinRead))
	n, err := b.ReadFrom(io.LimitReader(r, min(int64(limit)+1, left.Load()+1)))
	switch {
	case err != nil:
		return fail(err)
	case left.Add(-n) < 0:
		return fail(errInflation)
	case b.Len() > limit && tooLong != nil:
		return fail(tooLong)
	}
	return b.Bytes()[:min(b.Len(), limit)], nil
}
