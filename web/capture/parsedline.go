package capture

import (
	"encoding/json"
	"errors"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// parsedLine is what a JSON message says. At most one of err, export, dump and missing is set.
type parsedLine struct {
	err     error
	export  *exportLine
	dump    *dumped
	missing *uint64 // see CutMember
	partial bool    // the line has nothing but IncompleteMember

	// These belong to export.
	edited  bool
	removed []archive.Span
}

// parse changes nothing but p, so several parsers can work on one file.
func (p *lineParser) parse(text []byte, long longBodies) parsedLine {
	if !utf8.Valid(text) {
		return parsedLine{err: errNotUTF8}
	}

	e, err := p.decode(text)
	e.long = long
	if _, ok := errors.AsType[*time.ParseError](err); ok {
		if err = unmarshalRespelled(text, e); err != nil {
			return parsedLine{err: err}
		}
	}

	if e.ContentHeader == nil {
		if m, ok, err := parseDump(text, long); err != nil {
			return parsedLine{err: err}
		} else if ok {
			return parsedLine{dump: &m}
		}
	}

	switch {
	case err != nil:
		syntax := json.Unmarshal(text, new(json.RawMessage))
		return parsedLine{err: explainJSON[exportLine](text, syntax)}
	case e.ContentHeader == nil:
		return parseOtherLine(text)
	}
	return checkExport(e)
}

// parseOtherLine reads an object that is not a message.
func parseOtherLine(text []byte) parsedLine {
	var members map[string]json.RawMessage
	var missing uint64

	switch {
	case json.Unmarshal(text, &members) == nil && json.Unmarshal(members[CutMember], &missing) == nil:
		return parsedLine{missing: &missing}
	case len(members) == 1 && members[IncompleteMember] != nil:
		return parsedLine{partial: true}
	case isOwnFlat(members):
		return parsedLine{err: OutputError("flat")}
	}
	return parsedLine{err: errNoContent}
}

// checkExport applies the edits of a line, and checks that an archive can take it.
func checkExport(e *exportLine) parsedLine {
	if err := checkReceived(e.Received); err != nil {
		return parsedLine{err: err}
	}

	edited, err := e.applyEdits()
	if err != nil {
		return parsedLine{err: err}
	}
	if edited && !wire.IsReconstructed(e.ConsumerTag) {
		e.ConsumerTag = []byte(EditedTag)
	}

	removed, err := e.Removed()
	if err != nil {
		return parsedLine{err: err}
	}
	if err := checkAddress(e.Exchange, e.RoutingKey); err != nil {
		return parsedLine{err: err}
	}
	return parsedLine{export: e, edited: edited, removed: removed}
}

func (s *streams) recordLine(line parsedLine) error {
	switch {
	case line.dump != nil:
		return s.reconstruct(*line.dump)
	case line.missing != nil:
		s.Missing = *line.missing
	case line.partial:
		s.Partial = true
	case line.export != nil:
		s.recordExport(line)
	}
	return line.err
}

func (s *streams) recordExport(line parsedLine) {
	e := line.export
	if line.edited {
		s.Edited++
		s.logEdits(e.changes, e.warnings...)
	}
	s.Partial = s.Partial || e.marksIncomplete()
	s.writer.AddEmptySources(e.Empty)

	d := e.Delivery()
	s.record(recorded{source: e.Source, noTime: e.NoTime}, &d, e.Received, e.Body, line.removed)
}
