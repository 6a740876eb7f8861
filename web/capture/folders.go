package capture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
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
	errHeader    = fmt.Errorf("a content header has more than %d MiB", maxFrame>>20)
)

// entry is a file of a zip or of a directory.
type entry struct {
	name     string // with slashes
	modified time.Time
	open     func() (io.ReadCloser, error)
}

// folder is a message in an export.zip.
type folder struct{ message, header, table, body *entry }

// source is what a folder's name has before the sequence number.
func (d *folder) source() string { return strings.TrimRight(path.Dir(d.header.name), "0123456789") }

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

// mergeByArrival orders sorted folders of several sources as an export does. It reads at most left bytes.
func mergeByArrival(all []*folder, left int64) {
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

// folders reads the files of an export, at most left bytes. Only messages that have a content-header.bin
// count. ordered says that the entries are in the order in which the export wrote them.
func (s *streams) folders(ctx context.Context, entries []*entry, ordered bool, left int64) error {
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
	all = slices.DeleteFunc(all, func(d *folder) bool { return d.header == nil })
	if len(all) == 0 && len(entries) > 0 {
		return &Error{Offset: -1, Err: errNoFolders}
	}
	named := func(d *folder) bool { return !strings.HasSuffix("/"+d.source(), "/") }
	if sortFolders(all) > 1 && !ordered && slices.ContainsFunc(all, named) {
		mergeByArrival(all, left)
	}
	for _, d := range all {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.folder(d, &left); err != nil {
			return err
		}
	}
	return nil
}

// read reads the file. One that is longer than the limit is an error, or, when tooLong is
// nil, read up to there.
func (f *entry) read(limit int, tooLong error, left *int64) ([]byte, error) {
	fail := func(err error) ([]byte, error) { return nil, &Error{Entry: f.name, Err: err} }
	r, err := f.open()
	if err != nil {
		return fail(err)
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, min(int64(limit)+1, *left+1)))
	*left -= int64(len(b))
	switch {
	case err != nil:
		return fail(err)
	case *left < 0:
		return fail(errInflation)
	case len(b) > limit && tooLong != nil:
		return fail(tooLong)
	}
	return b[:min(len(b), limit)], nil
}
