package history

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestRedactedBody_NeverReachesTheDisk(t *testing.T) {
	redaction, err := archive.ParseRedaction("$body")
	if err != nil {
		t.Fatal(err)
	}
	dir := fresh(t)
	s := open(t, dir, Config{})
	a, _ := load(t, s, archive.Config{Redact: redaction})
	const size, count = 2 << 20, 3
	for range count {
		r := s.NewRecord(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, noon)
		r.Write(bytes.Repeat([]byte("s"), size))
		if names, _ := filepath.Glob(filepath.Join(dir, apartPrefix+"*")); len(names) > 0 || r.Size() > 200 {
			t.Fatalf("temporary files %v, a record of %d bytes", names, r.Size())
		}
		r.Seal(a.Redactor(), 7)
		appendAll(t, s, []*Record{r})
		if err := r.Store(a.Writer()); err != nil {
			t.Fatal(err)
		}
		if r.Number() == count-1 { // the last one stays in the write-ahead log
			a.Writer().Seal()
			s.sealAll()
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	a, loaded := load(t, open(t, dir, Config{}), archive.Config{})
	if loaded.Sealed == 0 || a.Snapshot().Len() != count {
		t.Fatalf("%+v, %d messages", loaded, a.Snapshot().Len())
	}
	for m := range a.Snapshot().Forward(0) {
		if !m.BodyRedacted() || len(m.Body()) > 0 || m.BodySize() != size {
			t.Errorf("message %d: redacted %t, %d of %d bytes", m.Seq(), m.BodyRedacted(), len(m.Body()), m.BodySize())
		}
	}
}

// storeEnvelope stores a large body that ends with a repeat of the header token.
func storeEnvelope(t *testing.T, dir string, redaction *archive.Redaction, seal bool) {
	t.Helper()
	s := open(t, dir, Config{})
	a, _ := load(t, s, archive.Config{Redact: redaction})
	body := []byte(`{"body":"` + strings.Repeat("x", 2<<20) + `","headers":{"token":"s3cr3t"}}`)
	size := uint64(len(body))

	r := s.NewRecord(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, noon)
	for chunk := range slices.Chunk(body, 128<<10) {
		r.Write(chunk)
	}
	if names, _ := filepath.Glob(filepath.Join(dir, apartPrefix+"*")); redaction != nil && len(names) > 0 {
		t.Errorf("the body is in %v before it is redacted", names)
	}

	r.Seal(a.Redactor(), 7)
	appendAll(t, s, []*Record{r})
	if err := r.Store(a.Writer()); err != nil {
		t.Fatal(err)
	}
	r.Discard()
	if seal {
		a.Writer().Seal()
		s.sealAll()
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestRepeatInABody(t *testing.T) {
	redaction, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	for _, seal := range []bool{false, true} {
		dir := fresh(t)
		storeEnvelope(t, dir, redaction, seal)
		s := open(t, dir, Config{})
		a, loaded := load(t, s, archive.Config{Redact: redaction})
		m, _ := a.Snapshot().Get(1)
		var rest bytes.Buffer
		if err := s.Rest(1, int64(len(m.Body())), &rest); err != nil {
			t.Fatal(err)
		}
		if !m.BodyValuesRedacted() || !strings.HasSuffix(rest.String(), `{"token":"******"}}`) || slices.Contains(loaded.Prints, 7) {
			t.Errorf("sealed %t: marked %t, fingerprints %v, end %s", seal, m.BodyValuesRedacted(), loaded.Prints, rest.Bytes()[rest.Len()-30:])
		}

		dir = fresh(t)
		storeEnvelope(t, dir, nil, seal)
		s = open(t, dir, Config{})
		if _, err := s.Load(archive.New(archive.Config{Shelf: s, Redact: redaction}), 0); !errors.Is(err, ErrUnredacted) {
			t.Errorf("sealed %t: a new pattern for a stored repeat gives %v", seal, err)
		}
	}
}
