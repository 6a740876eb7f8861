package capture

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/gopacket/gopacket/layers"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// sendAtOnce interleaves the frames of bodies of these sizes. It returns the most bytes that the stream has held.
func sendAtOnce(a *archive.Archive, sizes ...int) (peak int) {
	const frameBytes = 32 << 10
	keep := retentionOf(Config{Archive: a})
	shared := streams{
		recorder{writer: a.Writer()},
		keeping{bodyLimit: max(a.BodyLimit(), a.WholeBodyLimit()), most: keep.keptOfStreams(), retention: keep},
	}
	s := newStream(&shared)
	zeros := make([]byte, slices.Max(sizes))

	var channel uint16
	for _, size := range sizes {
		channel++
		s.data(sent{channel: channel, body: zeros[:size]}.opening(), noon)
	}

	for from := 0; from < len(zeros); from += frameBytes {
		channel = 0
		for _, size := range sizes {
			channel++
			if from < size {
				s.data(wire.AppendBody(nil, channel, zeros[from:min(from+frameBytes, size)], 2*frameBytes), noon)
			}
			peak = max(peak, shared.kept)
		}
	}
	return peak
}

func TestSimultaneousBodiesTakeNoMoreThanSpareMemory(t *testing.T) {
	t.Parallel()
	const (
		memory   = 8 << 20
		spare    = memory / 4
		bodies   = 12
		prefixes = (bodies + 2) * archive.DefaultBodyLimit
	)

	for _, tt := range []struct{ size, wantPeak, wantWhole int }{
		{spare / 16, spare + prefixes, bodies},
		{spare / 2, spare + prefixes, 2},
		{spare, spare + prefixes, 1},
		{2 * spare, prefixes, 0},
	} {
		a := archive.New(archive.Config{MaxBytes: memory, WholeBodyLimit: 16 << 20})
		peak := sendAtOnce(a, slices.Repeat([]int{tt.size}, bodies)...)

		whole := 0
		for m := range a.Snapshot().Forward(0) {
			if len(m.Body()) != archive.DefaultBodyLimit {
				t.Errorf("size %d: got a prefix of %d bytes, want %d", tt.size, len(m.Body()), archive.DefaultBodyLimit)
			}
			if !a.Lacks(m.Seq(), m.BodySize()) {
				whole++
			}
		}
		if peak > tt.wantPeak || whole != tt.wantWhole || a.Snapshot().Len() != bodies {
			t.Errorf("size %d: got %d of %d bodies whole and a peak of %d, want %d of %d and at most %d",
				tt.size, whole, a.Snapshot().Len(), peak, tt.wantWhole, bodies, tt.wantPeak)
		}
	}
}

func TestACaptureHasRoomForTheLargestBody(t *testing.T) {
	t.Parallel()
	keep := retentionOf(Config{Archive: archive.New(archive.Config{MaxBytes: 1 << 30, BodyLimit: MaxBody})})

	if got := min(keep.inProgress, keep.keptOfStreams()/4*3-maxFrame); got < MaxBody {
		t.Errorf("got room for %d bytes, want %d", got, MaxBody)
	}
}

func TestReadingEndsAtTheFirstEvictionIfAllMustFit(t *testing.T) {
	t.Parallel()
	const memory = 256 << 10
	body := make([]byte, 3<<10)
	message := sent{channel: 1, body: body}

	for name, file := range map[string][]byte{
		"lines":   bytes.Repeat([]byte(line(uint64(len(body)), `,"body_base64":`+inBase64(body))+"\n"), 1000),
		"capture": pcap(t, layers.LinkTypeRaw, inbound(1, bytes.Repeat(message.frames(), 1000), 1400)...),
	} {
		a := archive.New(archive.Config{MaxBytes: memory})
		rest := bytes.NewReader(file)

		_, _, err := readInto(t, Config{Archive: a, BodyLimit: bodyLimit, MustFit: true}, rest)
		if !errors.Is(err, ErrFull) || rest.Len() < len(file)/2 {
			t.Errorf("%s: got %v with %d of %d bytes unread, want ErrFull in the first half", name, err, rest.Len(), len(file))
		}
	}
}
