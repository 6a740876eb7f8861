package capture

import (
	"bytes"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
)

// replacement is an edit of one file.
type replacement struct{ file, before, after string }

// editedZip returns the export of a message. Earlier releases have written no checksums.
func editedZip(t *testing.T, m archive.Message, d *fieldtable.Dialect, checksums bool, edits ...replacement) string {
	t.Helper()
	var text bytes.Buffer
	if checksums {
		_, _ = typedjson.WriteChecked(&text, nil, m, d)
	} else {
		_, _ = typedjson.WriteMessage(&text, nil, m, d, nil)
	}

	table, _ := m.HeaderTable()
	contents := map[string]string{
		MessageJSON: text.String(), HeadersBin: string(table), ContentHeaderBin: string(m.Header().Payload()), BodyBin: string(m.Body()),
	}
	for _, edit := range edits {
		if !strings.Contains(contents[edit.file], edit.before) {
			t.Fatalf("%s has no %s: %s", edit.file, edit.before, contents[edit.file])
		}
		contents[edit.file] = strings.Replace(contents[edit.file], edit.before, edit.after, 1)
	}

	var files []zipFile
	for name, content := range contents {
		files = append(files, zipFile{"000001/" + name, strings.NewReader(content)})
	}
	return string(zipOf(t, files...))
}

func TestAnUntouchedZipKeepsItsBytes(t *testing.T) {
	redaction, _ := archive.ParseRedaction("*,$app_id")
	for _, specimen := range testtier.Sample(5, specimens.Specimens()) {
		for _, d := range fieldtable.Dialects() {
			for i, cfg := range []archive.Config{{}, {Redact: redaction}, {BodyLimit: 2}, {}} {
				_, want := exportedLine(specimen.Encoded, d, cfg)
				got, report, err := readText(t, editedZip(t, want, d, i > 0))
				if err != nil || report.Edited > 0 || !bytes.Equal(got.Header().Payload(), want.Header().Payload()) || !bytes.Equal(got.Body(), want.Body()) {
					t.Fatalf("%s in %s: %d edited, %v", specimen.Name, d.Name(), report.Edited, err)
				}
			}
		}
	}
}

func TestEditsOfAZip(t *testing.T) {
	d := fieldtable.Lenient()
	message := func(tenant string) archive.Message {
		_, m := exportedLine(editable(func(e *encode.Encoder) { e.Str("tenant", tenant) }), d, archive.Config{})
		return m
	}
	original := message("acme")
	inFile := func(name, after string) replacement { return replacement{name, "acme", after} }

	for name, tc := range map[string]struct {
		edits                 []replacement
		tenant, body, refusal string
		needsChecksums        bool
	}{
		"a readable header":  {edits: []replacement{inFile(MessageJSON, "globex")}, tenant: "globex", body: "hello"},
		"the content header": {edits: []replacement{inFile(ContentHeaderBin, "acne")}, tenant: "acne", body: "hello"},
		"a longer body":      {edits: []replacement{{BodyBin, "hello", "hello again"}}, tenant: "acme", body: "hello again"},
		"an added body":      {edits: []replacement{{MessageJSON, `{`, `{"body":"bye",`}}, tenant: "acme", body: "bye"},
		"only the table":     {edits: []replacement{inFile(HeadersBin, "acne")}, refusal: "headers.bin"},
		"both sides": {
			edits:   []replacement{inFile(MessageJSON, "globex"), inFile(ContentHeaderBin, "acne")},
			refusal: "both content-header.bin and the readable members", needsChecksums: true,
		},
	} {
		for _, checksums := range []bool{true, tc.needsChecksums} {
			got, _, err := readText(t, editedZip(t, original, d, checksums, tc.edits...))
			switch {
			case tc.refusal != "":
				if err == nil || !strings.Contains(err.Error(), tc.refusal) {
					t.Errorf("%s, checksums %v: got %v, want %q", name, checksums, err, tc.refusal)
				}
			case err != nil:
				t.Errorf("%s, checksums %v: %v", name, checksums, err)
			default:
				table, _ := got.HeaderTable()
				want, _ := message(tc.tenant).HeaderTable()
				if !bytes.Equal(table, want) || string(got.Body()) != tc.body || got.Header().BodySize() != uint64(len(tc.body)) {
					t.Errorf("%s, checksums %v: got %q and %q", name, checksums, table, got.Body())
				}
			}
		}
	}
}

func TestAShorterBodyFileCountsAsCut(t *testing.T) {
	d := fieldtable.Lenient()
	_, original := exportedLine(editable(func(e *encode.Encoder) { e.Str("tenant", "acme") }), d, archive.Config{})

	for _, checksums := range []bool{true, false} {
		for _, left := range []string{"hel", ""} {
			cut := replacement{BodyBin, "hello", left}
			got, _, err := readText(t, editedZip(t, original, d, checksums, cut))
			if err != nil || string(got.Body()) != left || got.Header().BodySize() != 5 {
				t.Errorf("cut to %q, checksums %v: got %q of %d bytes, %v", left, checksums, got.Body(), got.Header().BodySize(), err)
			}

			got, _, err = readText(t, editedZip(t, original, d, checksums, cut, replacement{MessageJSON, `{`, `{"body":"hel",`}))
			if err != nil || string(got.Body()) != "hel" || got.Header().BodySize() != 3 {
				t.Errorf("with a member, checksums %v: got %q of %d bytes, %v", checksums, got.Body(), got.Header().BodySize(), err)
			}
		}
	}
}
