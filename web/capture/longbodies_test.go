package capture

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func randomBytes(seed byte, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(b)
	return b
}

func inBase64(body []byte) string { return `"` + base64.StdEncoding.EncodeToString(body) + `"` }

// checksummedLine has the members by which an edit of the body is noticed.
func checksummedLine(original []byte, bodyMembers string) string {
	return line(uint64(len(original)), fmt.Sprintf(`,"body_bytes":%d,"body_kept":%[1]d,"body_checksum":"crc32:%08x",%s`,
		len(original), crc32.ChecksumIEEE(original), bodyMembers))
}

func readInto(t *testing.T, cfg Config, file io.Reader) ([]archive.Message, Report, error) {
	t.Helper()
	f, err := NewPipe("test", file, 64<<20)
	if err != nil {
		t.Fatal(err)
	}

	report, err := f.Read(t.Context(), cfg)
	var messages []archive.Message
	for m := range cfg.Archive.Snapshot().Forward(0) {
		messages = append(messages, m)
	}
	return messages, report, err
}

func keepingUpTo(limit int) Config {
	return Config{Archive: archive.New(archive.Config{BodyLimit: limit}), BodyLimit: limit}
}

func TestLongBodiesAreReadInEveryMemberAndLayout(t *testing.T) {
	t.Parallel()
	binary := randomBytes(1, longString+1)
	other := randomBytes(2, len(binary))
	text := bytes.Repeat([]byte("\"ä\\\n😀\x00"), longString/16)
	quoted, _ := json.Marshal(string(text)) // a string never fails

	cases := []struct {
		line string
		want []byte
	}{
		{checksummedLine(binary, `"body_base64":`+inBase64(binary)), binary},
		{line(3, `,"body_base64":"YWJj"`), []byte("abc")},
		{line(uint64(len(other)), `,"body_base64":`+strings.ReplaceAll(inBase64(other), "/", `\/`)), other}, // a journal, after PHP
		{checksummedLine(binary, `"body_base64":`+inBase64(other)), other},                                  // edited
		{checksummedLine(binary, `"body":`+string(quoted)+`,"body_base64":`+inBase64(binary)), text},        // edited
		{checksummedLine(text, `"body_base64":`+inBase64(text)+`,"body":`+string(quoted)), text},
		{line(3, `,"body_base64":`+inBase64(binary)+`,"body_base64":"YWJj"`), []byte("abc")},
		{line(3, `,"body_base64":"YWJj","note":{"body_base64":`+inBase64(binary)+`}`), []byte("abc")},
		{`{"payload":` + string(quoted) + `,"payload_encoding":"string"}`, text},
		{`{"payload":` + inBase64(binary) + `,"payload_encoding":"base64"}`, binary},
		{`{"RoutingKey":"k","Body":` + inBase64(other) + `}`, other},
	}
	const edited = 2

	var lines []string
	for _, c := range cases {
		lines = append(lines, c.line)
	}
	files := map[string]string{
		"lines":    strings.Join(lines, "\r\n"),
		"laid out": "{\n" + strings.Join(lines, "\n")[1:],
		"array":    "[" + strings.Join(lines, ",") + "]",
	}

	for layout, file := range files {
		for _, limit := range []int{100, 2 * longString} {
			got, report, err := readInto(t, keepingUpTo(limit), strings.NewReader(file))
			if err != nil || len(got) != len(cases) || report.Edited != edited || len(report.Notes()) != 1 {
				t.Fatalf("%s, limit %d: got %d messages, %q, %v, want %d with %d edited",
					layout, limit, len(got), report.Notes(), err, len(cases), edited)
			}

			for i, c := range cases {
				size := uint64(len(c.want))
				if m := got[i]; !bytes.Equal(m.Body(), c.want[:min(limit, len(c.want))]) || m.BodySize() != size || m.Header().BodySize() != size {
					t.Errorf("%s, limit %d: body %d differs: got %d of %d bytes, want %d", layout, limit, i+1, len(m.Body()), m.BodySize(), size)
				}
			}
		}
	}
}

func TestDamageInALongBodyIsRefused(t *testing.T) {
	t.Parallel()
	digits := strings.Repeat("AAAA", longString/2)
	good := line(3, `,"body_base64":"YWJj"`) + "\n"

	// A long string gets the error of a short one, whose words depend on the release of Go.
	complaint := func(short string) string { return json.Unmarshal([]byte(short), new(string)).Error() }

	for _, tt := range []struct{ line, want string }{
		{`{"body_base64":"` + digits + "\n" + good, "unexpected end of JSON input"},
		{`{"body_base64":"` + digits, "unexpected end of JSON input"},
		{`{"body_base64":"` + digits + `*"}`, "must be a string in base64"},
		{`{"body_base64":"` + digits + `A"}`, "must be a string in base64"},
		{`{"body_base64":"YQ==` + digits + `"}`, "must be a string in base64"},
		{`{"payload":"` + digits + `*","payload_encoding":"base64"}`, "must be a string in base64"},
		{`{"payload":"` + digits + `\x","payload_encoding":"string"}`, complaint(`"\x"`)},
		{`{"payload":"` + digits + "\t" + `","payload_encoding":"string"}`, complaint("\"\t\"")},
		{`{"payload":"` + digits + "\xe4" + `","payload_encoding":"string"}`, "not UTF-8"},
	} {
		got, _, err := readInto(t, keepingUpTo(100), strings.NewReader(good+tt.line))
		if e, ok := errors.AsType[*Error](err); !ok || e.Line != 2 || !strings.Contains(err.Error(), tt.want) || len(got) != 1 {
			t.Errorf("%.20s…%s: got %d messages and %v, want 1 and %q in line 2", tt.line, tt.line[len(tt.line)-40:], len(got), err, tt.want)
		}
	}
}

