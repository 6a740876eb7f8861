package capture

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

var errTableEdited = errors.New("it was edited, but only repeats " + ContentHeaderBin + ": edit " + MessageJSON + " instead, and delete this file")

// folder takes a message, with the edits that a line of JSON Lines would get. left is how many bytes may still be unpacked.
func (s *streams) folder(d *folder, left *int64) error {
	e, err := d.readHeader(left)
	if err != nil {
		return err
	}

	var beginning []byte // of a body that is too long to tell whether it was edited
	if d.body != nil && e.Body == nil {
		if e.Body, err = d.body.read(s.bodyLimit, nil, left); err != nil {
			return err
		}
		if len(e.Body) == s.bodyLimit {
			beginning = e.Body
			e.Body = nil
		}
	}

	line := checkExport(e)
	if line.err != nil {
		return &Error{Entry: cmp.Or(d.message, d.header).name, Err: line.err}
	}
	if e.Body == nil {
		e.Body = beginning
	}
	s.recordExport(line)
	return nil
}

// readHeader returns the message without the content of BodyBin.
func (d *folder) readHeader(left *int64) (*exportLine, error) {
	header, err := d.header.read(maxFrame, errHeader, left)
	if err != nil {
		return nil, err
	}

	e := &exportLine{inFolder: true}
	e.BodyBytes = wire.ViewContentHeader(header).BodySize()
	e.Received = d.header.modified
	if d.message != nil {
		text, err := d.message.read(maxLine, errFileLength, left)
		if err != nil {
			return nil, err
		}
		if err := decodeJSON(text, e); err != nil {
			return nil, &Error{Entry: d.message.name, Err: err}
		}
	}
	e.ContentHeader = header
	return e, d.compareTable(e, left)
}

// compareTable finds out which file was edited if HeadersBin differs from the content header.
func (d *folder) compareTable(e *exportLine, left *int64) error {
	if d.table == nil || e.Headers == nil {
		return nil
	}

	repeated, err := d.table.read(maxFrame, errHeader, left)
	table, _ := wire.ViewContentHeader(e.ContentHeader).HeaderTable()
	switch {
	case err != nil, bytes.Equal(repeated, table), e.bytesEdited():
		return err
	case !e.HeaderChecksum.IsZero(), slices.ContainsFunc(fieldtable.Dialects(), e.agreesIn):
		return &Error{Entry: d.table.name, Err: errTableEdited}
	}

	// An earlier release has written no checksum, and the content header is the odd one out.
	e.Headers = nil
	e.Properties = nil
	return nil
}
