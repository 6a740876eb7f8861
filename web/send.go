package web

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/views/sendcopy"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/internal/sending"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// maxSendFormBytes has room for a frame of headers and a body, each with every byte escaped.
	maxSendFormBytes = 1 << 20
	// largestFetchedBody is how much of a body is read from a history for a copy. It is RabbitMQ 4's default limit.
	largestFetchedBody = 16 << 20
)

var errNoSend = errors.New("web: sending is switched off")

// maySend returns why a request may not send a copy, or nil.
func (s *Server) maySend(r *http.Request) error {
	if s.cfg.Send == nil {
		return errNoSend
	}
	_, err := s.operatorOf(r)
	return err
}

// sendOffer is what the menu of a message has for sending a copy.
func (s *Server) sendOffer(r *http.Request, v sources.View, m archive.Message, links address.Links) *opened.SendOffer {
	one, err := v.Alone(v.Key(m).Source)
	if err != nil {
		return nil
	}

	key := params.Key(v, m)
	if s.maySend(r) == nil && one.Place() != (source.Place{}) {
		return &opened.SendOffer{URL: links.Send(key)}
	}
	if why := action.WhyUnsendable(m, v.CopiesWhole(m)); why != "" {
		return &opened.SendOffer{Refusal: why}
	}

	file := fileName(key.Source, m.Seq(), "message", "zip")
	return &opened.SendOffer{Command: sending.Command(r.Context(), m, one.Status().Mode == source.Stream, file), VHost: one.Place().VHost}
}

// sendRequest is a request for the page of one message.
type sendRequest struct {
	page sendcopy.Page
	// original has no Sender if the page says that it is unsendable.
	original sending.Original
	source   string
}

// parseSend pauses the request, since all that follows waits for the broker. The caller calls close.
func (s *Server) parseSend(r *http.Request) (*sendRequest, error) {
	if err := s.maySend(r); err != nil {
		return nil, err
	}
	req, err := s.params.Parse(r)
	if err != nil {
		return nil, err
	}
	ref, err := params.MessageRef(r)
	if err != nil {
		return nil, err
	}
	m, one, err := s.originalOf(r, req.View, ref)
	if err != nil {
		return nil, err
	}

	key := params.Key(req.View, m)
	q := &sendRequest{source: one.SourceNames()[0]}
	q.original = sending.Original{Message: m, FromStream: one.Status().Mode == source.Stream}
	q.page.Frame = s.frame(&req)
	q.page.Title = "Send a copy"
	q.page.URL = q.page.Links.Send(key)
	q.page.Back = shell.WayBack{Title: q.page.ShownName() + ", message " + kit.Num(m.Seq()), URL: q.page.Links.Message(key)}
	if ref.MayBeAnother(m) {
		q.page.Notice = "The queue was read again, and this may be another message that looks the same."
	}

	respond.PauseWithoutMessages(r.Context())
	if why := action.WhyUnsendable(m, false); why != "" {
		q.page.Unsendable = "No copy can be sent: " + why + "."
		if !m.Redacted() {
			q.page.Unsendable += " " + s.cfg.Remedies.Body
		}
	} else if q.original.Sender, err = s.cfg.Send(q.source); err != nil {
		q.page.Unsendable = "No copy can be sent: " + err.Error() + "."
	}
	return q, nil
}

func (q *sendRequest) close() {
	if q.page.Unsendable == "" {
		q.original.Sender.Close()
	}
}

// originalOf returns a clone with as much of the body as is stored, and the view of its source.
func (s *Server) originalOf(r *http.Request, v sources.View, ref sources.Ref) (m archive.Message, one sources.View, err error) {
	find := func() (archive.Message, error) {
		m, err := v.Resolve(r.Context(), ref)
		if err != nil {
			return m, err
		}
		if v.Body(m) != nil && m.BodySize() > largestFetchedBody {
			text := fmt.Sprintf("The page sends a body of up to %s. Use headerglass export and publish.", kit.Size(largestFetchedBody))
			return m, &sentenceError{errBodyPrefix, text}
		}
		return v.CopyUpTo(m, largestFetchedBody), nil
	}

	if one, err = v.Alone(ref.Source); err != nil {
		return m, one, err
	}
	m, err = s.sent.Original(sending.OriginalKey{SourceOrdinal: one.Ordinal(), Ref: ref}, find)
	return m, one, err
}

// serveSend serves the form, or with an id a result and the form that led to it.
func (s *Server) serveSend(w http.ResponseWriter, r *http.Request) error {
	q, err := s.parseSend(r)
	if err != nil {
		return err
	}
	defer q.close()

	id := r.URL.Query().Get("id")
	sent, known := s.sent.Result(q.page.URL, id)
	if known {
		q.page.Result = &sent.Result
	} else if id != "" {
		q.page.Notice = "The result of that copy and its edits are no longer known. This form has the original message."
	}
	return s.renderSend(w, r, http.StatusOK, q, sent.Form)
}

// serveSendStep sends the copy of a form, or only shows where it would go.
func (s *Server) serveSendStep(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, maxSendFormBytes)
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid, or too large.")
	}
	q, err := s.parseSend(r)
	if err != nil {
		return err
	}
	defer q.close()

	switch {
	case q.page.Unsendable != "" || r.PostForm.Get(sendcopy.FieldDo) != sendcopy.DoSend:
		return s.renderSend(w, r, http.StatusOK, q, r.PostForm)
	case !s.isToken(r.PostForm.Get("token")):
		q.page.Notice = "That form was from an earlier run of the explorer, so this click has sent nothing. Check it, and send again. " + q.page.Notice
		return s.renderSend(w, r, http.StatusForbidden, q, r.PostForm)
	}

	audit := sending.Audit{Log: s.cfg.Audit, Entry: gate.Entry(r, access.Entry{Event: access.EventAction, Source: q.source})}
	id, err := s.sent.Send(r.Context(), q.page.URL, q.original, r.PostForm, audit)
	if err != nil {
		return err
	}

	user, _ := s.operatorOf(r)
	s.logger.Info("a copy was asked for", "source", q.source, "user", user)
	http.Redirect(w, r, address.WithParameter(q.page.URL, "id", id), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

func (s *Server) renderSend(w http.ResponseWriter, r *http.Request, status int, q *sendRequest, form url.Values) error {
	if q.page.Unsendable != "" {
		status = http.StatusConflict
	} else {
		sending.Describe(r.Context(), q.original, form, &q.page)
	}
	return s.render(w, r, status, sendcopy.Document(q.page))
}
