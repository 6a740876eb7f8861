package capture

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

func withBytes(line string, old, edited archive.Message) string {
	encoded := base64.StdEncoding.EncodeToString
	return strings.Replace(line, encoded(old.Header().Payload()), encoded(edited.Header().Payload()), 1)
}

func TestEditedBytesAreTaken(t *testing.T) {
	for _, specimen := range specimens.Specimens() {
		for _, d := range []*fieldtable.Dialect{fieldtable.Lenient(), fieldtable.RabbitMQ()} {
			if len(specimen.Encoded) < 4 || len(specimen.Encoded) > 4096 || fieldtable.View(specimen.Encoded, d).Valid() != nil {
				continue
			}

			shifted := headeredit.WithLength(append([]byte("\x01_S\x00\x00\x00\x00"), specimen.Encoded[4:]...))
			line, old := exportedLine(specimen.Encoded, d, archive.Config{})
			_, want := exportedLine(shifted, d, archive.Config{})

			got, report, err := readText(t, rewritten(t, withBytes(line, old, want)))
			if err != nil || report.Edited != 1 || !bytes.Equal(got.Header().Payload(), want.Header().Payload()) {
				t.Errorf("%s in %s: %d edited, %v", specimen.Name, d.Name(), report.Edited, err)
			}
		}
	}
}

func TestTheEditedSideWins(t *testing.T) {
	export := func(token string) (string, archive.Message) {
		return exportedLine(editable(func(e *encode.Encoder) { e.Str("token", token) }), fieldtable.Lenient(), archive.Config{})
	}
	line, old := export("secret")
	_, clean := export("x")
	scrubbed := withBytes(line, old, clean)
	older := strings.ReplaceAll(scrubbed, "_checksum", "_unknown")

	for _, c := range []struct {
		line, said string
		want       archive.Message
	}{
		{scrubbed, `header "token" is changed: longstr "secret" → longstr "x"`, clean},
		{strings.Replace(line, `"secret"`, `"x"`, 1), `longstr "secret" → longstr "x"`, clean},
		{strings.Replace(scrubbed, `"secret"`, `"x"`, 1), "the content header is changed", clean},
		{older, `disagree on header "token", and no checksum`, old},
		{strings.Replace(line, "aGVsbG8=", "aGFsbG8=", 1), "(5 bytes, overwritten) → hallo", old},
	} {
		got, report, err := readText(t, c.line)
		if err != nil {
			t.Fatal(c.said, err)
		}

		notes := strings.Join(report.Notes(), "\n")
		said := notes + strings.Join(report.Changes(), "\n")
		if !bytes.Equal(got.Header().Payload(), c.want.Header().Payload()) || !strings.Contains(said, c.said) || strings.Contains(notes, "secret") {
			t.Errorf("got %q and %s, want %s", got.Header().Payload(), said, c.said)
		}
	}

	_, _, err := readText(t, strings.Replace(scrubbed, `"shop"`, `"other"`, 1))
	if err == nil || !strings.Contains(err.Error(), `disagree on property app_id, header "token"`) {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestValuesOfAManagementDump(t *testing.T) {
	m, report, err := readText(t, `{"payload":"ab","payload_bytes":5,"payload_encoding":"string",`+
		`"properties":{"headers":{"a":["undefined"],"b":"Not UTF-8, base64 is: //\n4=","c":"Not UTF-8, base64 is: ?"}}}`)
	if err != nil {
		t.Fatal(err)
	}

	want := encode.Table(func(e *encode.Encoder) {
		e.Array("a", func(e *encode.Encoder) { e.Void("") })
		e.Bytes("b", []byte{0xff, 0xfe})
		e.Str("c", "Not UTF-8, base64 is: ?")
	})
	if got, _ := m.HeaderTable(); !bytes.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if notes := strings.Join(report.Notes(), "\n"); !strings.Contains(notes, "remove payload_bytes") {
		t.Errorf("got %q, want a note on payload_bytes", notes)
	}
}

func TestRefusalsNameNoGoTypes(t *testing.T) {
	line, _ := exportedLine(editable(func(*encode.Encoder) {}), fieldtable.Lenient(), archive.Config{})
	goWords := regexp.MustCompile(`(?i)\bGo\b|unmarshal|exportLine|struct|uint64|encoding/|json:|parsing time`)

	for _, sample := range []string{
		strings.Replace(line, "{", `{"redacted":null,`, 1),
		`{"payload":"","payload_bytes":0,"payload_encoding":"base64","routing_keys":[]}`,
		`{"RoutingKey":"","Body":"","XRabtapReceivedTimestamp":null}`,
	} {
		for _, value := range []string{`-1`, `"?"`, `[true]`, `{"hex":"?"}`, `{"hex":1}`} {
			texts := []string{sample + "\n" + value}
			for _, member := range regexp.MustCompile(`"\w+":`).FindAllString(sample, -1) {
				texts = append(texts, strings.Replace(sample, member, member+value+`,"was":`, 1))
			}

			for _, text := range texts {
				if _, _, err := readText(t, text); err != nil && goWords.MatchString(err.Error()) {
					t.Errorf("%s: %v", value, err)
				}
			}
		}
	}

	_, _, err := readText(t, strings.Replace(line, `"redelivered":false`, `"redelivered":"no"`, 1))
	if err == nil || !strings.Contains(err.Error(), "redelivered must be true or false") {
		t.Errorf("got %v, want the member and its form", err)
	}
}
