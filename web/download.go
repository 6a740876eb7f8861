package web

import (
	"bytes"
	"context"
	"net/http"
	"strconv"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// bodyPiece is what is read of a body at once.
const bodyPiece = 2 << 20

// serveHeaders serves the field table as on the wire, with its length octets.
func (s *Server) serveHeaders(w http.ResponseWriter, r *http.Request) error {
	return s.download(w, r, "headers", func(m archive.Message) ([]byte, error) {
		encoded, ok := m.HeaderTable()
		switch {
		case m.HeaderSize() != len(m.Header().Payload()):
			return nil, errHeaderPrefix
		case !ok:
			return nil, errNoHeaders
		}
		return encoded, nil
	})
}

// serveContentHeader serves the content header frame's payload as on the wire.
func (s *Server) serveContentHeader(w http.ResponseWriter, r *http.Request) error {
	return s.download(w, r, "content-header", func(m archive.Message) ([]byte, error) {
		if m.HeaderSize() != len(m.Header().Payload()) {
			return nil, errHeaderPrefix
		}
		return m.Header().Payload(), nil
	})
}

// serveBody serves a body that was kept whole, in memory or in the history.
func (s *Server) serveBody(w http.ResponseWriter, r *http.Request) error {
	v, err := s.params.View(r)
	if err != nil {
		return err
	}
	m, err := params.Message(v, r)
	if err != nil {
		return err
	}
	if m.BodyRedacted() {
		return errBodyRedacted
	}
	prefix := r.URL.Query().Get(prefixOnly.Name) == "1"
	if v.Body(m) != nil && !prefix {
		h := w.Header()
		h.Set("Content-Type", "application/octet-stream")
		h.Set("Content-Disposition", `attachment; filename="`+partName(r, m.Seq(), "body", "bin")+`"`)
		h.Set("Content-Length", strconv.FormatUint(m.BodySize(), 10))
		if r.Method == http.MethodHead {
			return nil
		}
		v, m = sources.View{}, archive.Message{} // to wait for room may take a while
		return s.respond.Stream(w, r, bodyPiece, false, func(_ context.Context, out *respond.Streamed) error {
			return s.writeBody(out, r)
		})
	}
	v, m = sources.View{}, archive.Message{}
	name := "body"
	if prefix {
		name = "body-prefix"
	}
	return s.download(w, r, name, func(m archive.Message) ([]byte, error) {
		if uint64(len(m.Body())) != m.BodySize() && !prefix {
			return nil, errBodyPrefix
		}
		return m.Body(), nil
	})
}

// writeBody writes a body of which the archive has only a prefix. While it waits for the client, it keeps no segment alive.
func (s *Server) writeBody(out *respond.Streamed, r *http.Request) error {
	v, err := s.params.View(r)
	if err != nil {
		return err
	}
	m, err := params.Message(v, r)
	if err != nil {
		return err
	}
	if m.Bytes() <= bodyPiece {
		m = m.Clone()
	}

	whole := v.Body(m)
	if whole == nil {
		return errBodyPrefix
	}
	return whole(out)
}

// serveWhole serves one message as an export of it alone.
func (s *Server) serveWhole(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	m, err := params.Message(req.View, r)
	if err != nil {
		return err
	}
	announced, err := announcementOf(r, false)
	if err != nil {
		return err
	}
	if announced.made && announced.cut == 0 && !req.View.CopiesWhole(m) { // also for HEAD
		return errMoreCut
	}
	f, n := export.Message(), req.View.CopyBytes(m)
	h := w.Header()
	h.Set("Content-Type", f.Type)
	h.Set("Content-Disposition", `attachment; filename="`+partName(r, m.Seq(), "message", f.Extension)+`"`)
	if r.Method == http.MethodHead {
		return nil
	}
	dialect := req.DialectOf(m)
	m, req = archive.Message{}, params.Request{} // to wait for room may take a while
	return s.respond.Stream(w, r, f.Memory+n, false, func(_ context.Context, out *respond.Streamed) error {
		v, err := s.params.View(r)
		if err != nil {
			return err
		}
		m, err := params.Message(v, r)
		if err != nil {
			return err
		}
		file, err := f.Begin(out, export.Selection{Dialect: dialect, Last: m.Seq(), Count: 1, Alone: true})
		if err != nil {
			return err
		}
		s.fullDecodes.Add(1)
		m = v.Copy(m)
		if announced.made && announced.cut == 0 && sources.IsCut(m) {
			return errMoreCut
		}
		if err := file.Write(m); err != nil {
			return err
		}
		return file.Close()
	})
}

// partName is a file's name for a part of the message that the path names.
func partName(r *http.Request, seq uint64, part, extension string) string {
	return fileName(chi.URLParam(r, "source"), seq, part, extension) // it was found, so it is fit for a file's name
}

func fileName(source string, seq uint64, part, extension string) string {
	if source != "" {
		source += "-"
	}
	return "headerglass-" + source + strconv.FormatUint(seq, 10) + "-" + part + "." + extension
}

// download serves octets as delivered, as an attachment that no browser
// renders. The file name is made of the sequence number and part only:
// nothing that a publisher wrote gets into it.
func (s *Server) download(
	w http.ResponseWriter,
	r *http.Request,
	part string,
	octets func(archive.Message) ([]byte, error),
) error {
	var seq uint64
	find := func() ([]byte, error) {
		v, err := s.params.View(r)
		if err != nil {
			return nil, err
		}
		m, err := params.Message(v, r)
		if err != nil {
			return nil, err
		}
		seq = m.Seq()
		if v.InAllTraffic(m) {
			m = m.Unwrapped()
		}
		return octets(m)
	}
	b, err := find()
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Disposition", `attachment; filename="`+partName(r, seq, part, "bin")+`"`)
	h.Set("Content-Length", strconv.Itoa(len(b)))
	if r.Method == http.MethodHead {
		return nil
	}
	n := len(b)
	b = nil
	return s.respond.Stream(w, r, int64(n), false, func(_ context.Context, out *respond.Streamed) error {
		b, err := find() // again, because waiting for room may take a while
		if err != nil {
			return err
		}
		b = bytes.Clone(b)
		_, err = out.Write(b)
		return err
	})
}
