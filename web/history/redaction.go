package history

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// ErrUnredacted says that stored messages have values which the archive must hide.
var ErrUnredacted = errors.New("stored messages are not rewritten")

// checkRedaction refuses to load into a if stored messages still have values that a redacts.
// Segment files and their columns are immutable and are read without passing through redaction, so
// pages, exports and completion would show those values.
//
// Messages whose recorded redaction is that of a are trusted. All others are read, because a
// history that records other patterns, or none, need not contain any such value.
func (s *History) checkRedaction(a *archive.Archive) error {
	if a.Redaction() == nil {
		return nil
	}
	c := redactionCheck{
		History: s, redaction: a.Redaction(), patterns: a.Redaction().String(), redactor: a.Redactor(), bodies: a.RedactsBodies(),
	}
	seq, err := c.sealedFiles()
	if seq == 0 && err == nil {
		seq, err = c.logFiles()
	}
	if err != nil {
		return fmt.Errorf("check the redaction: %w", err)
	}
	if seq > 0 {
		was := "with a redaction that is not recorded"
		if r := s.runsOf(seq, seq)[0].Redaction; r != nil && *r == "" {
			was = "without redaction"
		} else if r != nil {
			was = fmt.Sprintf("with the redaction %q", *r)
		}
		return fmt.Errorf("message %d was stored %s and has values that %q must hide, but %w: "+
			"use another history directory, or open this one without these patterns; for a redacted history, "+
			"export it and replay the file with the patterns", seq, was, c.patterns, ErrUnredacted)
	}
	if !s.readOnly {
		s.mu.Lock()
		defer s.mu.Unlock()
		runs := slices.Clone(s.manifest.Runs)
		for i := range runs {
			if !c.trusts(runs[i]) {
				runs[i].Verified = c.patterns
			}
		}
		s.manifest.Runs = runs
	}
	return nil
}

type redactionCheck struct {
	*History
	redaction *archive.Redaction
	patterns  string
	redactor  *archive.Redactor
	bodies    bool // are redacted
	scratch   []byte
}

func (c *redactionCheck) trusts(r run) bool {
	return c.covers(r.Verified) || (r.Redaction != nil && c.covers(*r.Redaction))
}

func (c *redactionCheck) covers(patterns string) bool {
	return patterns == c.patterns || c.redaction.CoveredBy(patterns)
}

func (c *redactionCheck) trustsAll(first, last uint64) bool {
	return !slices.ContainsFunc(c.runsOf(first, last), func(r run) bool { return !c.trusts(r) })
}

// changes reports whether redaction would change a content header outside the spans that an earlier
// redaction has removed.
func (c *redactionCheck) changes(header []byte, removed []archive.Span) bool {
	c.scratch = append(c.scratch[:0], header...)
	c.redactor.Redact(c.scratch)
	for _, s := range removed {
		if 0 <= s.From && s.From < s.To && s.To <= len(header) {
			copy(c.scratch[s.From:s.To], header[s.From:s.To])
		}
	}
	return !bytes.Equal(c.scratch, header)
}

// changesBody reports whether redaction would change a body. It overwrites body.
func (c *redactionCheck) changesBody(d wire.Delivery, body []byte) bool {
	if len(body) == 0 {
		return false
	}

	before := sha256.Sum256(body)
	d.Header = slices.Clone(d.Header)
	_, removed := c.redactor.RedactMessage(&d, body)
	return slices.Contains(removed, archive.BodySpan()) || sha256.Sum256(body) != before
}

// changesSealedBody is changesBody for a message of a segment file.
func (c *redactionCheck) changesSealedBody(m archive.Message) (bool, error) {
	d := m.Delivery()
	if m.BodyRedacted() || !c.redaction.EditsBodies() {
		return false, nil
	}

	body := bytes.NewBuffer(slices.Clone(m.Body()))
	if uint64(len(m.Body())) < m.BodySize() {
		// A relay stores only the beginning of a large body.
		if err := c.Rest(m.Seq(), int64(body.Len()), body); err != nil && !errors.Is(err, archive.ErrEvicted) {
			return false, err
		}
	}
	return c.changesBody(d, body.Bytes()), nil
}

// changesLoggedBody is the same for the record h, whose frame begins at an offset of the log.
func (c *redactionCheck) changesLoggedBody(h head, w *window, at int64, f frame) bool {
	d := h.delivery()
	from := at + frameHeaderBytes + int64(len(h))
	size := bodySize(w, at, f)

	var body []byte
	for c.redaction.EditsBodies() && int64(len(body)) < size {
		p := w.from(from+int64(len(body)), 1)
		p = p[:min(int64(len(p)), size-int64(len(body)))]
		if len(p) == 0 {
			break
		}
		body = append(body, p...)
	}
	return c.changesBody(d, body)
}

// sealedFiles returns the number of the first sealed message with a value to redact, or 0.
func (c *redactionCheck) sealedFiles() (uint64, error) {
	logged := false
	for _, f := range c.sealed {
		if f.record == nil || c.trustsAll(f.first, f.last()) {
			continue
		}
		if !logged {
			logged = true
			c.cfg.Logger.Info("checking stored messages for values to redact", "folder", c.dir)
		}
		_, opened, x, err := c.openSealed(f.first)
		if errors.Is(err, archive.ErrEvicted) {
			continue // it will not be loaded
		}
		if err != nil {
			return 0, err
		}
		if err := opened.Close(); err != nil {
			return 0, err
		}
		if c.bodies && len(x.bodies) > 0 {
			return f.first + uint64(x.bodies[0].message), nil // #nosec G115 -- an index
		}
		one := archive.New(archive.Config{Shelf: c.History})
		one.Writer().Restore([]archive.SegmentRecord{*f.record})
		for m := range one.Snapshot().Forward(0) {
			// The columns may still have the values of a message whose record is damaged.
			if m.Lost() {
				return 0, fmt.Errorf("message %d in %s cannot be read", m.Seq(), f.name)
			}
			if (c.bodies && len(m.Body()) > 0) || c.changes(m.Header().Payload(), m.Removed()) {
				return m.Seq(), nil
			}
			if changes, err := c.changesSealedBody(m); changes || err != nil {
				return m.Seq(), err
			}
		}
	}
	return 0, nil
}

// logFiles does the same for the write-ahead log. Load redacts the headers that it reads from the
// log, which is enough for a reader, but not the bodies. A writer would seal the headers so, and thereby
// destroy values of which the history may have the only copy.
func (c *redactionCheck) logFiles() (seq uint64, err error) {
	files := c.list()
	for i, l := range files {
		_, err := l.scan(until(files, i), func(at int64, f frame, w *window) {
			if seq > 0 || c.trustsAll(f.number, f.number) {
				return
			}
			h := readHead(w, at, f)
			if h == nil {
				return
			}
			changesHeader := !c.readOnly && c.changes(h.header(), h.removed())
			if changesHeader || (c.bodies && bodySize(w, at, f) > 0) || c.changesLoggedBody(h, w, at, f) {
				seq = f.number
			}
		})
		if err != nil || seq > 0 {
			return seq, err
		}
	}
	return 0, nil
}
