package archive

import (
	"cmp"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// Config configures an Archive. The zero value is usable.
type Config struct {
	// bound on segments, shapes and columns together; 0: 256 MiB, at least 64 KiB
	MaxBytes int64
	// Pool is shared with other archives, and has the bound in place of MaxBytes; nil: it is shared
	// with none.
	Pool      *Pool
	BodyLimit int                 // octets kept of a body; 0: 64 KiB, negative: none
	Dialect   *fieldtable.Dialect // reads the tags for shapes and marks; nil: Lenient
	// 0: a 64th of the archive's share, between 256 KiB and 4 MiB; at most an eighth of it
	SegmentBytes int
	MaxShapes    int // 0 or more than 65,535: 65,535
	// what to remove from messages before they are stored; nil: nothing
	Redact *Redaction
	// where the messages come from
	Origin Origin
	// where sealed segments are kept when they leave memory; nil: they are evicted
	Shelf Shelf
	// WholeBodyLimit is the size up to which the rest of a body, beyond BodyLimit, is kept in spare
	// memory; 0: never. See [Archive.Rest].
	WholeBodyLimit int
}

// The bounds of a Config that has none.
const (
	DefaultMaxBytes  = 256 << 20
	DefaultBodyLimit = 64 << 10
)

const (
	minMaxBytes = 64 << 10
	minSegment  = 256 << 10
	maxSegment  = 4 << 20
	maxShapes   = 1<<16 - 1
	shapeShare  = 32       // shapes take at most one part in so many of an archive's share
	columnShare = 8        // columns likewise of a pool
	fetchShare  = 16       // segments fetched from a shelf likewise
	shelveShare = 4        // what is on its way to a shelf, or being indexed, likewise,
	maxShelving = 24 << 20 // and so many bytes at most
)

func (c Config) withDefaults() Config {
	if c.Pool == nil {
		c.Pool = NewPool(cmp.Or(c.MaxBytes, DefaultMaxBytes))
	}
	c.Origin.redaction = c.Redact
	c.Origin.left = new(atomic.Pointer[func(uint64) bool])
	c.Origin.skipped = new(atomic.Pointer[func(Message) string])
	c.Origin.noTime = new(noTimeMarks)
	c.Origin.recorded = new(atomic.Pointer[[]recordedRun])
	c.Origin.empty = new(atomic.Pointer[[]string])
	c.BodyLimit = max(cmp.Or(c.BodyLimit, DefaultBodyLimit), 0)
	if c.Dialect == nil {
		c.Dialect = fieldtable.Lenient()
	}
	if c.MaxShapes <= 0 || c.MaxShapes > maxShapes {
		c.MaxShapes = maxShapes
	}
	return c
}

// ErrEvicted and ErrNotYet say why a snapshot does not have a message.
var (
	ErrEvicted = errors.New("the message has been evicted: memory was needed for newer ones")
	ErrNotYet  = errors.New("no message with this number has arrived yet")
)

// Archive is the store. See the package documentation for its bounds and for who may call what.
type Archive struct {
	cfg  Config
	pool *Pool

	// state is replaced as a whole and never edited, with two exceptions that both only add: the
	// last segment's n grows, and empty slots of shapes are filled. It is replaced with mu held.
	state atomic.Pointer[state]
	mu    sync.Mutex
	// released are the shapes of segments that were let go of, for the writer to count, and crowded
	// says that it has many; guarded by mu.
	released []ShapeCount
	crowded  bool

	writer   Writer
	arrivals *arrivals
	columns  *columnCache
	evicted  atomic.Int64  // octets ever
	pinned   *atomic.Int64 // evicted octets not yet collected
	bell     bell

	overdrawn atomic.Bool // see Overdrawn

	former atomic.Pointer[formerWatch]

	rests     map[uint64]*rest // by sequence number; guarded by the pool's mu
	restBytes atomic.Int64
}

// state is what readers see.
type state struct {
	// Ascending: each segment begins above the last number of the one before. Numbers in between
	// are of messages that are lost. All but the last are sealed: their n and counts do not change
	// any more. Never empty.
	segments []*segment
	shapes   *shapeTable
	// memory of the segments and the shapes' estimate when the state was made
	bytes, shapeBytes int64
	// sealedShapes is how many messages of the sealed segments have each shape, by its ID; nil
	// until somebody asks.
	sealedShapes atomic.Pointer[[]uint64]
}

// New returns an empty archive.
func New(cfg Config) *Archive {
	cfg = cfg.withDefaults()
	a := &Archive{
		cfg:      cfg,
		pool:     cfg.Pool,
		arrivals: newArrivals(),
		columns:  cfg.Pool.columns.cache(),
		pinned:   new(atomic.Int64),
		rests:    map[uint64]*rest{},
	}
	a.columns.indexes, _ = cfg.Shelf.(IndexedShelf)
	a.begin()
	return a
}

// Writer returns the archive's only writer. One goroutine at a time may use it; a message that was
// begun and not committed is forgotten by the next Begin.
func (a *Archive) Writer() *Writer { return &a.writer }

// Dialect is the one that shapes and marks were read under.
func (a *Archive) Dialect() *fieldtable.Dialect { return a.cfg.Dialect }

// BodyLimit is how many octets are kept of a body.
func (a *Archive) BodyLimit() int { return a.cfg.BodyLimit }

// Snapshot returns what the archive holds now. It takes no lock and copies nothing.
func (a *Archive) Snapshot() Snapshot {
	for {
		st := a.state.Load()
		n := st.segments[len(st.segments)-1].n.Load()
		// A message counted in n may have a shape of a newer state. If the state is still the same,
		// every message in n was committed under it.
		if a.state.Load() == st {
			return Snapshot{st: st, n: n, arrivals: a.arrivals, columns: a.columns, dialect: a.cfg.Dialect}
		}
	}
}

// EvictedBytes is how much memory of segments was ever evicted. What a snapshot keeps from being
// freed is at most what it has grown by since before the snapshot was taken.
func (a *Archive) EvictedBytes() int64 { return a.evicted.Load() }

// Stats are figures about an archive at one moment.
type Stats struct {
	Stored   uint64 // messages ever committed
	Evicted  uint64 // of these, messages that are gone
	Bytes    int64  // memory of the segments, shapes, columns and rests
	MaxBytes int64  // the bound of its pool
	Columns  int64  // of Bytes, memory of the columns
	// evicted memory that snapshots still use or the garbage collector has not yet freed
	Pinned   int64
	Segments int       // in use, those on the shelf included
	Shapes   int       // interned
	Unshaped uint64    // messages kept without a shape
	Oldest   time.Time // when the oldest message kept was received; zero: none kept
	// Of those kept, messages that are on the shelf only, and when the oldest in memory was
	// received; zero: none is.
	Away     uint64
	InMemory time.Time
	// Rests is the part of Bytes that the rests of bodies take. They are evicted before any message.
	Rests int64
}

// Stats returns figures about the archive now.
func (a *Archive) Stats() Stats {
	s, columns := a.Snapshot(), a.columns.size()
	stats := Stats{
		Stored:   s.Last(),
		Evicted:  s.First() - 1,
		Bytes:    s.st.bytes + columns + a.pool.fetched.size(&a.cfg.Origin),
		Columns:  columns,
		MaxBytes: a.pool.maxBytes,
		Pinned:   a.pinned.Load(),
		Segments: len(s.st.segments),
		Shapes:   s.st.shapes.len(),
		Unshaped: s.ShapeCounts()[Unshaped],
		Rests:    a.restBytes.Load(),
	}
	stats.Bytes += stats.Rests
	for _, g := range s.st.segments {
		if g.away != nil {
			stats.Away += uint64(g.n.Load())
		} else if g.n.Load() > 0 {
			stats.InMemory = g.message(0).Received()
			break
		}
	}
	stats.Oldest = stats.InMemory
	if first := s.st.segments[0]; first.away != nil {
		stats.Oldest = time.Unix(0, first.oldest.Load())
	}
	return stats
}
