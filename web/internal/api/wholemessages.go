package api

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// pageHeader is the response header of WholeMessages that has a pageEnd.
const pageHeader = "Headerglass-Page"

// pageEnd is what a page of JSON Lines has no place for.
type pageEnd struct {
	Next       string   `json:"next"` // the cursor of the next page; "" after the last
	End        string   `json:"end"`  // as "after", it lists what arrives later
	Evicted    uint64   `json:"evicted"`
	Damaged    uint64   `json:"damaged,omitempty"`    // as in listingEnd
	Unreadable uint64   `json:"unreadable,omitempty"` // as in listingEnd
	Coverage   coverage `json:"coverage"`
	// Dialects has the dialect that reads each source on the page, by the "source" of its messages.
	Dialects map[string]string `json:"dialects"`
	hinted
}

// WholeMessages serves the page that Messages would, with each message as in a JSON Lines export. With
// "after", the oldest comes first.
func (a *API) WholeMessages(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	p, covered, err := a.page(r.Context(), &req)
	if err != nil {
		return err
	}
	end := pageEnd{
		Next: string(a.Parser.Next(r.Context(), &req, &p)), End: string(req.CursorAbove(req.View.End())),
		Damaged: p.Damaged, Unreadable: p.Unreadable, Coverage: newCoverage(covered), Dialects: map[string]string{},
		hinted: hintFor(r, &req, p.Matched, p.Damaged),
	}
	for _, m := range p.Messages {
		end.Dialects[m.Origin().Source] = req.DialectOf(m).Name()
	}
	keys := convert(p.Messages, req.View.Key)
	if req.Query.Ascending && req.Query.Order == nil {
		slices.Reverse(keys)
		end.Evicted = req.View.EvictedAfter(req.Query.Over)
	}
	header, err := marshal(&end)
	if err != nil {
		return err
	}
	req.View = req.View.At(nil) // a slow reader must not keep evicted messages in memory
	copyMessage := copyOf
	if r.URL.Query().Get("prefix") == "1" {
		copyMessage = copyOfPrefix
	}
	return a.Responder.Stream(w, r, flushBytes, true, func(_ context.Context, out *respond.Streamed) error {
		w.Header().Set("Content-Type", "application/jsonl")
		w.Header().Set(pageHeader, strings.ReplaceAll(string(header), "\x7f", `\u007f`)) // JSON allows DEL, and HTTP does not
		var buf []byte
		for _, key := range keys {
			m, size, err := copyMessage(req.View, key, out)
			if err != nil {
				return err
			}
			a.FullDecodes.Add(1)
			if buf, err = typedjson.WriteWhole(out, buf[:0], m, req.DialectOf(m)); err == nil {
				_, err = out.Write([]byte{'\n'})
			}
			out.Give(size)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// copyOf copies a message, and takes its size from room.
func copyOf(v sources.View, key sources.Key, room sources.Room) (m archive.Message, size int64, err error) {
	if m, err = v.Now().Get(key); err != nil {
		return m, 0, respond.ErrOvertaken
	}
	size = v.CopyBytes(m)
	if err := room.Take(size); err != nil {
		return archive.Message{}, 0, err
	}
	return v.Copy(m), size, nil
}

// copyOfPrefix is copyOf without the rest of a long body, unless that records a part of the message's failure.
func copyOfPrefix(v sources.View, key sources.Key, room sources.Room) (m archive.Message, size int64, err error) {
	cut, size, err := copyOf(v.WithBodyPrefixes(), key, room)
	if err != nil || uint64(len(cut.Body())) == cut.BodySize() {
		return cut, size, err
	}

	room.Give(size) // waiting for room while holding some could block two requests for good
	whole, size, err := copyOf(v, key, room)
	if err != nil {
		return copyOf(v.WithBodyPrefixes(), key, room)
	}

	inCut, inWhole := query.FailureOf(cut, v.DialectOf(cut)), query.FailureOf(whole, v.DialectOf(cut))
	if inWhole == nil || (inCut != nil && *inCut == *inWhole) {
		return cut, size, nil
	}
	return whole, size, nil
}
