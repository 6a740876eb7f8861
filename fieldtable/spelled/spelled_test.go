package spelled

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

func TestText_AResavedFileEqualsTheCleanOne(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- seeded
	for range 500 {
		clean := "ab"
		for range random.IntN(30) {
			clean += []string{"\n", "x", " ", "é", "日", "🙂"}[random.IntN(6)]
		}
		saved := []string{"", "\ufeff"}[random.IntN(2)] + strings.ReplaceAll(clean, "\n", []string{"\n", "\r\n"}[random.IntN(2)])
		file := []byte(saved)
		if order := []binary.ByteOrder{nil, binary.LittleEndian, binary.BigEndian}[random.IntN(3)]; order != nil {
			file, _ = binary.Append(nil, order, utf16.Encode([]rune(saved)))
			if !strings.HasPrefix(saved, "\ufeff") {
				if _, err := Text(file); !errors.Is(err, ErrEncoding) {
					t.Fatalf("%q has no mark: got %v, want %v", file, err, ErrEncoding)
				}
				continue
			}
		}
		if got, err := Text(file); err != nil || string(got) != clean {
			t.Fatalf("%q: %q, %v", file, got, err)
		}
	}
}

func TestReadFile_NamesItsLimit(t *testing.T) {
	name := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(name, make([]byte, 1<<20+1), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadFile(name, 1); err == nil || !strings.Contains(err.Error(), "limit of 1 MiB") {
		t.Error(err)
	}
}

func TestDurationAndTime(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"7d": 168 * time.Hour, "1.5d": 36 * time.Hour, "1d12h": 36 * time.Hour, "90s": 90 * time.Second,
		"900": 0, "d": 0, "1d-1h": 0, "1h1d": 0, "999999d": 0, "106751d24h": 0,
	} {
		if got, ok := Duration(text); got != want || ok != (want != 0) {
			t.Errorf("%s: %s, %t", text, got, ok)
		}
	}
	for _, text := range []string{"2026-12-25 14:05", "2026-12-25T14:05:00", "2026-12-25 13:05Z", "2026-12-25T15:05:00.0+02:00"} {
		if got, ok := Time(text, time.FixedZone("", 3600)); !ok || !got.Equal(time.Date(2026, 12, 25, 13, 5, 0, 0, time.UTC)) {
			t.Errorf("%s: %s, %t", text, got, ok)
		}
	}
}

func FuzzSpelled(f *testing.F) {
	for _, seed := range []string{"1d12h", "2026-12-25 14:05", "\xff\xfea\x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if d, ok := Duration(text); ok {
			if again, _ := Duration(d.String()); again != d {
				t.Errorf("%s is read as %s", d, again)
			}
		}
		if at, ok := Time(text, time.UTC); ok && at.Format("2006") != text[:4] {
			t.Errorf("the year of %s", at)
		}
		if clean, _ := Text([]byte(text)); len(clean) > 2*len(text) {
			t.Errorf("%d bytes of %d", len(clean), len(text))
		}
	})
}
