package capture

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const rabtapJSON = `{"Headers":{"tenant":"acme"},"Timestamp":"2026-12-25T10:00:00Z","RoutingKey":"k","Body":"b25l"}`

func TestDirectoriesOfOtherTools(t *testing.T) {
	for tool, files := range map[string]map[string]string{
		"rabbitmq-dump-queue": {
			"msg-9999": "one", "msg-10000": "two", "msg-notes": "",
			"msg-9999-headers+properties.json": "\ufeff" +
				`{"headers":{"tenant":"acme"},"properties":{"routing_key":"k","timestamp":"2026-12-25 11:00:00 +0100 CET"}}`,
		},
		"rabtap": {"rabtap-9.json": rabtapJSON, "rabtap-10.json": `{"RoutingKey":"","Body":null}`, "rabtap-10.dat": "two"},
	} {
		dir := t.TempDir()
		for name, content := range files {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		f, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		a := newArchive()
		if _, err := f.Read(t.Context(), Config{Archive: a, BodyLimit: 10}); err != nil || f.Format().String() != tool {
			t.Fatalf("%s read as %s: %v", tool, f.Format(), err)
		}
		var got []string
		for m := range a.Snapshot().Forward(0) {
			table, _ := m.HeaderTable()
			tenant, _ := fieldtable.View(table, fieldtable.Lenient()).Lookup("tenant")
			stamp, _ := m.Header().Property("timestamp")
			got = append(got, fmt.Sprintf("%s %s %s %x %t", m.Body(), m.RoutingKey(), tenant.Raw(), stamp.Raw,
				string(m.ConsumerTag()) == wire.ReconstructedTag))
		}
		if want := "one k acme 000000006b2e3ea0 true|two    true"; strings.Join(got, "|") != want {
			t.Errorf("%s: %q, want %q", tool, got, want)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestOneFileOfRabtapHasItsBody(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"rabtap-1.json": `{"RoutingKey":"k","Body":null}`, "rabtap-1.dat": "raw",
		"rabtap-2.json": rabtapJSON,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for name, want := range map[string]string{"rabtap-1.json": "raw", "rabtap-2.json": "one"} {
		f, err := Open(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		a := newArchive()
		report, err := f.Read(t.Context(), Config{Archive: a, BodyLimit: 10})
		if err != nil || report.Messages != 1 {
			t.Fatalf("%s: %d messages, %v", name, report.Messages, err)
		}
		for m := range a.Snapshot().Forward(0) {
			if string(m.Body()) != want || m.BodySize() != 3 {
				t.Errorf("%s has the body %q of %d bytes, want %q", name, m.Body(), m.BodySize(), want)
			}
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}

// Whatever JSON is taken for a dump becomes a valid content header.
func FuzzDumps(f *testing.F) {
	f.Add([]byte(rabtapJSON))
	f.Add([]byte(`[{"routing_key":"k","payload":"x","payload_encoding":"string","properties":{"headers":{"a":[1,{"b":1e400}]}}}]`))
	f.Add([]byte(`{"headers":{"a":null},"properties":{"timestamp":"2026-12-25 11:00:00 +0100 CET","priority":3}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		a := newArchive()
		if file, err := New("", bytes.NewReader(text), int64(len(text))); err == nil && file.Format() == JSONL {
			_, _ = file.Read(t.Context(), Config{Archive: a})
		}
		if m, err := describeDumpQueue(text); err == nil {
			_ = (&streams{recorder: recorder{archive: a, writer: a.Writer()}}).reconstruct(m)
			if again, _ := describeDumpQueue(append(text[:len(text):len(text)], "\r\n"...)); bytes.HasPrefix(text, []byte("{")) && !reflect.DeepEqual(m, again) {
				t.Errorf("a line end changes %+v to %+v", m, again)
			}
		}
		for m := range a.Snapshot().Forward(0) {
			if err := m.Header().Valid(); err != nil && string(m.ConsumerTag()) == wire.ReconstructedTag {
				t.Error(err)
			}
		}
	})
}