func TestAnErrorAfterALongBodyNamesItsOffsetInTheFile(t *testing.T) {
	t.Parallel()
	first := "[" + line(longString, `,"body_base64":`+inBase64(make([]byte, longString)))

	_, _, err := readInto(t, keepingUpTo(100), strings.NewReader(first+`,{"received":1}]`))
	if e, ok := errors.AsType[*Error](err); !ok || e.Offset != int64(len(first)) {
		t.Errorf("got %v, want an error at byte %d", err, len(first))
	}
}

// repeated is an endless run of one byte.
type repeated struct {
	of   byte
	read int
}

func (r *repeated) Read(p []byte) (int, error) {
	r.read += copy(p, bytes.Repeat([]byte{r.of}, len(p)))
	return len(p), nil
}

// zeroLine streams a message whose body is size zeros. size is a multiple of three.
func zeroLine(size uint32) io.Reader {
	before, after, _ := strings.Cut(line(uint64(size), `,"body_base64":"@"`), "@")
	return io.MultiReader(strings.NewReader(before), io.LimitReader(&repeated{of: 'A'}, int64(size)/3*4), strings.NewReader(after))
}

// heapWatcher notes the largest live heap at some of its reads.
type heapWatcher struct {
	io.Reader
	reads int
	peak  uint64
}

func liveHeap() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

func (w *heapWatcher) Read(p []byte) (int, error) {
	const every = 128
	w.reads++
	if w.reads%every == 0 {
		w.peak = max(w.peak, liveHeap())
	}
	return w.Reader.Read(p)
}

func TestALineAboveTheLimitTakesOnlyWhatIsKept(t *testing.T) {
	const (
		size     = 51 << 20
		mostHeap = 8 << 20
	)
	before := liveHeap()
	file := &heapWatcher{Reader: zeroLine(size)}

	got, _, err := readInto(t, keepingUpTo(bodyLimit), file)
	if err != nil || len(got) != 1 || got[0].BodySize() != size || len(got[0].Body()) != bodyLimit {
		t.Fatalf("got %d messages and %v, want one with %d of %d bytes", len(got), err, bodyLimit, size)
	}
	if file.peak > before+mostHeap {
		t.Errorf("the heap grew by %d bytes, want at most %d", file.peak-before, mostHeap)
	}
}

func TestALongLineIsKeptWholeOnlyWithinTheMemoryLimit(t *testing.T) {
	t.Parallel()
	const size = 51 << 20

	for mustFit, want := range map[bool]error{false: errBodyMemory, true: nil} {
		a := archive.New(archive.Config{MaxBytes: 2 * size, BodyLimit: size})
		got, _, err := readInto(t, Config{Archive: a, MustFit: mustFit}, zeroLine(size))
		if !errors.Is(err, want) || (err == nil && len(got[0].Body()) != size) {
			t.Errorf("MustFit %t: got %v, want %v, and a whole body without an error", mustFit, err, want)
		}
	}
}

func TestALongLineThatCannotFitIsRefusedBeforeItsEnd(t *testing.T) {
	t.Parallel()
	digits := &repeated{of: 'A'}
	a := archive.New(archive.Config{MaxBytes: 1 << 20, BodyLimit: MaxBody})

	_, _, err := readInto(t, Config{Archive: a, MustFit: true}, io.MultiReader(strings.NewReader(`{"body_base64":"`), digits))
	if !errors.Is(err, ErrFull) || digits.read > maxLine+4*readBuffer {
		t.Errorf("got %v after %d bytes, want %v after about %d", err, digits.read, ErrFull, maxLine)
	}
}

func TestAnEndlessBodyIsRefused(t *testing.T) {
	testtier.Exhaustive(t)

	for _, start := range []string{`{"body_base64":"`, `[{"payload":"`} {
		digits := &repeated{of: 'A'}
		_, _, err := readInto(t, keepingUpTo(bodyLimit), io.MultiReader(strings.NewReader(start), digits))
		if !errors.Is(err, errBodyLength) || digits.read > maxBodyText+2*readBuffer {
			t.Errorf("%s: got %v after %d bytes, want %v", start, err, digits.read, errBodyLength)
		}
	}
}
