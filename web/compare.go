package web

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/compare"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/pasted"
	"github.com/headerglass/headerglass/web/sources"
)

// serveCompare compares the messages that the parameter m names, each time it stands
// in the address or several at once with commas. With "with" it leads to the
// comparison of one message with its older or newer neighbour of the same
// exchange and routing key.
func (s *Server) serveCompare(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	values := r.URL.Query()
	keys, err := compareKeys(values["m"])
	if err != nil {
		return err
	}
	if named := s.withSources(keys, values.Get("of")); !slices.Equal(named, keys) {
		values.Del("of")
		values.Del("m")
		for _, k := range named {
			values.Add("m", k.Stamped())
		}
		http.Redirect(w, r, s.base+address.PathCompare+"?"+values.Encode(), http.StatusSeeOther) // #nosec G710 -- a path of this site
		return nil
	}
	kept, err := keptByBrowser(values["kept"])
	if err != nil {
		return err
	}
	v := req.View
	if with := values.Get("with"); with != "" {
		return s.compareNeighbour(w, r, req, keys, with)
	}
	p := s.frame(&req)
	p.Title = "Compare"
	var ms []facts.Message
	var gone []address.Key
	var first error
	var notes []string
	resolved, err := v.ResolveAll(r.Context(), s.refsOf(keys))
	if err != nil {
		return err
	}
	for i, k := range keys {
		m, err := resolved[i].Message, resolved[i].Err
		switch part, ok := kept[address.Key{Source: k.Source, Seq: k.Seq}]; {
		case errors.Is(err, sources.ErrGone):
			notes = append(notes, "Message "+s.words(k)+" of an earlier run is no longer stored.")
		case errors.Is(err, sources.ErrAmbiguous):
			notes = append(notes, "Message "+s.words(k)+" of an earlier run cannot be told from others that look the same.")
		case errors.Is(err, archive.ErrEvicted) && ok:
			notes = append(notes, "Message "+s.words(k)+" was evicted. Only the headers and properties that this browser saved "+
				"are compared.")
			ms, err = append(ms, part), nil
		case errors.Is(err, archive.ErrEvicted):
			gone = append(gone, k)
			notes = append(notes, "Message "+s.words(k)+" has been evicted.")
		case errors.Is(err, archive.ErrNotYet):
			notes = append(notes, "There is no message "+s.words(k)+" yet.")
		case errors.Is(err, sources.ErrNoSource) && k.Source == "":
			notes = append(notes, "Message "+s.words(k)+" needs a source: choose one.")
		case errors.Is(err, sources.ErrNoSource):
			notes = append(notes, "Message "+s.words(k)+" names an unknown source.")
		case err != nil:
			return err
		default:
			if req.Query.Dialect == nil {
				req.Query.Dialect = v.DialectOf(m) // a comparison has one dialect: that of its first message
			}
			if sources.Ref(k).MayBeAnother(m) {
				notes = append(notes, "Message "+s.words(k)+": "+kit.MayBeAnother)
			}
			one := s.factsOf(v, m)
			one.Passage = v.Passage(m)
			ms = append(ms, one)
		}
		if first == nil {
			first = err
		}
	}
	page := func() templ.Component {
		d := compare.Build(ms, cmp.Or(req.Query.Dialect, fieldtable.Lenient()), p.Links)
		d.Notes, d.Gone = append(notes, d.Notes...), gone
		return compare.Page(p, d)
	}
	if first != nil && len(ms) < 2 {
		return &shownError{
			&sentenceError{first, strings.Join(notes, " ")},
			func(failure) (templ.Component, error) { return page(), nil },
		}
	}
	return s.render(w, r, http.StatusOK, page())
}

// refsOf gives a key without a source that of the primary source.
func (s *Server) refsOf(keys []address.Key) (refs []sources.Ref) {
	for _, k := range keys {
		k.Source = cmp.Or(k.Source, s.primaryName())
		refs = append(refs, sources.Ref(k))
	}
	return refs
}

