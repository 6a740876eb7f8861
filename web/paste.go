package web

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/pasted"
)

const (
	maxPasteParam = 24 << 10 // of the parameter that holds bytes in an address
	// of one that also goes into a Location header, which proxies keep short
	redirectParam = 6 << 10
)

// servePaste shows bytes from elsewhere as the inspector shows a message's. They
// are in the address: as hex, as base64, or packed in z, which upload makes.
func (s *Server) servePaste(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	digits := ""
	if !v.Has(pasted.PackedParam) && !v.Has("base64") {
		// Beside bytes, hex is an offset into them, as for any message.
		digits = v.Get("hex")
		v.Del("hex")
		r = r.Clone(r.Context())
		r.URL.RawQuery = v.Encode()
	}
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	var p pasted.Input
	switch {
	case digits != "":
		p.How = pasted.Hex
		p.Data, err = pasted.FromHex(digits)
	case v.Get("base64") != "":
		p.How = pasted.Base64
		p.Data, err = pasted.FromBase64(v.Get("base64"))
	case v.Get(pasted.PackedParam) != "":
		p.How = v.Get("read")
		p.Data, err = pasted.Unpack(v.Get(pasted.PackedParam))
		p.Redacted = pasted.ParseSpans(v.Get(pasted.RedactedParam), len(p.Data))
	}
	return s.pastePage(w, r, req, p, v.Get("as"), err)
}

// servePasteUpload takes what the form of inspect sends. It is the one route that
// answers POST: bytes that someone pastes or has in a file can be longer than
// an address, and without a script only a POST carries a file. It changes
// nothing and keeps nothing, takes pasted.MaxBytes at most, and, as secure sees to
// for every request with another method than GET, comes from no other site's
// page.
func (s *Server) servePasteUpload(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	p, dialect, err := pasted.ReadUpload(w, r)
	if dialect != "" {
		d, unknown := params.DialectByName(dialect)
		if unknown != nil {
			return unknown
		}
		req.Query.Dialect = d
		if d != cmp.Or(s.params.DefaultDialect(req.View), fieldtable.Lenient()) {
			req.Dialect = dialect
		}
	}
	if err == nil {
		if p.Data, err = capture.Decompress(p.Data, pasted.MaxBytes); err != nil {
			err = pasted.Error("This is compressed, and " + err.Error() + ". The command headerglass replay opens large files.")
		}
	}
	if err != nil || len(p.Data) == 0 {
		if err == nil {
			err = pasted.Error("Paste some bytes, or choose a file.")
		}
		return s.pastePage(w, r, req, p, "", err)
	}
	if packed := pasted.Pack(p.Data); len(packed) <= redirectParam {
		l := address.Links{
			Base:   s.base,
			State:  address.State{Dialect: req.Dialect},
			Pasted: p.Params(packed, ""),
		}
		http.Redirect(w, r, l.Opened(address.Key{}, func(*address.State) {}), http.StatusSeeOther)
		return nil
	}

	// Back leads to the answer of a POST only if the browser may keep it. It has nothing but what the user has sent.
	w.Header().Set("Cache-Control", "private, max-age=0")
	return s.pastePage(w, r, req, p, "", nil)
}

// pastePage shows p, or the form alone when there is nothing to show or err
// says why it cannot be shown.
func (s *Server) pastePage(
	w http.ResponseWriter, r *http.Request, req params.Request, p pasted.Input, as string, err error,
) error {
	if req.Query.Dialect == nil { // the sources differ, and these bytes are of none of them
		req.Query.Dialect = fieldtable.Lenient()
	}
	page := s.frame(&req)
	page.Title = "Inspect bytes"
	form := views.Paste{MaxBytes: pasted.MaxBytes, Text: p.Text}
	if err == nil && pasted.IsCapture(p.Data) {
		form.Found, err = s.pastedCapture(r.Context(), page.Links, p.Data)
	} else if err == nil && len(p.Data) > 0 {
		form.Opened, form.Listing, err = s.openPasted(page, req, p, as)
		if form.Opened != nil {
			form.Opened.Pasted.Posted = r.Method == http.MethodPost
		}
	}
	for _, d := range fieldtable.Dialects() {
		form.Dialects = append(form.Dialects, opened.DialectOption{
			Name:        d.Name(),
			Description: d.Description(),
			Selected:    d == req.Query.Dialect,
		})
	}
	switch _, invalid := errors.AsType[pasted.Error](err); {
	case invalid, errors.Is(err, pasted.ErrTooBig):
		return &shownError{err, func(f failure) (templ.Component, error) {
			form.Error = f.Msg
			return views.PastePage(page, form), nil
		}}
	case err != nil:
		return err
	case wantsCopy(r) && form.Opened != nil:
		text, ok := opened.Copy(form.Opened.Message, req.Query.Dialect, r.URL.Query().Get("part"), req.At)
		return serveCopy(w, text, ok)
	case params.WantsPart(r) && form.Opened != nil:
		return s.render(w, r, http.StatusOK, views.InspectorPane(page.Links, form.Opened, nil))
	}
	return s.render(w, r, http.StatusOK, views.PastePage(page, form))
}

