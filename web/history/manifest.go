package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	manifestFile   = "manifest.json"
	manifestFormat = 1
	// witnessFile is empty. A release that does not know the manifest deletes it when it opens the
	// history for writing, because of its prefix. A manifest without it may therefore be out of
	// date: that release may have drained, or stored values unredacted, without recording it.
	witnessFile = apartPrefix + "manifest"

	modeUnknown source.Mode = "unknown"

	// formerDrainAge is the limit that releases up to abe6269 recorded for a drain that was given none. A manifest
	// does not tell whether somebody has asked for it, so it counts as no limit.
	formerDrainAge = 30 * 24 * time.Hour
)

var errBadManifest = errors.New(manifestFile + " is damaged")

// Source describes who writes to a history. The history records it, and protects drained messages
// from later starts: see [Config].
type Source struct {
	Origin Origin
	Mode   source.Mode
	// Dialect is the name of the dialect that the headers are read with.
	Dialect string
	// DefaultAge says that nobody asked for Config.MaxAge, so that it does not apply to drained
	// messages, of which the history may have the only copy.
	DefaultAge bool
	// KeepAll treats the size limit in every mode as drain does: only Config.DropOldest deletes.
	KeepAll bool
}

// manifest is the content of manifestFile.
type manifest struct {
	Format  int     `json:"format"`
	Origin  *Origin `json:"origin,omitempty"`
	Dialect string  `json:"dialect,omitempty"`
	Product string  `json:"product,omitempty"` // of the broker; decides the dialect "auto"
	Runs    []run   `json:"runs"`              // by First
	Gap     gap     `json:"gap,omitzero"`
}

// run describes consecutive messages that were stored with the same settings. It ends where the
// next run begins.
type run struct {
	First uint64      `json:"first"`
	Mode  source.Mode `json:"mode"`
	// Redaction has the patterns that were applied: "" for none, nil if that is unknown. Verified
	// has patterns for which a later scan of the messages found nothing left to redact.
	Redaction *string `json:"redaction"`
	Verified  string  `json:"verified,omitempty"`
	// Drained says that the history may have the only copy of these messages. Such runs come before
	// all others: a drain acknowledges, without storing it again, a message that a peek has stored.
	Drained bool `json:"drained"`
	// MaxAge is the age limit of drained messages, 0 for none. For messages that were stored before
	// the drain, it counts from DrainedAt, the start of that drain.
	MaxAge    time.Duration `json:"max_age_ns,omitempty"`
	DrainedAt time.Time     `json:"drained_at,omitzero"`
}

// readManifest returns the zero manifest if there is none, or with an error.
func readManifest(d disk) (m manifest, err error) {
	data, err := readSmallFile(d, manifestFile)
	if err != nil || data == nil {
		return m, err
	}
	var version struct{ Format uint64 }
	if json.Unmarshal(data, &version) == nil && version.Format > manifestFormat {
		return m, newerError{manifestFile, version.Format}
	}
	err = json.Unmarshal(data, &m)
	byFirst := func(a, b run) int { return cmp.Compare(a.First, b.First) }
	if err != nil || m.Format < 1 || !slices.IsSortedFunc(m.Runs, byFirst) {
		return manifest{}, errBadManifest
	}
	return m, nil
}

// loadManifest reads the manifest before anything in the directory is changed, and refuses the
// history of another source. names lists the directory.
func (s *History) loadManifest(names []string) error {
	m, err := readManifest(s.disk)
	if errors.Is(err, errBadManifest) {
		s.note(Damage{File: manifestFile, manifest: true})
	} else if err != nil {
		return err
	}
	if src := s.cfg.Source; src != nil && m.Origin != nil && !m.Origin.Same(src.Origin) {
		return fmt.Errorf("it holds messages of %s, not of %s", m.Origin, src.Origin)
	}
	if n := len(m.Runs); n > 0 && !slices.Contains(names, witnessFile) {
		m.Runs[n-1] = run{First: m.Runs[n-1].First, Mode: modeUnknown}
		for i := range m.Runs {
			if r := &m.Runs[i]; !r.Drained {
				r.Drained, r.MaxAge = true, 0
			}
		}
	}
	if len(m.Runs) == 0 || m.Runs[0].First > 1 {
		m.Runs = slices.Insert(m.Runs, 0, run{First: 1, Mode: modeUnknown, Drained: true})
	}
	for i := range m.Runs {
		if m.Runs[i].MaxAge == formerDrainAge {
			m.Runs[i].MaxAge = 0
		}
	}
	s.firstUndrained = math.MaxUint64
	if at := slices.IndexFunc(m.Runs, func(r run) bool { return !r.Drained }); at >= 0 {
		s.firstUndrained = m.Runs[at].First
	}
	m.Format = manifestFormat
	s.manifest = m
	return nil
}

