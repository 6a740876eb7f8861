package web

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/layers"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/contract"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/conversation"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// serveMessage serves one message: the whole page, or what stands in the inspector
// when a script asks for it.
func (s *Server) serveMessage(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parsePage(r)
	if s.isFromStaleList(r, &req, err) {
		w.Header().Set(loadHeader, s.ownURL(r))
		http.Error(w, "This list is out of date. Load the page again.", http.StatusConflict)
		return nil
	}
	if err != nil {
		return err
	}
	if to := cmp.Or(urlOfFilter(r, &req), s.listWithoutMessage(r, &req), urlAfterClicks(r, &req)); to != "" {
		redirect(w, to)
		return nil
	}
	m, err := params.Message(req.View, r)
	if err != nil {
		return err
	}
	asked, _ := params.MessageRef(r) // it has just been resolved
	staleOffsets := namesOffsets(r.URL.Query()) && !asked.KeepsOffsets(m)
	if wantsCopy(r) && (staleOffsets || asked.MayBeAnother(m)) {
		return errStaleCopy
	}
	if asked.Seq != m.Seq() || staleOffsets {
		http.Redirect(w, r, s.renumbered(r, req.View, asked, m), http.StatusFound) // #nosec G710 -- a path of this site
		return nil
	}
	if wantsCopy(r) {
		text, ok := copiedPart(m, s.factsOf(req.View, m), req.DialectOf(m), r.URL.Query().Get("part"), req.At)
		return serveCopy(w, text, ok)
	}

	// The route comes first, so that no half-built page waits for the broker.
	var route *routereport.Report
	loadRouting := req.View.Routing(m)
	if loadRouting != nil && req.Tab == address.TabRoute {
		respond.Pause(r.Context())
		model, incomplete := loadRouting(r.Context())
		if err := respond.Resume(r.Context()); err != nil {
			return err
		}
		route = model.Explain(m, incomplete)
	}

	hideLeft(&req)
	partial := params.WantsPart(r)
	var p views.Page
	if partial || req.Full {
		p.Frame, p.Bar.Query = s.frame(&req), req.Q
		p.Bar.Run = s.runOf(&req)
		p.Bar.Error, _ = errors.AsType[*query.Error](req.FilterErr)
	} else if p, err = s.pageAround(r, req, m); err != nil {
		return err
	}
	if req.Tab == address.TabLaidOpen { // what the body is wrapped in may take much to unwrap
		share, err := s.budget.Take(r.Context(), budget.Page, clientOf(r), layers.Memory, nil)
		if err != nil {
			return err
		}
		defer share.Release()
	}
	older, newer := neighbours(r.Context(), req, m, p.List.Rows)
	p.Title = "#" + strconv.FormatUint(m.Seq(), 10)
	shown := s.factsOf(req.View, m)
	shown.Passage = req.View.Passage(m)
	shown.Whole = req.View.Body(m) != nil
	document := query.DocumentOf(m, maxBodyFields)
	decompressed, isWhole := decompressedJSON(m, document)
	o := opened.Build(shown, opened.Options{
		Links:    p.Links,
		Dialect:  req.DialectOf(m),
		Older:    older,
		Newer:    newer,
		Now:      p.Now,
		TraceURL: s.cfg.TraceURL,
		FrameMax: s.frameMax(req.View, m),
		Siblings: siblings(req.View, shown),
		BodyHint: s.cfg.Remedies.Body,
		MoreBody: r.URL.Query().Get("more") == "1",
		Names:    queueNames(req.View, m),

		ExportsWhole:      req.View.CopiesWhole(m),
		DecompressedJSON:  decompressed,
		DecompressedWhole: isWhole,

		NoOlderAlike: req.View.LacksAlike(m, true),
		NoNewerAlike: req.View.LacksAlike(m, false),

		Document:   document,
		Wrapper:    wrapperOf(req.View, m),
		Failure:    query.FailureOf(m, req.DialectOf(m)),
		Violations: violations(m, req.DialectOf(m)),

		Counterpart: s.counterpart(req.View, shown),
	})

	o.Time = clockTime(m, &req, new(query.Scratch))

	if conversation.HasID(m, req.DialectOf(m)) {
		o.FollowURL = p.Links.FollowFrom(shown.Key(), "")
	}

	o.MayBeAnother = asked.MayBeAnother(m)
	o.HasRoute = loadRouting != nil
	o.Route = route

	if _, refused := s.operator(r); refused == nil {
		acting.OfferAlone(req.View, m, p.Frame, &o)
	}

	o.Send = s.sendOffer(r, req.View, m, p.Links)

	p.Opened = &o
	if partial {
		return s.render(w, r, http.StatusOK, views.InspectorPane(p.Links, p.Opened, nil))
	}
	return s.render(w, r, http.StatusOK, views.Document(p))
}

// maxBodyFields is how many fields of a JSON body get tools, which take half a kilobyte for each.
const maxBodyFields = 5000

// decompressedJSON returns the text that the list shows of a body that is compressed JSON or MessagePack, or nil.
// Another body without fields is not read again.
func decompressedJSON(m archive.Message, document query.BodyDocument) (_ []byte, whole bool) {
	if len(document.Fields) == 0 && !query.ReadsAsJSON(m.Unwrapped(), m.Body()) {
		return nil, false
	}

	text, whole, converted := new(query.Scratch).ShownBody(m)
	if !converted && (bytes.Equal(text, m.Body()) || bytes.IndexAny(bytes.TrimSpace(text), "{[") != 0) {
		return nil, false
	}
	return text, whole
}

