package sources

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// View is what sources hold at one moment. Everything on a page is read from one. Memory that it
// refers to is not freed while it is used.
type View struct {
	noSpareBodies bool // see WithoutSpareBodies
	onlyPrefixes  bool // see WithBodyPrefixes

	set     *Set
	members []*member
	snaps   []archive.Snapshot // of the members, in their order
	names   *names
	reading map[*member]source.Status // see Observed

	ofAll bool // no source was chosen, even if there is only one
	// searching is set if the members were taken before every search had succeeded. It stays set, because the
	// sources that are found later do not join this view.
	searching bool
}

// View is what all sources hold now.
func (s *Set) View() View {
	searching := s.Searching != nil && s.Searching() // first, since a search adds its sources before it has succeeded
	members := *s.members.Load()
	v := View{set: s, members: members, snaps: make([]archive.Snapshot, len(members)), names: &s.names, ofAll: true, searching: searching}
	if len(members) == 1 {
		v.names = &members[0].names
	}
	for i, m := range members {
		v.snaps[i] = m.Archive.Snapshot()
	}
	return v
}

// Of is what one source holds now, or ErrNoSource.
func (s *Set) Of(name string) (View, error) {
	for _, m := range *s.members.Load() {
		if m.Name == name {
			return View{set: s, members: []*member{m}, snaps: []archive.Snapshot{m.Archive.Snapshot()}, names: &m.names}, nil
		}
	}
	return View{}, ErrNoSource
}

// Now is what the sources of v hold now.
func (v View) Now() View {
	snaps := make([]archive.Snapshot, len(v.members))
	for i, m := range v.members {
		snaps[i] = m.Archive.Snapshot()
	}
	return v.At(snaps)
}

// At is v with snapshots that were taken before, one of each archive.
func (v View) At(snaps []archive.Snapshot) View {
	v.snaps, v.reading = snaps, nil
	return v
}

// Archives are those of the sources, in the order that At takes their snapshots in.
func (v View) Archives() []*archive.Archive {
	list := make([]*archive.Archive, len(v.members))
	for i, m := range v.members {
		list[i] = m.Archive
	}
	return list
}

// Single is the name of the only source of v; ok is false where there are several.
func (v View) Single() (name string, ok bool) {
	if len(v.members) != 1 {
		return "", false
	}
	return v.members[0].Name, true
}

// Range is the sequence numbers of the oldest and the newest message kept of the only source of v;
// ok is false where there is none, or several sources.
func (v View) Range() (first, last uint64, ok bool) {
	if len(v.members) != 1 {
		return 0, 0, false
	}
	first, last = v.snaps[0].First(), v.snaps[0].Last()
	return first, last, first <= last
}

// Agreed reports whether the headers of a source are held against a contract.
func (v View) Agreed() bool {
	return slices.ContainsFunc(v.members, func(m *member) bool { return m.Archive.Origin().Contract != nil })
}

// Budget is how long one page is searched for.
func (v View) Budget() time.Duration { return cmp.Or(v.set.Budget, query.DefaultBudget) }

// Kept is how many messages there are.
func (v View) Kept() (n uint64) {
	for _, snap := range v.snaps {
		n += uint64(snap.Len())
	}
	return n
}

// Key is that of a message.
func (v View) Key(m archive.Message) Key {
	if v.set.Several() {
		if i := v.of(m); i >= 0 {
			return Key{v.members[i].Name, m.Seq()}
		}
	}
	return Key{Seq: m.Seq()}
}

// of is which of the members has the archive of m; negative: none.
func (v View) of(m archive.Message) int {
	return slices.IndexFunc(v.members, func(one *member) bool { return one.Archive.Origin() == m.Origin() })
}

// Get returns a message, [archive.ErrEvicted], [archive.ErrNotYet] or [ErrNoSource].
func (v View) Get(k Key) (archive.Message, error) {
	for i, m := range v.members {
		if m.Name == k.Source || k.Source == "" && len(*v.set.members.Load()) == 1 {
			return v.snaps[i].Get(k.Seq)
		}
	}
	return archive.Message{}, ErrNoSource
}

// Passage is how a message passed through a relay; nil where it did not, or that is not known.
func (v View) Passage(m archive.Message) *source.Passage {
	if i := v.of(m); i >= 0 && v.members[i].Passage != nil {
		return v.members[i].Passage(m.Seq())
	}
	return nil
}

// Alone is v of one of its sources, or ErrNoSource.
func (v View) Alone(name string) (View, error) {
	for i, m := range v.members {
		if m.Name == name || name == "" && len(v.members) == 1 {
			return v.alone(i), nil
		}
	}
	return View{}, ErrNoSource
}

// Ordinal tells the first source of v from one that had the same name before.
func (v View) Ordinal() int { return v.members[0].ordinal }

func (v View) alone(i int) View {
	return View{set: v.set, members: v.members[i : i+1], snaps: v.snaps[i : i+1], names: &v.members[i].names, reading: v.reading}
}

// Name makes a name fit for addresses: letters, digits and -._ stay, anything else becomes -. What
// is left of a name that has no letter or digit would say nothing, so it is written in hexadecimal.
func Name(from string) string {
	fit := strings.Map(func(r rune) rune {
		if !fits(r) {
			return '-'
		}
		return r
	}, from)
	fit = strings.TrimLeft(fit, ".")
	if !strings.ContainsFunc(fit, alphanumeric) && from != "" {
		const digits = "0123456789abcdef"
		var b strings.Builder
		b.WriteString("x-")
		for _, c := range []byte(from[:min(len(from), maxName/2)]) {
			b.WriteByte(digits[c>>4])
			b.WriteByte(digits[c&15])
		}
		fit = b.String()
	}
	return fit[:min(len(fit), maxName)]
}

// maxName is how many characters a name has at most: every link has it.
const maxName = 100

func fits(r rune) bool { return alphanumeric(r) || strings.ContainsRune("-._", r) }

func alphanumeric(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9'
}

// OnlyQueues reports whether every source of s is a queue or a stream.
func (s *Set) OnlyQueues() bool {
	return !slices.ContainsFunc(*s.members.Load(), func(m *member) bool { return !m.OfQueue })
}

// OnlyQueues is that of the set that v is of.
func (v View) OnlyQueues() bool { return v.set.OnlyQueues() }