// withSources gives each bare number the source that was chosen for it, or else that of the nearest message before it.
// Beside a primary source, a bare number means that source's message unless another was chosen.
func (s *Server) withSources(keys []address.Key, chosen string) []address.Key {
	if !s.sources.Several() || (chosen == "" && s.primaryName() != "") {
		return keys
	}

	var previous string
	if first := slices.IndexFunc(keys, func(k address.Key) bool { return k.Source != "" }); first >= 0 {
		previous = keys[first].Source
	}

	named := slices.Clone(keys)
	for i := range named {
		named[i].Source = cmp.Or(named[i].Source, chosen, previous)
		previous = named[i].Source
	}
	return named
}

// keptByBrowser are messages that a browser kept when they were marked: for each its key, a tilde
// and its content header, packed.
func keptByBrowser(given []string) (map[address.Key]facts.Message, error) {
	all := make(map[address.Key]facts.Message, len(given))
	for _, text := range given[:min(len(given), compare.Max)] {
		name, packed, _ := strings.Cut(text, "~")
		keys, err := compareKeys([]string{name})
		if err != nil {
			return nil, err
		}
		payload, err := pasted.Unpack(packed)
		h := wire.ViewContentHeader(payload)
		if err != nil || len(keys) != 1 || len(payload) < wire.ContentHeaderFixed || h.ClassID() != wire.ClassBasic {
			return nil, params.Invalid("kept", "A message that this browser has saved is truncated or changed.")
		}
		m := facts.Message{Partial: true, Source: keys[0].Source, Seq: keys[0].Seq, ContentHeader: payload}
		if m.Headers, m.HasHeaders = h.HeaderTable(); m.HasHeaders {
			m.HeadersOffset = h.HeaderTableOffset()
		}
		m.Properties, m.PropertiesErr = properties(h)
		all[keys[0]] = m
	}
	return all, nil
}

// words name a message in a sentence.
func (s *Server) words(k address.Key) string {
	if k.Source == "" {
		return kit.Num(k.Seq)
	}
	return kit.Num(k.Seq) + " of " + cmp.Or(s.sources.Labels()[k.Source], k.Source)
}

func compareKeys(given []string) ([]address.Key, error) {
	var keys []address.Key
	for _, list := range given {
		for text := range strings.SplitSeq(list, ",") {
			if text = strings.TrimSpace(text); text == "" {
				continue
			}
			ref, ok := params.ParseRef(text)
			if !ok {
				return nil, params.Invalid(
					"m",
					"A message is named by its sequence number, which is a whole number from 1, with its source "+
						"and a colon before it where there are several.",
				)
			}
			if k := address.Key(ref); !slices.ContainsFunc(keys, k.Is) {
				keys = append(keys, k)
			}
		}
	}
	if len(keys) > compare.Max {
		return nil, params.Invalid("m", "At most "+strconv.Itoa(compare.Max)+" messages are compared at once.")
	}
	return keys, nil
}

func (s *Server) compareNeighbour(
	w http.ResponseWriter,
	r *http.Request,
	req params.Request,
	keys []address.Key,
	with string,
) error {
	if len(keys) != 1 || with != "older" && with != "newer" {
		return params.Invalid("with", `The parameter "with" is "older" or "newer", beside one message.`)
	}
	v := req.View
	m, err := v.Resolve(r.Context(), sources.Ref(keys[0]))
	if err != nil {
		return err
	}
	if other, ok := v.Alike(r.Context(), m, with == "older"); ok {
		http.Redirect(w, r, address.Links{Base: s.base}.Diff(params.Key(v, m), params.Key(v, other)), http.StatusSeeOther)
		return nil
	}
	none := "No " + with + " stored message has the exchange and routing key of message " + s.words(keys[0]) + "."
	if s.errorFormat(r, failure{Status: http.StatusNotFound}) != formatHTML {
		return &sentenceError{errNotAlike, none}
	}
	// The link is offered where only a long search could tell. A search that finds nothing has not failed.
	p := s.frame(&params.Request{State: address.State{Local: req.Local}, View: v, Scope: req.Scope})
	p.Title = "Compare"
	d := compare.Build([]facts.Message{s.factsOf(v, m)}, cmp.Or(s.params.DefaultDialect(v), v.DialectOf(m)), p.Links)
	d.Notes = append(d.Notes, none)
	return s.render(w, r, http.StatusOK, compare.Page(p, d))
}
