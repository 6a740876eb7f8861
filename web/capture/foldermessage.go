package capture

import (
	"bytes"
	"cmp"
	"errors"
	"hash/crc32"
	"slices"
	"sync/atomic"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

var errTableEdited = errors.New("it was edited, but only repeats " + ContentHeaderBin + ": edit " + MessageJSON + " instead, and delete this file")

// folderParser reads the folders of an export. It is for one goroutine.
type folderParser struct {
	*lineParser
	bodyLimit int
	left      *atomic.Int64 // how many bytes may still be unpacked
}

// parse returns a message, with the edits that a line of JSON Lines would get.
func (p folderParser) parse(d *folder) parsedLine {
	e, err := p.readHeader(d)
	if err != nil {
		return parsedLine{err: err}
	}

	var beginning []byte // of a body that is too long to tell whether it was edited
	if d.body != nil && e.Body == nil {
		if e.Body, err = d.body.read(p.bodyLimit, nil, p.left); err != nil {
			return parsedLine{err: err}
		}
		if len(e.Body) == p.bodyLimit {
			beginning = e.Body
			e.Body = nil
		}
	}

	line := checkExport(e)
	if line.err != nil {
		return parsedLine{err: &Error{Entry: cmp.Or(d.message, d.header).name, Err: line.err}}
	}
	if e.Body == nil {
		e.Body = beginning
	}
	return line
}

// readHeader returns the message without the content of BodyBin.
func (p folderParser) readHeader(d *folder) (*exportLine, error) {
	header, err := d.header.read(maxFrame, errHeader, p.left)
	if err != nil {
		return nil, err
	}
	begin := func() *exportLine {
		e := &exportLine{inFolder: true}
		e.BodyBytes = wire.ViewContentHeader(header).BodySize()
		e.Received = d.header.modified
		return e
	}

	e := begin()
	if d.message == nil {
		e.ContentHeader = header
		return e, nil
	}
	text, err := d.message.read(maxLine, errFileLength, p.left)
	if err != nil {
		return nil, err
	}
	agrees, errTable := p.repeatsTable(d, header)

	readable, ok := p.decodeBytes(text, e)
	e.ContentHeader = header
	if ok && agrees && utf8.Valid(text) && p.repeats(readable, e) {
		return e, nil
	}

	e = begin()
	if err := decodeJSON(text, e); err != nil {
		return nil, &Error{Entry: d.message.name, Err: err}
	}
	e.ContentHeader = header
	if agrees || e.Headers == nil {
		return e, nil
	}
	if errTable != nil {
		return nil, errTable
	}
	return e, d.findEdited(e)
}

// repeatsTable is false if HeadersBin differs from the content header.
func (p folderParser) repeatsTable(d *folder, header []byte) (bool, error) {
	table, _ := wire.ViewContentHeader(header).HeaderTable()
	if d.table == nil || (d.table.size == uint64(len(table)) && d.table.sum == crc32.ChecksumIEEE(table)) {
		return true, nil
	}
	repeated, err := d.table.read(maxFrame, errHeader, p.left)
	return err == nil && bytes.Equal(repeated, table), err
}

// findEdited finds out which file was edited, since HeadersBin differs from the content header.
func (d *folder) findEdited(e *exportLine) error {
	switch {
	case e.bytesEdited():
		return nil
	case !e.HeaderChecksum.IsZero(), slices.ContainsFunc(fieldtable.Dialects(), e.agreesIn):
		return &Error{Entry: d.table.name, Err: errTableEdited}
	}

	// An earlier release has written no checksum, and the content header is the odd one out.
	e.Headers = nil
	e.Properties = nil
	return nil
}
