package main

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/gopacket/gopacket/pcapgo"
	"github.com/klauspost/compress/zstd"
)

func asUTF16(text string) string {
	saved, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"))))
	return string(saved)
}

func zippedBackwards(t *testing.T, zipped string) string {
	from, err := zip.NewReader(strings.NewReader(zipped), int64(len(zipped)))
	noError(t, err)
	var again bytes.Buffer
	to := zip.NewWriter(&again)
	for _, f := range slices.Backward(from.File) {
		r, err := f.Open()
		noError(t, err)
		w, err := to.Create(`export\` + strings.ReplaceAll(f.Name, "/", `\`))
		noError(t, err)
		_, err = io.CopyN(w, r, int64(f.UncompressedSize64)) // #nosec G115 -- small
		noError(t, err)
	}
	noError(t, to.Close())
	return again.String()
}

func TestAResavedExportEqualsTheCleanOne(t *testing.T) {
	clean := asked(t, exportedLine("a")+exportedLine("b")+exportedLine("c"), "export", "-", "--out", "-")
	var pretty, array bytes.Buffer
	for line := range strings.Lines(clean) {
		noError(t, json.Indent(&pretty, []byte(line), "", "  "))
	}
	noError(t, json.Indent(&array, []byte("["+strings.ReplaceAll(strings.TrimSpace(clean), "\n", ",")+"]"), "", "\t"))
	packer, err := zstd.NewWriter(nil)
	noError(t, err)
	for form, saved := range map[string]string{
		"jq .": pretty.String(), "jq -s": array.String(), "UTF-16": asUTF16(clean), "all three": asUTF16(array.String()),
		"zstd": string(packer.EncodeAll([]byte(clean), nil)), "zip": zippedBackwards(t, asked(t, clean, "export", "-", "--out", "-", "--format", "zip")),
	} {
		if got := asked(t, saved, "export", "-", "--out", "-"); got != clean {
			t.Errorf("%s: %s", form, got)
		}
	}
	if code, _, errs := runCLI(t, strings.TrimSuffix(array.String(), "]"), "query", "-"); code != exitFailed {
		t.Errorf("an array without its end: exit code %d: %s", code, errs)
	}
}

func TestDumpsOfOtherToolsAreReconstructed(t *testing.T) {
	for tool, dump := range map[string]string{
		"Get messages": `[{"exchange":"e","routing_key":"k","payload_bytes":7,"payload":"{\"n\":1}","payload_encoding":"string",` +
			`"properties":{"message_id":"m","headers":{"tenant":"acme","retries":2}}},` +
			`{"exchange":"","routing_key":"","payload":"","payload_encoding":"string","properties":[]}]`,
		"tracing": `{"timestamp":"2026-12-25 10:00:00:123","type":"published","exchange":"e","routing_keys":["k"],"payload":"eyJuIjoxfQ==",` +
			`"properties":{"message_id":"m","headers":{"tenant":"acme","retries":2}}}`,
		"rabtap": "{\n" + `"Headers":{"tenant":"acme","retries":2},"MessageID":"m","Timestamp":"0001-01-01T00:00:00Z","Exchange":"e",` +
			`"RoutingKey":"k","Body":"eyJuIjoxfQ=="}`,
	} {
		const want = `"exchange":"e","routing_key":"k","properties":{"message_id":"m"},"headers":{"retries":2,"tenant":"acme"},"failure":null,"body":{"n":1}}`
		if got := asked(t, dump, "query", "-", "--q", "tenant = acme"); !strings.Contains(got, want) {
			t.Errorf("%s: %s", tool, got)
		}
		exported := writeFile(t, filepath.Join(t.TempDir(), "a.zip"), asked(t, dump, "export", "-", "--out", "-", "--format", "zip"))
		if plan := asked(t, "", "publish", "--exchange", "e", "--dry-run", exported); !strings.Contains(plan, "reconstructed") {
			t.Errorf("%s: %s", tool, plan)
		}
	}
}

func TestDecodeReadsWhatInspectReads(t *testing.T) {
	const digits = "000000100674656e616e74530000000461636d65"
	table, _ := hex.DecodeString(digits)
	want := asked(t, string(table), "decode")
	for _, saved := range []string{
		"\ufeff" + digits, asUTF16(digits + "\n"), "0x" + digits, base64.StdEncoding.EncodeToString(table), hex.Dump(table),
		"\x00\x3c\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x20\x00" + string(table),
	} {
		if got := asked(t, saved, "decode"); got != want {
			t.Errorf("%q: %s", saved, got)
		}
	}
}

func TestSettingsAsPeopleWriteThem(t *testing.T) {
	parse := func(args ...string) (*serveCmd, error) {
		var c cli
		parser, err := newParser(&c)
		noError(t, err)
		_, err = parser.Parse(args)
		return &c.Serve, err
	}
	secretFile := writeFile(t, filepath.Join(t.TempDir(), "url"), asUTF16("amqp://h\n\n"))
	c, err := parse("--config", writeConfig(t, asUTF16("body-limit = 0\nhold = '1d'\nmemory = '2,000kB'\n")), "--amqp", "@"+secretFile, "--queue", `events.\*`)
	if err != nil || c.BodyLimit != 0 || c.Hold != 24*time.Hour || c.Memory != 2e6 || c.Amqp.value != "amqp://h" || c.readings()[0].Broker.Queue != "events.*" {
		t.Errorf("%+v, %v", c, err)
	}
	for want, args := range map[string][]string{
		"with a unit":    {"--config", writeConfig(t, "hold = 900")},
		"with a point":   {"--memory", "1,5G"},
		"limit of 4 MiB": {"--config", writeConfig(t, strings.Repeat("#", 4<<20+1))},
	} {
		if _, err := parse(args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	line := exportedLine("a")
	if got := asked(t, line, "query", "-", "--count", "--q", "$routing_key <> ‘x y’ AND NOT “no such”"); got != "1\n" {
		t.Error(got)
	}
	if code, _, errs := runCLI(t, line, "query", "-", "--q", "violates()"); code != exitUsage || !strings.Contains(errs, "--contract") {
		t.Errorf("exit code %d: %s", code, errs)
	}
	contract := writeFile(t, filepath.Join(t.TempDir(), "c.yaml"), "required: [absent]")
	if got := asked(t, line, "query", "-", "--count", "--q", "violates()", "--contract", contract); got != "1\n" {
		t.Error(got)
	}
}

func TestFilesThatBelongTogether(t *testing.T) {
	dir, lines := t.TempDir(), exportedLine("a")+exportedLine("b")
	for _, name := range []string{"source=a/date=1/1.parquet", "source=a/date=2/1.parquet", "source=b/1.parquet", "source=b/.2.parquet"} {
		noError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		asked(t, lines, "export", "-", "--out", filepath.Join(dir, name))
	}
	if got := asked(t, "", "query", dir, "--top", "$source", "--format", "csv"); got != "count,type,text\n4,,a\n2,,b\n" {
		t.Error(got)
	}

	// A file for each packet puts seams into the middle of a large message.
	body := base64.StdEncoding.EncodeToString(make([]byte, 200_000))
	captured := asked(t, `{"exchange":"","routing_key":"k","payload_encoding":"base64","payload":"`+body+`"}`, "export", "-", "--out", "-", "--format", "pcapng")
	packets, err := pcapgo.NewNgReader(strings.NewReader(captured), pcapgo.DefaultNgReaderOptions)
	noError(t, err)
	var files []string
	for data, info, err := packets.ReadPacketData(); err == nil; data, info, err = packets.ReadPacketData() {
		var file bytes.Buffer
		w := pcapgo.NewWriter(&file)
		noError(t, errors.Join(w.WriteFileHeader(1<<18, packets.LinkType()), w.WritePacket(info, data)))
		files = append(files, writeFile(t, filepath.Join(dir, fmt.Sprint("r.pcap", len(files))), file.String()))
	}
	slices.Sort(files)
	if got := asked(t, "", append([]string{"query", "--format", "jsonl"}, files...)...); len(files) < 3 || !strings.Contains(got, `"body_kept":200000`) {
		t.Errorf("%d files: %.600s", len(files), got)
	}
}