// wrapperOf returns the firehose's message around m, or nil.
func wrapperOf(v sources.View, m archive.Message) *opened.Wrapper {
	if !m.Traced() {
		return nil
	}
	encoded, _ := new(archive.Unwrapper).Trace(&m).HeaderTable()
	w := &opened.Wrapper{RoutingKey: m.RoutingKey(), Headers: encoded, ContentHeader: m.Header().Payload()}
	if v.InAllTraffic(m) {
		w.Reached = new(v.Reached(m))
	}
	return w
}

// violations are what is not as agreed in the headers of m.
func violations(m archive.Message, d *fieldtable.Dialect) (list []opened.Violation) {
	agreed, ok := m.Origin().Contract.(*contract.Contract)
	if !ok {
		return nil
	}
	all, _ := agreed.Violations(m, d)
	for _, v := range all {
		list = append(list, opened.Violation(v))
	}
	return list
}

// frameMax is the largest frame that was agreed upon with the broker which m comes from.
func (s *Server) frameMax(v sources.View, m archive.Message) int {
	if one, err := v.Alone(v.Key(m).Source); err == nil {
		return one.Status().FrameMax
	}
	return 0
}

// queueNames returns the cached header counts of the source of m.
func queueNames(v sources.View, m archive.Message) []archive.KeyCount {
	one, err := v.Alone(v.Key(m).Source)
	if err != nil {
		return nil
	}
	return one.Names()
}

// factsOf is everything that is kept of m. It counts as one full decode.
func (s *Server) factsOf(from sources.View, m archive.Message) facts.Message {
	s.fullDecodes.Add(1)
	ref := from.Ref(m)
	m = m.Unwrapped()
	encoded, ok := m.HeaderTable()
	h := m.Header()
	v := facts.Message{
		Source:        ref.Source,
		Seq:           m.Seq(),
		Fingerprint:   ref.Fingerprint,
		Received:      m.Received(),
		DeliveryTag:   m.DeliveryTag(),
		Redelivered:   m.Redelivered(),
		Left:          m.Left(),
		Exchange:      m.Exchange(),
		RoutingKey:    m.RoutingKey(),
		ConsumerTag:   m.ConsumerTag(),
		TimestampCut:  m.TimestampCut(),
		Headers:       encoded,
		HasHeaders:    ok,
		ContentHeader: h.Payload(),
		Body:          m.Body(),
		BodySize:      m.BodySize(),
	}
	if ok {
		v.HeadersOffset = h.HeaderTableOffset()
	}
	v.Removed, v.BodyRedacted = m.Removed(), m.BodyRedacted()
	v.BodyEdited = m.BodyValuesRedacted()
	v.Properties, v.PropertiesErr = properties(h)
	return v
}

// counterpart is what a message was that passed through a relay, on its other way; nil where that
// is not known.
func (s *Server) counterpart(v sources.View, m facts.Message) *facts.Message {
	if m.Passage == nil {
		return nil
	}
	others := m.Passage.Published
	if m.Passage.Method == source.Publish {
		others = m.Passage.Delivered
	}
	if len(others) == 0 {
		return nil
	}
	other, err := v.Get(sources.Key{Source: m.Source, Seq: others[0]})
	if err != nil {
		return nil
	}
	as := s.factsOf(v, other)
	return &as
}

// siblings returns the keys of the messages that the passage of m names.
func siblings(v sources.View, m facts.Message) map[uint64]address.Key {
	if m.Passage == nil {
		return nil
	}

	keys := map[uint64]address.Key{}
	for _, seq := range slices.Concat(m.Passage.Published, m.Passage.Delivered, m.Passage.Returned) {
		keys[seq] = address.Key(v.RefOf(sources.Key{Source: m.Source, Seq: seq}))
	}
	return keys
}

// properties lists what is set in a content header, and says why the list ends
// early; "": it does not.
func properties(h wire.ContentHeader) (list []wire.Property, damage string) {
	for p, err := range h.All() {
		if err != nil {
			return list, err.Error()
		}
		list = append(list, p)
	}
	return list, ""
}

// neighbours are the messages before and after m under the filter; the zero Key where there is
// none, or none is found in time. Those on the page beside it need not be looked for.
func neighbours(
	ctx context.Context, req params.Request, m archive.Message, rows []listing.Row,
) (older, newer address.Key) {
	v := req.View
	for i, r := range rows {
		if req.Steps || r.Seq != m.Seq() || r.Source != v.Key(m).Source {
			continue
		}
		if i > 0 {
			newer = rows[i-1].Key()
		}
		if i+1 < len(rows) {
			older = rows[i+1].Key()
		}
	}
	if older.Seq == 0 {
		if other := v.Adjacent(ctx, req.Query, m, true); !other.IsZero() {
			older = params.Key(v, other)
		}
	}
	if newer.Seq == 0 {
		if other := v.Adjacent(ctx, req.Query, m, false); !other.IsZero() {
			newer = params.Key(v, other)
		}
	}
	return older, newer
}

// renumbered is the URL of r for the number that its message has now. It keeps the filter, the columns and the tab.
func (s *Server) renumbered(r *http.Request, v sources.View, asked sources.Ref, m archive.Message) string {
	k := params.Key(v, m)
	if asked.MayBeAnother(m) { // with the new stamp, the page could not say so
		k.Fingerprint = asked.Fingerprint
		k.Received = asked.Received
	}
	link := address.Links{Base: s.base}.Permalink(k)

	kept := withoutCursors(r.URL.Query())
	if !asked.KeepsOffsets(m) {
		for _, name := range offsetParameters() {
			kept.Del(name)
		}
	}
	kept.Del(address.Fingerprint)
	kept.Del(address.Seen)
	if len(kept) == 0 {
		return link
	}
	return link + "&" + kept.Encode()
}

// withoutCursors removes the parameters that hold sequence numbers, which mean nothing in another run.
func withoutCursors(values url.Values) url.Values {
	values.Del("before")
	values.Del("after")
	return values
}
