package api

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// Messages are appended piece by piece instead of marshalled, because one can be larger than the
// memory that a response may use. messages.schema.json describes what this file writes.

const (
	// flushBytes is how much of a listing is collected before it is written.
	flushBytes = 64 << 10
	// sortBudget is the least time that a sort gets. It has to see every match before it can return
	// the first.
	sortBudget = 20 * time.Second
)

// Messages serves one page of the messages that match.
func (a *API) Messages(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	p, covered, err := a.page(r.Context(), &req)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	buf := a.buffer()
	defer a.buffers.Put(buf)
	b := append((*buf)[:0], `{"messages":[`...)
	var scratch query.Scratch
	for i, m := range p.Messages {
		if i > 0 {
			b = append(b, ',')
		}
		if b = appendSummary(b, m, &req, &scratch); len(b) > flushBytes { // columns may hold long values
			if _, err := w.Write(b); err != nil { // #nosec G705 -- JSON, and declared as such
				return nil // the client went away
			}
			b = b[:0]
		}
	}
	if covered.Why == sources.ShortOfTime && p.Next != nil {
		before := `],"ahead":[`
		for _, m := range req.View.WholeWords(r.Context(), req.Query, p.Next) {
			b, before = appendSummary(append(b, before...), m, &req, &scratch), ","
		}
	}
	end := listingEnd{
		Matched: p.Matched, Scanned: p.Scanned + p.Skipped + p.Answered, Damaged: p.Damaged,
		Next: next{a.Parser.Next(r.Context(), &req, &p), req.Together},
	}
	if req.Query.Order != nil {
		end.Undecided, end.Unreadable = p.Damaged+p.Unreadable, p.Unreadable
	}
	end.Coverage = newCoverage(covered)
	end.hinted = hintFor(r, &req, p.Matched, p.Damaged)
	if r.URL.Query().Get("explain") == "1" {
		end.Explain = newExplanation(p.Explain, req.Query.Filter.Notes(req.View.Names()))
	}
	rest, err := marshal(&end)
	if err != nil {
		return err
	}
	b = append(append(append(b, "],"...), rest[len("{"):]...), '\n')
	if cap(b) <= 2*flushBytes {
		*buf = b
	}
	_, _ = w.Write(b) // #nosec G705 -- JSON, and declared as such; an error means that the client went away
	return nil
}

// page finds the messages of one page.
func (a *API) page(ctx context.Context, req *params.Request) (sources.Page, sources.Coverage, error) {
	sorted := req.Query.Order != nil
	if sorted {
		req.Query.Budget = a.wholeScan()
	}
	p, err := req.View.Run(ctx, req.Query)
	if sorted && !p.Complete { // a cursor would skip the matches that were not seen
		p.Resume, p.Next = nil, nil
	}
	covered := req.View.CoverageOf(req.Query)
	if !p.Complete && (sorted || (!p.Cut && len(p.Messages) < req.Query.Limit)) {
		covered.TimedOut(p.Scanned + p.Skipped + p.Answered)
	}
	return p, covered, err
}

// appendSummary appends one entry of a listing; nothing of it needs a decoded
// table. Columns are as appendCell writes them.
func appendSummary(b []byte, m archive.Message, req *params.Request, scratch *query.Scratch) []byte {
	shown := m.Unwrapped()
	encoded, _ := shown.HeaderTable()
	marks := shown.Marks()
	b = append(b, '{')
	b = strconv.AppendUint(typedjson.AppendMember(b, "seq"), m.Seq(), 10)
	b = typedjson.AppendSource(b, m)
	b = typedjson.AppendTime(typedjson.AppendMember(b, "received"), m.Received())
	b = typedjson.AppendOctets(typedjson.AppendMember(b, "exchange"), shown.Exchange())
	b = typedjson.AppendOctets(typedjson.AppendMember(b, "routing_key"), shown.RoutingKey())
	if method := m.Method(); method != wire.Deliver {
		b = typedjson.AppendString(typedjson.AppendMember(b, "method"), method.String())
	}
	b = strconv.AppendBool(typedjson.AppendMember(b, "redelivered"), m.Redelivered())
	b = strconv.AppendInt(typedjson.AppendMember(b, "header_count"), int64(marks.HeaderCount), 10)
	b = strconv.AppendInt(typedjson.AppendMember(b, "header_bytes"), int64(len(encoded)), 10)
	b = strconv.AppendUint(typedjson.AppendMember(b, "body_bytes"), m.BodySize(), 10)
	b = strconv.AppendInt(typedjson.AppendMember(b, "body_kept"), int64(len(m.Body())), 10)
	b = strconv.AppendBool(typedjson.AppendMember(b, "damaged"), marks.Damaged)
	b = strconv.AppendBool(typedjson.AppendMember(b, "duplicates"), marks.Duplicates)
	b = append(typedjson.AppendMember(b, "columns"), '{')
	for i, o := range req.Query.Columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(typedjson.AppendString(b, req.Columns[i]), ':')
		b = appendCell(b, o.Cell(m, req.DialectOf(m), scratch))
	}
	b = append(b, '}')
	if m.Redacted() {
		b = append(typedjson.AppendMember(b, "redacted"), "true"...)
	}
	if m.Left() {
		b = append(typedjson.AppendMember(b, "left"), "true"...)
	}
	return append(b, '}')
}

