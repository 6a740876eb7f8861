package params

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/sources"
)

// position returns the position that the parameter "before" or "after" names, or nil.
func (r *Request) position(name string, c address.Cursor) (sources.Position, error) {
	if c == "" {
		return nil, nil
	}
	if !r.Together {
		if seq := c.Seq(); seq != 0 && name == "before" {
			return sources.Position{seq - 1}, nil
		} else if seq != 0 {
			return sources.Position{seq}, nil
		}
	} else if p, ok := r.View.Position(string(c), name == "before"); ok {
		return p, nil
	}
	return nil, Invalid(name, "The parameter "+name+" is not a valid cursor for this list.")
}

// CursorBelow returns the value of "before" that lists the messages below p.
func (r *Request) CursorBelow(p sources.Position) address.Cursor {
	if r.Together {
		return address.Cursor(r.View.Text(p))
	}
	return address.At(p[0] + 1)
}

// CursorAbove returns the value of "after" that lists the messages above p.
func (r *Request) CursorAbove(p sources.Position) address.Cursor {
	if r.Together {
		return address.Cursor(r.View.Text(p))
	}
	return address.At(p[0])
}

// DropAfter removes the lower cursor, so that the request lists the newest messages first.
func (r *Request) DropAfter() {
	r.After = ""
	r.Oldest = false
	r.Query.Over = nil
	r.Query.Ascending = false
}

// DropCursors makes the request one for the first page.
func (r *Request) DropCursors() {
	r.DropAfter()
	r.Before = ""
	r.Query.Under = nil
	r.Query.Resume = nil
}

// sortedCursor is what the token of a sorted list stands for.
//
// Clients pass "next" back as "before" or "after", and for a single source they expect a number.
// A sequence number would not do: it would overwrite the limit that the client gave in that
// parameter, and its message may be evicted before the next request. So the cursor is cached and
// the client gets a token, a number far above any sequence number that JavaScript still holds
// exactly.
type sortedCursor struct {
	resume        *sources.SortCursor
	sort          address.Sort
	source        string
	before, after address.Cursor // of the first page
	oldest        bool
}

const (
	firstToken = 700_000_000_000_000
	tokens     = 100_000_000_000_000
	// sortKeyBytes is what the cache charges for each key of a cursor: the most that one can hold.
	sortKeyBytes = 1 << 10
)

func isToken(c address.Cursor) bool {
	if c == "" {
		return false
	}
	n := c.Seq()
	return n >= firstToken && n < firstToken+tokens
}

// Next returns the cursor of the page after found, or "" if there is none.
func (p *Parser) Next(ctx context.Context, req *Request, found *sources.Page) address.Cursor {
	switch {
	case found.Resume != nil:
		// Equal requests get equal tokens, so a client that polls does not fill the cache.
		last := found.Messages[len(found.Messages)-1]
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %v %d %q %q",
			req.Source, req.View.Key(last), last.ReceivedUnixNano(), req.Q, req.Encode()))
		token := address.At(firstToken + binary.BigEndian.Uint64(sum[:])%tokens)
		c := sortedCursor{found.Resume, req.Sort, req.Source, req.Before, req.After, req.Oldest}
		size := len(req.Query.Order)*sortKeyBytes + len(req.Sort.String()) + len(req.Before) + len(req.After)
		p.cursors.put(string(token), c, size, budget.Addr(ctx))
		return token
	case found.Next == nil:
		return ""
	case req.Query.Ascending:
		return req.CursorAbove(found.Next)
	}
	return req.CursorBelow(found.Next)
}

// resume replaces the token of a sorted list with the cursors of the list's first page, and returns
// where to continue. It returns nil if the request has no token.
func (p *Parser) resume(req *Request) (*sources.SortCursor, error) {
	name, token := "before", req.Before
	if !isToken(token) {
		name, token = "after", req.After
	}
	if req.Sort.Path == "" || !isToken(token) {
		return nil, nil
	}
	c, ok := p.cursors.get(string(token))
	switch {
	case !ok:
		return nil, ErrCursorExpired
	case c.sort != req.Sort || c.source != req.Source:
		return nil, Invalid(name, "The parameter "+name+" belongs to a list with another sort or source.")
	}
	req.Before = c.before
	req.After = c.after
	req.Oldest = c.oldest
	return c.resume, nil
}
