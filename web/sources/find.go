package sources

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/budget"
)

// find returns a page of the messages that match f, newest first also where the request is for the
// oldest: then they are those next to its place. A nil filter matches all.
func (v View) find(ctx context.Context, f *query.Filter, r scanRequest) (Page, error) {
	p, err := v.look(ctx, f, r)
	if r.Ascending {
		slices.Reverse(p.Messages)
	}
	return p, err
}

// look is find in the order of the request.
func (v View) look(ctx context.Context, f *query.Filter, r scanRequest) (Page, error) {
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		return Page{}, err
	}
	defer release()
	return v.page(ctx, f, r)
}

// neighbourBudget is how long each neighbour of a message is looked for.
const neighbourBudget = 100 * time.Millisecond

// Adjacent returns the next older or newer match of q beside m. It returns the zero Message if there is
// none, or none is found in time.
func (v View) Adjacent(ctx context.Context, q Query, m archive.Message, older bool) archive.Message {
	r := q.request()
	r.Under, r.Over, r.Ascending, r.Limit, r.Budget = nil, nil, !older, 1, neighbourBudget
	if older {
		r.Under = v.Below(m)
	} else {
		r.Over = v.Above(m)
	}
	p, err := v.look(ctx, q.Filter, r)
	if err != nil || len(p.Messages) == 0 {
		return archive.Message{}
	}
	return p.Messages[0]
}

const (
	// alikeTime is how long the nearest message with the same exchange and routing key is looked
	// for.
	alikeTime = 500 * time.Millisecond
	// alikeChecks is how many messages are compared between two looks at the clock.
	alikeChecks = 1024
	// alikeNearby is how many messages are compared each time that a message is opened.
	alikeNearby = 256
)

// Alike is the nearest older or newer message of the same source with the exchange and routing key
// of m. ok is false where none is kept, or none is found in time.
func (v View) Alike(ctx context.Context, m archive.Message, older bool) (alike archive.Message, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, alikeTime)
	defer cancel()
	alike, ok, _ = v.alike(m, older, func(compared int) bool { return compared%alikeChecks == 0 && ctx.Err() != nil })
	return alike, ok
}

// LacksAlike reports whether [View.Alike] is certain to find nothing. It reads only a few messages
// beside m, and is false if there are others.
func (v View) LacksAlike(m archive.Message, older bool) bool {
	_, _, exhausted := v.alike(m, older, func(compared int) bool { return compared > alikeNearby })
	return exhausted
}

// alike is Alike until stop returns true. exhausted says that no message is left to compare.
func (v View) alike(m archive.Message, older bool, stop func(compared int) bool) (alike archive.Message, found, exhausted bool) {
	at := v.of(m)
	if at < 0 {
		return alike, false, true
	}
	others := v.snaps[at].Forward(m.Seq())
	if older {
		others = v.snaps[at].Backward(m.Seq())
	}
	n := 0
	for other := range others {
		if bytes.Equal(other.RoutingKey(), m.RoutingKey()) && bytes.Equal(other.Exchange(), m.Exchange()) {
			return other, true, false
		}
		if n++; stop(n) {
			return alike, false, false
		}
	}
	return alike, false, true
}

// Range is a run of messages that match: Count of them, all that are above From and below To.
type Range struct {
	From, To Position
	Count    int
	// More: older ones match too.
	More bool
	// Last is the largest sequence number among them.
	Last uint64

	metUndecided bool // see CountUndecided
}

// maxLook is how many messages of a range are looked for at a time.
const maxLook = 1000

// LastMatches returns the range of the newest matches of q, at most most of them.
func (v View) LastMatches(ctx context.Context, q Query, most int) (Range, error) {
	return v.lastMatches(ctx, q, most, func(archive.Message) {})
}

