package preview

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// maxHeaders limits the headers that are scanned in one message, and maxNames those of the sample.
	maxHeaders = 128
	maxNames   = 256
)

// sample is the messages that decide the columns.
type sample struct {
	layout   *Layout
	messages []archive.Message
	fields   map[string]*field // by path
	scratch  query.Scratch

	// These cache the results of cellsOf, countLooks and others.
	cells         map[string][]Cell
	times         []string
	otherMessages []archive.Message
	hasOthers     bool

	// ignoresTimes makes countLooks go by the columns alone.
	ignoresTimes bool
}

// newSample takes the first messages, which are those in view.
func newSample(l *Layout, messages []archive.Message) *sample {
	return &sample{layout: l, messages: messages[:min(len(messages), SampleSize)], fields: map[string]*field{}, cells: map[string][]Cell{}}
}

// read returns the values at a path. An invalid path has none.
func (s *sample) read(path string) *field {
	s.readAll(path)
	return s.fields[path]
}

// readAll reads new paths message by message, so that a message's failure is worked out once for all of them.
func (s *sample) readAll(paths ...string) {
	var fields []*field
	var operands []*query.Operand
	for _, path := range paths {
		if s.fields[path] != nil {
			continue
		}

		s.fields[path] = &field{path: path, name: path, size: len(s.messages)}
		if path == matchPath || (path == reachedPath && s.layout.isRouteColumn(path)) {
			for i, m := range s.messages {
				s.fields[path].add(i, s.layout.Cell(&Column{Path: path}, m, &s.scratch).Text)
			}
		} else if operand, err := query.CompileOperand(path); err == nil {
			fields = append(fields, s.fields[path])
			operands = append(operands, operand)
		}
	}

	var nested []byte
	for i, m := range s.messages {
		for n, f := range fields {
			if f.path == envelopeTypePath && !isEnvelope(m) {
				continue
			}

			c := operands[n].Cell(m, s.layout.request.DialectOf(m), &s.scratch)
			f.exists = f.exists || c.Set || c.Damaged
			if text, ok := printable.Bytes(c.Value); ok {
				c.Text = text
			} else if isNested(c.Value) {
				nested = appendStart(nested[:0], c.Value)
				c.Text = nested
			}

			if c.Set && !c.Removed {
				f.add(i, c.Text)
			}
		}
	}
}

// candidates returns the fields that could be columns, the best first.
func (s *sample) candidates() []*field {
	if len(s.messages) == 0 {
		return nil
	}

	paths := []string{"$type", routingKeyPath, exchangePath, "$app_id", "$priority", "$user_id", "$message_id"}
	failurePaths := []string{failureReasonPath, failureMessagePath, "$failure.queue", "$failure.attempts"}
	s.readAll(failurePaths...)
	if s.read(failureReasonPath).exists {
		paths = append(paths, failurePaths...)
	}
	if slices.ContainsFunc(s.messages, isEnvelope) {
		paths = append(paths, envelopeTypePath)
	}

	fields := s.scanHeaders(isScalar)
	for _, path := range paths {
		fields = append(fields, s.read(path))
	}

	fields = s.mergeTypes(fields)
	for _, f := range fields {
		f.tier = tierOf(f)
	}

	// Coarse tiers and names decide, because exact counts would reorder the columns with each arrival.
	fields = slices.DeleteFunc(fields, func(f *field) bool { return f.tier == tierUseless })
	slices.SortFunc(fields, func(a, b *field) int {
		return cmp.Or(cmp.Compare(a.tier, b.tier), cmp.Compare(len(a.name), len(b.name)), cmp.Compare(a.path, b.path))
	})
	return fields
}

// scanHeaders reads the wanted top-level values in one pass over each table, and skips the others.
func (s *sample) scanHeaders(wanted func(fieldtable.Value) bool) (fields []*field) {
	byName := map[string]*field{}
	var buffer []byte

	for row, m := range s.messages {
		shown := m.Unwrapped()
		encoded, _ := shown.HeaderTable()
		scan := fieldtable.View(encoded, s.layout.request.DialectOf(m)).Scan()

		for i := 0; i < maxHeaders && scan.Next(); i++ {
			v := scan.Value()
			f := byName[string(scan.Name())]
			if !wanted(v) || (f == nil && len(fields) == maxNames) || (shown.Redacted() && shown.ValueRemoved(&v)) {
				continue
			}

			if f == nil {
				f = &field{path: query.Name(scan.Name()), name: string(scan.Name()), size: len(s.messages), exists: true}
				byName[f.name] = f
				s.fields[f.path] = f
				fields = append(fields, f)
			}

			text, isText := v.Text()
			if !isText {
				buffer = appendStart(buffer[:0], v)
				text = buffer
			}
			f.add(row, text)
		}
	}
	return fields
}

func isScalar(v fieldtable.Value) bool {
	if v.Kind() == fieldtable.KindBytes {
		_, isText := printable.Bytes(v)
		return isText
	}
	return hasText(v) && v.Kind() != fieldtable.KindVoid && !isNested(v)
}

func hasText(v fieldtable.Value) bool { return v.Kind() != fieldtable.KindInvalid }

func isNested(v fieldtable.Value) bool {
	return v.Kind() == fieldtable.KindTable || v.Kind() == fieldtable.KindArray
}

// bodySummary describes the bodies of a sample.
type bodySummary struct{ isText, varies, matched bool }

func (s *sample) summarizeBodies(prefix sharedPart) (b bodySummary) {
	operand, err := query.CompileOperand(bodyPath)
	if err != nil {
		return b
	}

	first := ""
	for i, m := range s.messages {
		c := s.layout.Cell(&Column{Path: bodyPath, Operand: operand, prefix: prefix}, m, &s.scratch)
		text := c.Excerpt.String()
		if i == 0 {
			first = text
		}

		b.isText = b.isText || text != ""
		b.varies = b.varies || text != first
		b.matched = c.Excerpt.Match != ""
		if b.matched || (b.varies && !s.layout.decodesBody) {
			break
		}
	}
	return b
}
