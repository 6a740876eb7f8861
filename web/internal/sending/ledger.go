package sending

import (
	"context"
	"net/url"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/sendcopy"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	keptResults = 64
	// A few originals outlast their eviction, since a busy source forgets a message sooner than a person edits it.
	keptOriginals       = 16
	largestKeptOriginal = 512 << 10
)

// Sent is what became of a copy, and the values that restore its form.
type Sent struct {
	Result sendcopy.Result
	Form   url.Values
}

// Ledger remembers the latest copies, so that a form which arrives twice is sent once. It is safe for concurrent use.
type Ledger struct {
	results   *lru.Cache[resultKey, *pending]
	originals *lru.Cache[OriginalKey, archive.Message]
}

// OriginalKey names a message of a source that has not been closed since.
type OriginalKey struct {
	SourceOrdinal int
	Ref           sources.Ref
}

type resultKey struct{ page, id string }

type pending struct {
	once sync.Once
	sent Sent
	err  error
}

// NewLedger returns an empty one.
func NewLedger() *Ledger {
	results, _ := lru.New[resultKey, *pending](keptResults) // only a size of 0 fails
	originals, _ := lru.New[OriginalKey, archive.Message](keptOriginals)
	return &Ledger{results: results, originals: originals}
}

// Send sends the copy of a form, unless the very same form has come before. Each form that is shown has a value of its
// own, so Send again differs. page is the path of the form. The result has the id that is returned.
func (l *Ledger) Send(ctx context.Context, page string, o Original, form url.Values, audit Audit) (id string, err error) {
	key := resultKey{page, digest(form.Encode())}
	p := new(pending)
	if earlier, found, _ := l.results.PeekOrAdd(key, p); found {
		p = earlier
	}

	p.once.Do(func() { p.sent, p.err = send(ctx, o, form, audit) })
	if p.err != nil { // nothing was sent, so the same form may be tried again
		l.results.Remove(key)
	}
	return key.id, p.err
}

// Result returns what Send has done with a form, if that is still known.
func (l *Ledger) Result(page, id string) (_ Sent, known bool) {
	p, known := l.results.Get(resultKey{page, id})
	if !known {
		return Sent{}, false
	}

	// An id is told only after its Send has returned, so this orders the reads and never waits.
	p.once.Do(func() {})
	return p.sent, true
}

// Original returns the message of a form that was shown recently, or else what find returns, which must be a clone.
func (l *Ledger) Original(key OriginalKey, find func() (archive.Message, error)) (archive.Message, error) {
	if m, kept := l.originals.Get(key); kept {
		return m, nil
	}

	m, err := find()
	if err == nil && m.Bytes() <= largestKeptOriginal {
		l.originals.Add(key, m)
	}
	return m, err
}