// lastMatches calls visit for each message of the range, newest first.
func (v View) lastMatches(ctx context.Context, q Query, most int, visit func(archive.Message)) (Range, error) {
	f, r := q.Filter, q.request()
	r.Ascending, r.IncludeDamaged = false, false
	if r.Under == nil {
		r.Under = v.Now().End()
	}
	found := Range{From: r.Under, To: r.Under}
	v = v.At(nil) // snapshots keep what is evicted meanwhile
	for {
		r.Limit = min(most+1-found.Count, maxLook)
		err := v.lookNow(ctx, f, r, func(p Page) {
			some := p.Messages[:min(len(p.Messages), most-found.Count)]
			found.From = v.Lowest(some, found.From)
			for _, m := range some {
				found.Last = max(found.Last, m.Seq())
				visit(m)
			}
			found.Count += len(some)
			found.More = len(some) < len(p.Messages)
			found.metUndecided = found.metUndecided || p.Damaged > 0
			r.Under = p.Next
		})
		if err != nil || r.Under == nil || found.More {
			return found, err
		}
	}
}

// lookNow shows what a look finds now. Nothing of the archives is kept while it waits its turn, nor
// when it returns.
func (v View) lookNow(ctx context.Context, f *query.Filter, r scanRequest, show func(Page)) error {
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		return err
	}
	defer release()
	defer budget.BeginReading(ctx)()
	p, err := v.Now().page(ctx, f, r)
	if err == nil {
		show(p)
	}
	return err
}

const (
	// eachLook is how many messages Each looks up at a time, eachBytes how much of them it copies
	// at a time, if they are more than one.
	eachLook  = 200
	eachBytes = 64 << 10
)

// EachIn calls do for the matches of q in a range, oldest first, until it fails. They are made by Copy,
// and nothing of the archives is kept meanwhile: what is evicted before its turn is left out, so
// that do is called less often than the range counts. Their bytes are taken from room before. It
// waits its turn for as long as ctx lasts.
func (v View) EachIn(ctx context.Context, q Query, over Range, room Room, do func(archive.Message) error) error {
	f, r := q.Filter, q.request()
	v = v.At(nil) // snapshots keep what is evicted meanwhile
	some := make([]archive.Message, 0, eachLook)
	// copies are those of the next few places, as far as they are still there: what was fetched
	// from disk for one of them serves its neighbours.
	copies := func(places []place) (looked int, taken int64, err error) {
		some = some[:0]
		for _, at := range places {
			n, err := v.bytes(at)
			if err != nil {
				looked++
				continue // evicted
			}
			if looked > 0 && taken+n > eachBytes {
				break
			}
			if room != nil {
				if err := room.Take(n); err != nil {
					if looked > 0 { // what there is room for is written first
						break
					}
					return looked, taken, err
				}
			}
			taken += n
			looked++
			if m, err := v.clone(at); err == nil {
				some = append(some, m)
			}
		}
		return looked, taken, nil
	}
	write := func(places []place) (int, error) {
		looked, taken, err := copies(places)
		if room != nil {
			defer room.Give(taken)
		}
		for i := range some {
			if err == nil {
				err = do(some[i])
			}
			some[i] = archive.Message{}
		}
		return looked, err
	}
	all := make([]place, 0, eachLook)
	places := all
	r.Ascending, r.IncludeDamaged, r.Limit = true, false, eachLook
	for r.Over, r.Under = over.From, over.To; over.Count > 0 && r.Over != nil; {
		var next Position
		var err error
		places, next, err = v.places(ctx, f, r, places[:0])
		if errors.Is(err, budget.ErrBusy) {
			continue
		}
		if err != nil {
			return err
		}
		r.Over = next
		for len(places) > 0 {
			n, err := write(places)
			if err != nil {
				return err
			}
			places = places[n:]
		}
		places = all[:0]
	}
	return nil
}

// place is where a message is, without its memory.
type place struct {
	member int
	seq    uint64
}

// places are those of a page, and where to go on.
func (v View) places(ctx context.Context, f *query.Filter, r scanRequest, dst []place) ([]place, Position, error) {
	var next Position
	err := v.lookNow(ctx, f, r, func(p Page) {
		for _, m := range p.Messages {
			dst = append(dst, place{v.of(m), m.Seq()})
		}
		next = p.Next
	})
	return dst, next, err
}

// bytes and clone look at a message and let go of the archive again.

func (v View) bytes(at place) (int64, error) {
	m, err := v.members[at.member].Archive.Snapshot().Get(at.seq)
	return v.CopyBytes(m), err
}

func (v View) clone(at place) (archive.Message, error) {
	m, err := v.members[at.member].Archive.Snapshot().Get(at.seq)
	return v.Copy(m), err
}