// beginRun records the settings of this start. The manifest is saved before the next message.
func (s *History) beginRun(redaction *string) {
	src := s.cfg.Source
	if src == nil || s.readOnly {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	m := &s.manifest
	runs := slices.DeleteFunc(slices.Clone(m.Runs), func(r run) bool { return r.First >= s.next })
	oldest, _ := s.oldestLocked()
	for len(runs) > 1 && runs[1].First <= oldest {
		runs = runs[1:]
	}
	if oldest >= s.next {
		runs = nil
	}
	now := run{First: s.next, Mode: src.Mode, Redaction: redaction}
	if src.Mode == source.Drain {
		now.Drained, now.MaxAge = true, s.drainAge()
		for i := range runs {
			r := &runs[i]
			if !r.Drained {
				r.Drained = true
				r.MaxAge = now.MaxAge
				r.DrainedAt = s.cfg.Now().UTC()
			} else if !src.DefaultAge {
				r.MaxAge = now.MaxAge
			}
		}
	}
	if n := len(runs); n > 0 && runs[n-1].continuedBy(now) {
		runs[n-1].Verified = "" // it does not cover the messages to come
	} else {
		runs = append(runs, now)
	}
	runs[0].First = 1
	origin := src.Origin
	if m.Origin != nil {
		added := slices.DeleteFunc(slices.Clone(origin.Nodes), m.Origin.hasNode)
		origin.Nodes = slices.Concat(m.Origin.Nodes, added)
	}
	m.Origin = &origin
	m.Dialect = src.Dialect
	m.Runs = runs
	s.begun, s.unsaved = true, true
}

func (r run) continuedBy(next run) bool {
	return r.Mode == next.Mode && r.Drained == next.Drained && r.MaxAge == next.MaxAge &&
		r.Redaction != nil && next.Redaction != nil && *r.Redaction == *next.Redaction
}

// drainAge returns the age limit of what this start drains, 0 for none.
func (s *History) drainAge() time.Duration {
	if s.cfg.Source.DefaultAge {
		return 0
	}
	return s.cfg.MaxAge
}

// saveManifest writes the manifest if it has changed. The caller holds writing.
func (s *History) saveManifest() error {
	if !s.begun {
		s.beginRun(nil) // without Load, the redaction is unknown
	}
	if !s.unsaved {
		return nil
	}
	s.mu.Lock()
	data, err := json.MarshalIndent(s.manifest, "", "  ")
	s.mu.Unlock()
	if err == nil {
		err = s.saveFile(manifestFile, append(data, '\n'))
	}
	if err == nil {
		err = s.saveFile(witnessFile, nil)
	}
	s.unsaved = err != nil
	return err
}

// SetProduct records the broker's product name, which decides the dialect "auto". It is safe for
// concurrent use.
func (s *History) SetProduct(product string) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if !s.begun || s.closed || product == s.Product() {
		return nil
	}
	s.mu.Lock()
	s.manifest.Product = product
	s.mu.Unlock()
	s.unsaved = true
	return s.saveManifest()
}

// Product returns what SetProduct last recorded, in any start.
func (s *History) Product() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.manifest.Product
}

// runsOf returns the runs that have messages from first to last.
func (s *History) runsOf(first, last uint64) []run {
	s.mu.Lock()
	defer s.mu.Unlock()
	runs := s.manifest.Runs
	for len(runs) > 1 && runs[1].First <= first {
		runs = runs[1:]
	}
	for len(runs) > 1 && runs[len(runs)-1].First > last {
		runs = runs[:len(runs)-1]
	}
	return runs
}
