package capture

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// manyLines fill many batches. Each has its number as its delivery tag, and every thousandth has a long body.
func manyLines(n int) (lines []string, bodies [][]byte) {
	for i := 1; i <= n; i++ {
		body := bytes.Repeat([]byte{byte(i)}, i%700)
		if i%1000 == 0 {
			body = bytes.Repeat(body[:1:1], longString)
		}
		rest := fmt.Sprintf(`,"delivery_tag":%d,"body_base64":%q`, i, base64.StdEncoding.EncodeToString(body))
		lines = append(lines, line(uint64(len(body)), rest))
		bodies = append(bodies, body)
	}
	return lines, bodies
}

func fileAndPipe(t *testing.T, text string) map[string]*File {
	t.Helper()
	file, errFile := New("f", strings.NewReader(text), int64(len(text)))
	pipe, errPipe := NewPipe("f", io.MultiReader(strings.NewReader(text)), 0)
	if err := errors.Join(errFile, errPipe); err != nil {
		t.Fatal(err)
	}
	return map[string]*File{"file": file, "pipe": pipe}
}

func TestLinesKeepTheirOrderAndTheirBodies(t *testing.T) {
	lines, bodies := manyLines(6500)
	for _, end := range []string{"\n", " \r\n\n"} {
		for name, f := range fileAndPipe(t, strings.Join(lines, end)) {
			a := archive.New(archive.Config{BodyLimit: 2 * longString})
			report, err := f.Read(t.Context(), Config{Archive: a, BodyLimit: 2 * longString})
			if err != nil || report.Messages != uint64(len(lines)) {
				t.Fatalf("%s: got %d messages and %v, want %d", name, report.Messages, err, len(lines))
			}

			for seq := uint64(1); seq <= report.Messages; seq++ {
				if m, _ := a.Snapshot().Get(seq); m.DeliveryTag() != seq || !bytes.Equal(m.Body(), bodies[seq-1]) {
					t.Fatalf("%s: message %d is line %d, with %d bytes of body", name, seq, m.DeliveryTag(), len(m.Body()))
				}
			}
		}
	}
}

func TestTheFirstDamagedLineEndsReading(t *testing.T) {
	for _, damaged := range []int{1, 999, 1000, 1001, 3333, 4500} {
		lines, _ := manyLines(4500)
		for i := damaged - 1; i < len(lines); i += 700 {
			lines[i] = strings.TrimSuffix(lines[i], "}")
		}

		for name, f := range fileAndPipe(t, strings.Join(lines, "\n\n")) {
			report, err := f.Read(t.Context(), Config{Archive: archive.New(archive.Config{})})
			want := fmt.Sprintf("f: line %d: unexpected end of JSON input", 2*damaged-1)
			if fmt.Sprint(err) != want || fmt.Sprint(report.Messages) != fmt.Sprint(damaged-1) {
				t.Errorf("%s: got %d messages and %v, want %d and %s", name, report.Messages, err, damaged-1, want)
			}
		}
	}
}

func TestReadingAFileEndsWhenItsCallerHasEnough(t *testing.T) {
	lines, _ := manyLines(900)
	lines[2] = line(1, `,"body":"edited"`)
	want := map[string]uint64{"file": 7, "pipe": 900}

	for name, f := range fileAndPipe(t, strings.Join(lines, "\n")) {
		a := archive.New(archive.Config{})
		enough := func() bool { return a.Snapshot().Len() == 7 }
		report, err := f.Read(t.Context(), Config{Archive: a, Needed: Needed{Enough: enough}})
		if err != nil || report.Messages != want[name] {
			t.Errorf("%s: got %d messages and %v, want %d", name, report.Messages, err, want[name])
		}

		notes := strings.Join(report.Notes(), "\n")
		if !strings.Contains(notes, "1 message was edited") || strings.Contains(notes, "only the first 7 messages") != (name == "file") {
			t.Errorf("%s: got the notes %q", name, notes)
		}
	}
}