// Message serves one message as typed JSON.
func (a *API) Message(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	m, err := params.Message(req.View, r)
	if err != nil {
		return err
	}
	a.FullDecodes.Add(1)
	w.Header().Set("Content-Type", "application/json")
	n := int64(m.Bytes())
	m, req.View = archive.Message{}, req.View.At(nil) // to wait for a turn may take a while
	if n <= maxCollected {
		return a.Responder.Buffer(maxCollected, a.Responder.Pages, func(w http.ResponseWriter, r *http.Request) error {
			m, err := params.Message(req.View.Now(), r)
			if err != nil {
				return err
			}
			return a.writeMessage(w, m, req)
		})(w, r)
	}
	if r.Method == http.MethodHead {
		return nil
	}
	return a.Responder.Stream(w, r, n, true, func(_ context.Context, out *respond.Streamed) error {
		m, err := params.Message(req.View.Now(), r)
		if err != nil {
			return err
		}
		return a.writeMessage(out, m.Clone(), req)
	})
}

// maxCollected is how many bytes a message may have whose JSON is made before it is sent. That of a
// larger one is sent while it is made.
const maxCollected = 64 << 10

func (a *API) writeMessage(w io.Writer, m archive.Message, req params.Request) error {
	more, err := passageMember(req.View.Passage(m))
	if err == nil {
		more, err = appendFailureMember(more, query.FailureOf(m, req.DialectOf(m)))
	}
	if err != nil {
		return err
	}
	buf := a.buffer()
	defer a.buffers.Put(buf)
	if *buf, err = typedjson.WriteMessage(w, (*buf)[:0], m.Unwrapped(), req.DialectOf(m), more); err == nil {
		_, err = w.Write([]byte{'\n'})
	}
	return err
}

// maxCell is how many octets a value may have that stands in a listing. Of a larger one the listing
// has the number; the message's own JSON has it whole.
const maxCell = 128 << 10

// appendCell appends a cell as JSON: null where there is nothing, a header's value as an item of a
// typed JSON array, a property as what the page shows of it.
func appendCell(b []byte, c query.Cell) []byte {
	switch {
	case c.Damaged:
		return append(b, `{"damaged":true}`...)
	case !c.Set:
		return append(b, "null"...)
	case !c.IsHeader() && !c.Removed:
		return typedjson.AppendOctets(b, c.Text)
	}
	b = append(b, '{')
	if c.IsHeader() {
		b = typedjson.AppendTag(typedjson.AppendMember(b, "tag"), c.Value.Tag())
		b = typedjson.AppendString(typedjson.AppendMember(b, "type"), c.Value.Kind().String())
		if n := len(c.Value.Raw()); !c.Removed && n > maxCell {
			b = strconv.AppendInt(typedjson.AppendMember(b, "octets"), int64(n), 10)
		} else if !c.Removed {
			b = typedjson.AppendValue(typedjson.AppendMember(b, "value"), c.Value)
		}
		b = strconv.AppendInt(typedjson.AppendMember(b, "offset"), int64(c.Value.Offset()), 10)
		b = strconv.AppendInt(typedjson.AppendMember(b, "end"), int64(c.Value.End()), 10)
	}
	if c.Removed {
		b = append(typedjson.AppendMember(b, "redacted"), "true"...)
	}
	return append(b, '}')
}
