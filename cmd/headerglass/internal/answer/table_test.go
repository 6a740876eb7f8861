package answer

import (
	"bytes"
	"strings"
	"testing"
)

func TestTable(t *testing.T) {
	for _, tt := range []struct {
		width int
		bold  bool
		want  string
	}{
		{0, false, "    n  name              note\n12345  日本語のテキスト  \\x1b[2J\\n\\xff\n    1  a\n"},
		{24, true, "\x1b[1m    n  name     note\x1b[0m\n12345  日本語…  \\x1b[2J…\n    1  a\n"},
	} {
		var out strings.Builder
		rows := table{w: &out, names: []string{"n", "name", "note"}, width: tt.width, bold: tt.bold}
		_ = rows.add([]cell{number(12345), {text: "日本語のテキスト"}, {text: "\x1b[2J\n\xff"}})
		_ = rows.add([]cell{number(1), {text: "a"}, {null: true}})
		if err := rows.flush(); err != nil || out.String() != tt.want {
			t.Errorf("width %d:\n%s\nwant\n%s", tt.width, &out, tt.want)
		}
	}
}

func TestSpool_KeepsTheOrderAcrossMemoryAndFile(t *testing.T) {
	var s Spool
	var want, got bytes.Buffer
	for i, size := range []int{10, spoolMemory, 10} {
		chunk := bytes.Repeat([]byte{"abc"[i]}, size)
		want.Write(chunk)
		if _, err := s.Write(chunk); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Drain(&got); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Errorf("%d of %d bytes, %v", got.Len(), want.Len(), err)
	}
}
