package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// meter is a disk that knows the most octets that its files have had together.
type meter struct {
	disk
	mu    sync.Mutex
	sizes map[string]int64
	most  int64
}

func (m *meter) create(name string) (file, error) {
	f, err := m.disk.create(name)
	if strings.HasPrefix(name, apartPrefix) { // on its way, and not kept yet
		return f, err
	}
	return meteredFile{f, m, name}, err
}

func (m *meter) remove(name string) error {
	err := m.disk.remove(name)
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.sizes, name)
	return err
}

func (m *meter) holds(name string, f file) (bool, error) {
	if metered, ok := f.(meteredFile); ok {
		f = metered.file
	}
	return m.disk.holds(name, f)
}

type meteredFile struct {
	file
	meter *meter
	name  string
}

func (f meteredFile) WriteAt(p []byte, at int64) (int, error) {
	m := f.meter
	m.mu.Lock()
	m.sizes[f.name] = max(m.sizes[f.name], at+int64(len(p)))
	var all int64
	for _, size := range m.sizes {
		all += size
	}
	m.most = max(m.most, all)
	m.mu.Unlock()
	return f.file.WriteAt(p, at)
}

// noise is a message of which nothing can be compressed, with names of headers that no other has.
func noise(s *History, random *rand.ChaCha8, n, names, size int) *Record {
	table := encode.Table(func(e *encode.Encoder) {
		for range names {
			name := make([]byte, 200)
			_, _ = random.Read(name)
			e.Int32(string(name), int32(n))
		}
	})
	b := make([]byte, size)
	_, _ = random.Read(b)
	binary.BigEndian.PutUint64(b, uint64(n))
	r := s.NewRecord(&wire.Delivery{
		DeliveryTag: uint64(n), BodySize: uint64(size), ConsumerTag: []byte(drainTag),
		Header: wire.AppendContentHeaderPayload(nil, uint64(size), wire.Property{Name: "headers", Raw: table}),
	}, noon)
	r.Write(b)
	r.Seal(plain(), uint64(n))
	return r
}

// TestTheBoundHoldsWhileFilesAreSealed: a sealed file and the log whose place it takes have room
// together, whatever is in them, and most of the bound is used.
func TestTheBoundHoldsWhileFilesAreSealed(t *testing.T) {
	testtier.Exhaustive(t)
	for _, tc := range []struct {
		name              string
		names, size, each int
		modes             int // 1: nothing is dropped; 2: and the oldest
	}{
		{"bodies larger than memory keeps", 1, 256 << 10, 20, 2},
		{"bodies as large as memory keeps", 1, 64 << 10, 50, 1},
		{"names that no other message has", 40, 10, 500, 1},
		{"bodies as large as may be", 1, 15 << 20, 1, 2},
	} {
		for _, drop := range []bool{false, true}[:tc.modes] {
			t.Run(fmt.Sprintf("%s, drop oldest %v", tc.name, drop), func(t *testing.T) {
				dir := fresh(t)
				random := rand.NewChaCha8([32]byte{1})
				m := &meter{disk: &folder{path: dir}, sizes: map[string]int64{}}
				s, err := openOn(m, dir, Config{MaxBytes: MinMaxBytes, DropOldest: drop})
				if err != nil {
					t.Fatal(err)
				}
				a := archive.New(archive.Config{MaxBytes: 256 << 20, Shelf: s})
				if _, err = s.Load(a, 0); err != nil {
					t.Fatal(err)
				}
				w, sent, kept := a.Writer(), 0, 0
				for sent < MinMaxBytes/4*5 && err == nil {
					var records []*Record
					for range tc.each {
						r := noise(s, random, kept+len(records), tc.names, tc.size)
						records, sent = append(records, r), sent+int(r.Size())
					}
					var n int
					n, err = s.Append(records)
					for _, r := range records[:n] {
						if err := errors.Join(r.Store(w), s.Pace()); err != nil {
							t.Fatal(err)
						}
					}
					for _, r := range records {
						r.Discard()
					}
					kept += n
				}
				if full := errors.Is(err, ErrFull); full == drop || err != nil && !full {
					t.Fatalf("after %d octets: %v", sent, err)
				}
				st := s.Stats()
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
				if m.most > MinMaxBytes || m.most < MinMaxBytes/2 {
					t.Errorf("the files have had %d octets of %d", m.most, MinMaxBytes)
				}
				if st.Messages+st.Dropped != uint64(kept) || !drop && st.Dropped > 0 {
					t.Errorf("kept %d; %+v", kept, st)
				}
				t.Logf("kept %d, at most %d octets", kept, m.most)
			})
		}
	}
}
