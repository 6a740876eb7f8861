package archive

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func randomBody(size int) []byte {
	body := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(body)
	return body
}

// beginBody leaves the message open.
func beginBody(a *Archive, body []byte, chunkSize int) *Writer {
	size := uint64(len(body))
	w := a.Writer()
	w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, epoch)
	for chunk := range slices.Chunk(body, chunkSize) {
		w.Body(chunk)
	}
	return w
}

func withRests(a *Archive) (seqs []uint64) {
	for m := range a.Snapshot().Forward(0) {
		if !a.Lacks(m.Seq(), m.BodySize()) {
			seqs = append(seqs, m.Seq())
		}
	}
	return seqs
}

// Two pools get the same messages, and only one keeps rests.
func TestRestsCostNoMessage(t *testing.T) {
	const memory = 16 << 20
	data := randomBody(2 << 20)

	for seed := range uint64(testtier.Pick[uint8](2, 20)) {
		random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- seeded
		pool, plainPool := NewPool(memory), NewPool(memory)
		var keeping, plain []*Archive
		for range 2 {
			keeping = append(keeping, New(Config{Pool: pool, WholeBodyLimit: 1 << 20}))
			plain = append(plain, New(Config{Pool: plainPool}))
		}

		completed := 0
		for range 400 {
			i := random.IntN(2)
			size := []int{0, DefaultBodyLimit, DefaultBodyLimit + 1, 2 * restPiece, random.IntN(1 << 20), 1 << 20}[random.IntN(6)]
			body := data[random.IntN(1000):][:size]
			chunk := 100 + random.IntN(200_000)
			w, other := beginBody(keeping[i], body, chunk), beginBody(plain[i], body, chunk)
			if random.IntN(8) == 0 {
				continue // it stays open while the other archive is written
			}

			seq := w.Commit()
			other.Commit()
			var rest bytes.Buffer
			if err := keeping[i].Rest(seq, DefaultBodyLimit, &rest); err == nil {
				completed++
				if !bytes.Equal(rest.Bytes(), body[DefaultBodyLimit:]) {
					t.Fatalf("seed %d: the rest of message %d differs", seed, seq)
				}
			}

			a, b := keeping[0].Stats(), keeping[1].Stats()
			if all := a.Bytes + b.Bytes + pool.arrivingRests.bytes; all > memory-memory/columnShare || a.Rests+b.Rests > memory/4 {
				t.Fatalf("seed %d: %d bytes in all, and %d of rests", seed, all, a.Rests+b.Rests)
			}
			if got, want := keeping[i].Snapshot().Len(), plain[i].Snapshot().Len(); got != want {
				t.Fatalf("seed %d: %d messages are stored, want %d", seed, got, want)
			}
		}
		if evicted := keeping[0].Stats().Evicted; completed < 50 || evicted == 0 {
			t.Errorf("seed %d: %d bodies were completed and %d messages evicted, want plenty of both", seed, completed, evicted)
		}
	}
}

func TestRestsOfTheNewestSurviveADuplicate(t *testing.T) {
	a := New(Config{MaxBytes: 16 << 20, WholeBodyLimit: 16 << 20})
	for range 6 {
		beginBody(a, randomBody(1<<20), 4096).Commit()
	}
	beginBody(a, randomBody(4<<20), 4096).Abort()
	if got, want := withRests(a), []uint64{3, 4, 5, 6}; !slices.Equal(got, want) {
		t.Errorf("messages %v are whole, want %v", got, want)
	}

	a.Leave()
	if left := a.pool.rests.bytes + a.pool.arrivingRests.bytes; left != 0 {
		t.Errorf("the archive has left %d bytes in its pool", left)
	}
}

func TestRestsThatAreNotKept(t *testing.T) {
	body := randomBody(200_000)
	for name, c := range map[string]struct {
		limit, arrives int
		removed        []Span
	}{
		"no limit is set":     {0, len(body), nil},
		"above the limit":     {len(body) - 1, len(body), nil},
		"the body ends early": {len(body), len(body) - 1, nil},
		"redacted":            {len(body), len(body), []Span{BodySpan()}},
	} {
		a := New(Config{WholeBodyLimit: c.limit})
		w := a.Writer()
		w.BeginRedacted(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 200_000), BodySize: 200_000}, epoch, c.removed)
		w.Body(body[:c.arrives])
		if err := a.Rest(w.Commit(), DefaultBodyLimit, io.Discard); !errors.Is(err, ErrEvicted) || a.Stats().Rests != 0 {
			t.Errorf("%s: error %v and %d bytes, want no rest", name, err, a.Stats().Rests)
		}
	}
}