// openPasted opens data as a content header's payload or as a field table: as one of the two if
// that is asked for, or else as what it looks like. Links of the page carry the bytes along; where
// they are too many for that, there is a listing in place of the inspector.
func (s *Server) openPasted(
	page shell.Frame,
	req params.Request,
	p pasted.Input,
	as string,
) (*opened.Opened, *views.Listing, error) {
	data := pasted.Unframed(p.Data)
	packed := pasted.Pack(data)
	const table, header = string(pasted.FieldTable), string(pasted.ContentHeader)
	links := func(as string) address.Links {
		l := page.Links
		l.Pasted = p.Params(packed, as)
		return l
	}
	o := opened.Options{Dialect: req.Query.Dialect, Now: page.Now, TraceURL: s.cfg.TraceURL}
	m := facts.Message{Removed: p.Redacted}
	form, whole, err := pasted.Recognize(data, req.Query.Dialect)
	if err != nil && as == "" {
		return nil, nil, err
	}
	possible := form.IsHeader() || pasted.BeginsContentHeader(data)
	if as == "header" || (as == "" && form.IsHeader()) {
		if !possible {
			return nil, nil, pasted.Error(
				"A content header begins with 00 3c, the number of class basic, and has at least 14 bytes.",
			)
		}
		ch := wire.ViewContentHeader(whole)
		m.ContentHeader = whole
		m.Headers, m.HasHeaders = ch.HeaderTable()
		if m.HasHeaders {
			m.HeadersOffset = ch.HeaderTableOffset()
		}
		m.Properties, m.PropertiesErr = properties(ch)
		m.BodySize = ch.BodySize()
		o.Pasted = &opened.Pasted{Size: len(data), As: header, How: p.How, Other: table}
		if form == pasted.Properties {
			o.Pasted.As = string(form)
		}
		as = "header"
	} else {
		m.Headers, m.HasHeaders = data, true
		o.Pasted = &opened.Pasted{Size: len(data), As: table, How: p.How}
		if form == pasted.Fields {
			m.Headers, o.Pasted.As = whole, string(form)
		}
		if possible {
			o.Pasted.Other = header
		}
		as = "table"
	}
	if o.Pasted.Other != "" {
		other := "header"
		if as == "header" {
			other = "table"
		}
		o.Pasted.OtherURL = links(
			other,
		).Opened(address.Key{}, func(q *address.State) { q.At, q.Skip, q.Hex, q.Bytes = 0, 0, 0, archive.Span{} })
	}
	if len(packed) > maxPasteParam {
		s.fullDecodes.Add(1)
		l := &views.Listing{Size: len(data), As: o.Pasted.As}
		if m.HasHeaders {
			table := fieldtable.ViewPrefix(m.Headers, req.Query.Dialect)
			l.Table = typedjson.AppendText(nil, table)
			l.Damage = table.Valid()
		}
		return nil, l, nil
	}
	page.Links = links(as)
	o.Links = page.Links
	s.fullDecodes.Add(1)
	in := opened.Build(m, o)
	return &in, nil, nil
}

const (
	maxFound      = 100       // messages of a capture that are listed
	maxFoundLinks = 256 << 10 // octets of all the addresses that open them
)

// pastedCapture lists the messages of a packet capture, each with a link that carries its content
// header. A message is on the wire what it is in the capture or less, so an archive of a few times
// its size holds them all.
func (s *Server) pastedCapture(ctx context.Context, links address.Links, data []byte) (*views.Found, error) {
	f, err := capture.New("the capture", bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, pasted.Error(err.Error())
	}
	a := archive.New(archive.Config{
		MaxBytes: 8 * pasted.MaxBytes, BodyLimit: -1, Dialect: s.params.DefaultDialect(s.sources.View()),
	})
	report, err := f.Read(ctx, capture.Config{Archive: a, PageMemory: 6 * pasted.MaxBytes})
	found := &views.Found{Kind: pasted.KindOf(f.Format()), Notes: report.Notes()}
	if err != nil {
		if ctx.Err() != nil {
			return nil, err
		}
		if report.Messages == 0 && isPlainJSON(data) {
			return nil, pasted.Error("This is plain JSON, which has no wire types. Give a field table as bytes, hex or base64, or lines of an export.")
		}
		// What came before the damage is worth showing.
		found.Notes = append(found.Notes, err.Error())
	}
	size := 0
	for m := range a.Snapshot().Forward(0) {
		if len(found.Messages) == maxFound {
			break
		}
		header := m.Header().Payload()
		one := views.FoundMessage{Received: m.Received(), Exchange: m.Exchange(), RoutingKey: m.RoutingKey(),
			Headers: m.Marks().HeaderCount, Size: len(header)}
		carried := pasted.Input{Redacted: m.Removed()}.Params(pasted.Pack(header), "header")
		if len(carried) <= maxPasteParam && size+len(carried) <= maxFoundLinks {
			size += len(carried)
			l := links
			l.Pasted = carried
			one.URL = l.Opened(address.Key{}, func(*address.State) {})
		}
		found.Messages = append(found.Messages, one)
	}
	found.More = a.Snapshot().Len() - len(found.Messages)
	return found, nil
}
