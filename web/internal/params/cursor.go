package params

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/sources"
)

// position returns the position that the parameter "before" or "after" names, or nil. If the cursor's anchor has got
// another number, the cursor moves with it.
func (r *Request) position(ctx context.Context, name string, c *address.Cursor) (sources.Position, error) {
	anchor, ok := c.Anchor()
	if !ok {
		return r.place(name, *c)
	}
	if !isValid(anchor) {
		return nil, invalidCursor(name)
	}

	m, err := r.View.Resolve(ctx, sources.Ref(anchor))
	switch {
	case errors.Is(err, archive.ErrEvicted), errors.Is(err, sources.ErrNoSource): // it does not say that the numbers have changed
	case errors.Is(err, sources.ErrGone), errors.Is(err, sources.ErrStillReading), errors.Is(err, sources.ErrAmbiguous):
		return nil, ErrCursorExpired
	case err != nil:
		return nil, err
	case Key(r.View, m) == anchor:
	case name == "before":
		*c = r.CursorBelow(r.View.Below(m)).Beside(Key(r.View, m))
	default:
		*c = r.CursorAbove(r.View.Above(m)).Beside(Key(r.View, m))
	}
	return r.place(name, *c)
}

// place is position without regard to the anchor.
func (r *Request) place(name string, c address.Cursor) (sources.Position, error) {
	if c == "" {
		return nil, nil
	}
	if !r.Together {
		if seq := c.Seq(); seq != 0 && name == "before" {
			return sources.Position{seq - 1}, nil
		} else if seq != 0 {
			return sources.Position{seq}, nil
		}
	} else if p, ok := r.View.Position(c.Place(), name == "before"); ok {
		return p, nil
	}
	return nil, invalidCursor(name)
}

func invalidCursor(name string) error {
	return Invalid(name, "The parameter "+name+" is not a valid cursor for this list.")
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

// DropBounds removes both cursors, but not the place in a sorted list.
func (r *Request) DropBounds() {
	r.DropAfter()
	r.Before = ""
	r.Query.Under = nil
}

// DropCursors makes the request one for the first page.
func (r *Request) DropCursors() {
	r.DropBounds()
	r.SortedPage = ""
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
	// previous is the token of the page before, or "" if that is the first.
	previous address.Cursor
	// opening tells a source from one that had its name before.
	opening int
}

// opening is 0 for a list of several sources, whose cursors outlast each of them.
func (r *Request) opening() int {
	if r.Together {
		return 0
	}
	return r.View.Ordinal()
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

// ErrOtherList is joined to the error for the cursor of another sorted list.
var ErrOtherList = errors.New("web: the cursor is of another list")

// HasUnusedToken reports whether a list that is not sorted has the cursor of a sorted one.
func (r *Request) HasUnusedToken() bool { return isToken(r.Before) || isToken(r.After) }

// Next returns the cursor of the page after found, or "" if there is none.
func (p *Parser) Next(ctx context.Context, req *Request, found *sources.Page) address.Cursor {
	switch {
	case found.Resume != nil:
		return p.token(ctx, req, found.Messages[len(found.Messages)-1], found.Resume)
	case found.Next == nil:
		return ""
	case req.Query.Ascending:
		return req.CursorAbove(found.Next)
	}
	return req.CursorBelow(found.Next)
}

// SortedPages returns the cursors of the pages around one of a sorted list, which shows the first of the messages found.
// Each is "" if there is no such page, and previous also if that is the first.
func (p *Parser) SortedPages(ctx context.Context, req *Request, found *sources.Page, shown int) (previous, next address.Cursor) {
	if c, ok := p.cursors.get(string(req.SortedPage)); ok {
		previous = c.previous
	}
	if shown == len(found.Messages) && found.Resume == nil {
		return previous, ""
	}
	return previous, p.token(ctx, req, found.Messages[shown-1], req.View.SortCursorAfter(req.Query, found.Messages[:shown]))
}

// token caches where a sorted list goes on after the last message of a page.
func (p *Parser) token(ctx context.Context, req *Request, last archive.Message, resume *sources.SortCursor) address.Cursor {
	// Equal requests get equal tokens, so a client that polls does not fill the cache.
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %v %d %q %q",
		req.Source, req.View.Key(last), last.ReceivedUnixNano(), req.Q, req.Encode()))
	token := address.At(firstToken + binary.BigEndian.Uint64(sum[:])%tokens)

	c := sortedCursor{resume, req.Sort, req.Source, req.Before, req.After, req.Oldest, req.SortedPage, req.opening()}
	size := len(req.Query.Order)*sortKeyBytes + len(req.Sort.String()) + len(req.Before) + len(req.After)
	p.cursors.put(string(token), c, size, budget.Addr(ctx))
	return token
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
		return nil, errors.Join(Invalid(name, "The parameter "+name+" belongs to a list with another sort or source."), ErrOtherList)
	case c.opening != req.opening():
		return nil, ErrCursorExpired
	}
	req.SortedPage = token
	req.Before = c.before
	req.After = c.after
	req.Oldest = c.oldest
	return c.resume, nil
}
