package history

import (
	"bytes"
	"path/filepath"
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
