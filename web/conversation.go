package web

import (
	"context"
	"net/http"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/conversation"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
)

// maxComparedBytes is how many bytes of header tables are compared for one page.
const maxComparedBytes = 4 << 20

// serveFollow leads to the conversation of a message, or of a filter's matches.
func (s *Server) serveFollow(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}

	var start archive.Message
	if named := r.URL.Query().Get("m"); named != "" {
		ref, ok := params.ParseRef(named)
		if !ok {
			return params.Invalid("m", "The parameter m names no message.")
		}
		if start, err = req.View.Resolve(r.Context(), ref); err != nil {
			return err
		}
	}

	filter, err := conversation.Filter(r.Context(), req.View, req.Query.Dialect, req.Q, start)
	if err != nil {
		return err
	}
	redirect(w, s.links(&req).Conversation(filter))
	return nil
}

// showConversation fills in a list that is shown as a conversation. It has neither a chart nor a sidebar to count for.
func (s *Server) showConversation(ctx context.Context, p *listing.Page, req *params.Request) error {
	c, err := conversation.Of(ctx, req.View, req.Query)
	if err != nil {
		return err
	}

	messages := make([]archive.Message, len(c.Entries))
	for i, e := range c.Entries {
		messages[i] = e.Message
	}
	layout := preview.Decode(preview.Request{DialectOf: req.DialectOf}, []string{"$app_id", "$body"})

	l := &p.List
	l.Rows = rows(req.View, messages, *req, layout, nil)
	l.Columns = columns(layout, req)
	l.Count = &query.Count{Matched: c.Found.Matched, Complete: c.Found.Complete, Explain: c.Found.Explain}
	l.Empty = emptyReason(req.View, *req)
	p.Bar.Explain = &c.Found.Explain

	p.Conversation = &listing.Conversation{
		Turns: s.turns(req, &c, l.Rows), Live: c.Live, TimedOut: c.TimedOut, Outside: c.Outside, Cut: c.Cut, Untraced: c.Untraced,
	}
	for _, id := range c.OtherIDs {
		p.Conversation.OtherIDs = append(p.Conversation.OtherIDs, listing.OtherID(id))
	}
	if c.Stopped {
		p.Conversation.StoppedAt = min(len(c.Found.Messages), conversation.MaxMessages)
	}
	return nil
}

// turns describes each entry. rows are those of the entries.
func (s *Server) turns(req *params.Request, c *conversation.Conversation, rows []listing.Row) []listing.Turn {
	turns := make([]listing.Turn, len(c.Entries))
	budget := maxComparedBytes

	for i, e := range c.Entries {
		t := &turns[i]
		*t = listing.Turn{
			At: e.At, Recorded: e.Recorded, Queues: e.Queues, Unrouted: e.Unrouted,
			IsRequest: e.IsRequest, IsReply: e.IsReply, Unanswered: e.Unanswered,
		}

		if e.Request != nil {
			request := e.Request.Message.Unwrapped()
			t.Request = &listing.Route{Exchange: request.Exchange(), Key: request.RoutingKey()}
			t.ReplyTime, t.IsTimed = e.ReplyTime()
		}

		if e.Earlier != nil {
			budget -= rows[i].HeaderBytes + e.Earlier.Message.HeaderSize()
			t.Repeat = s.repeat(req, e, budget >= 0)
		}
	}
	return turns
}

func (s *Server) repeat(req *params.Request, e *conversation.Entry, compares bool) *listing.Repeat {
	v, before := req.View, e.Earlier.Message

	repeat := &listing.Repeat{CompareURL: s.links(req).Diff(params.Key(v, before), params.Key(v, e.Message)), TooLarge: !compares}
	if compares {
		repeat.Step = facts.StepBetween(s.factsOf(v, before), s.factsOf(v, e.Message), req.DialectOf(e.Message))

		isOfDelivery := func(f facts.StepField) bool { return conversation.IsOfDelivery(f.Name) }
		for _, fields := range []*[]facts.StepField{&repeat.Added, &repeat.Removed, &repeat.Changed} {
			*fields = slices.DeleteFunc(*fields, isOfDelivery)
		}
	}
	return repeat
}

// searchesID reports whether a list of several sources is the result of searching for one word, such as an id.
func searchesID(req *params.Request) bool {
	typed := query.InputOf(req.Q)
	_, lone := query.Lone(typed, nil)
	return req.Together && lone && typed != req.Q
}
