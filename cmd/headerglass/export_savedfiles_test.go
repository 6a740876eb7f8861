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
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/gopacket/gopacket/pcapgo"
	"github.com/klauspost/compress/zstd"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

func asUTF16(text string) string {
	saved, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"))))
	return string(saved)
}

// rezipped has the files of a zip in another order, named as Windows PowerShell does.
func rezipped(t *testing.T, zipped string, r *rand.Rand) string {
	from, err := zip.NewReader(strings.NewReader(zipped), int64(len(zipped)))
	noError(t, err)
	var again bytes.Buffer
	to := zip.NewWriter(&again)
	for _, i := range r.Perm(len(from.File)) {
		f := from.File[i]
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

// demoLines is an export of the demo's messages that arrived every two seconds from the given one on.
func demoLines(seed uint64, n, second int) (lines string) {
	demo := traffic.New(seed)
	for i := range n {
		m := demo.Next()
		line, _ := json.Marshal(map[string]any{
			"received": time.Unix(int64(1_800_000_000+second+2*i), 0), "routing_key": m.RoutingKey, "exchange": m.Exchange,
			"content_header_base64": m.Header, "body_base64": m.Body, "body_bytes": len(m.Body),
		})
		lines += string(line) + "\n"
	}
	return lines
}

func TestAnExportOfSeveralSourcesKeepsItsOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		dir := t.TempDir()
		zipped := asked(t, "", "export", "--out", "-", "--format", "zip",
			writeFile(t, filepath.Join(dir, "a.jsonl"), demoLines(seed, 12, 1)), writeFile(t, filepath.Join(dir, "b.jsonl"), demoLines(seed+9, 12, 0)))
		clean := asked(t, zipped, "export", "-", "--out", "-")
		shuffled := rezipped(t, zipped, rand.New(rand.NewPCG(seed, 0))) // #nosec G404 -- seeded on purpose
		if got := asked(t, shuffled, "export", "-", "--out", "-"); got != clean {
			t.Errorf("seed %d, zipped again:\n%s", seed, got)
		}
		files, err := zip.NewReader(strings.NewReader(zipped), int64(len(zipped)))
		noError(t, err)
		noError(t, os.CopyFS(filepath.Join(dir, "stdin", "export"), files))
		if got := asked(t, "", "export", filepath.Join(dir, "stdin"), "--out", "-"); got != clean {
			t.Errorf("seed %d, unzipped:\n%s", seed, got)
		}
	}
}

func TestCSVKeepsWhatSpreadsheetsLose(t *testing.T) {
	t.Parallel()
	const dump = `{"routing_key":"k","payload":"","payload_encoding":"string","properties":{"headers":` +
		`{"empty":"","zip":"00123","id":1234567890123456789,"n":-12,"name":"Zoë","formula":"1\"&A1&\""}}}`
	for format, want := range map[string][2]string{
		"csv":       {"seq,", `,"",,00123,1234567890123456789,-12,Zoë,"1""&A1&"""`},
		"excel.csv": {"\ufeffseq,", `,"=""""",,"=""00123""","=""1234567890123456789""",-12,Zoë,"1""&A1&"""`},
	} {
		out := filepath.Join(t.TempDir(), "a."+format)
		asked(t, dump, "export", "-", "--out", out, "--cols", "empty,absent,zip,id,n,name,formula")
		if got, err := os.ReadFile(filepath.Clean(out)); err != nil || !bytes.HasPrefix(got, []byte(want[0])) || !bytes.HasSuffix(got, []byte(want[1]+"\n")) {
			t.Errorf("%s: %s, %v", format, got, err)
		}
	}
}

func TestAResavedExportEqualsTheCleanOne(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { resave(t, seed) })
	}
}

func resave(t *testing.T, seed uint64) {
	clean := asked(t, demoLines(seed, 30, 0), "export", "-", "--out", "-")
	r := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- seeded on purpose
	var pretty, array bytes.Buffer
	for line := range strings.Lines(clean) {
		noError(t, json.Indent(&pretty, []byte(line), "", "  "))
	}
	noError(t, json.Indent(&array, []byte("["+strings.ReplaceAll(strings.TrimSpace(clean), "\n", ",")+"]"), "", "\t"))
	packer, err := zstd.NewWriter(nil)
	noError(t, err)
	for form, saved := range map[string]string{
		"jq .": pretty.String(), "jq -s": array.String(), "UTF-16": asUTF16(clean), "all three": asUTF16(array.String()),
		"zstd": string(packer.EncodeAll([]byte(clean), nil)), "zip": rezipped(t, asked(t, clean, "export", "-", "--out", "-", "--format", "zip"), r),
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
	t.Parallel()
	for tool, dump := range map[string]string{
		"Get messages": `[{"exchange":"e","routing_key":"k","payload_bytes":7,"payload":"{\"n\":1}","payload_encoding":"string",` +
			`"properties":{"message_id":"m","headers":{"tenant":"acme","retries":2}}},` +
			`{"exchange":"","routing_key":"","payload":"","payload_encoding":"string","properties":[]}]`,
		"tracing": `{"timestamp":"2026-12-25 10:00:00:123","type":"published","exchange":"e","routing_keys":["k"],"payload":"eyJuIjoxfQ==",` +
			`"properties":{"message_id":"m","headers":{"tenant":"acme","retries":2}}}`,
		"rabtap": "{\n" + `"Headers":{"tenant":"acme","retries":2},"MessageID":"m","Timestamp":"0001-01-01T00:00:00Z","Exchange":"e",` +
			`"RoutingKey":"k","Body":"eyJuIjoxfQ=="}`,
	} {
		const want = `"exchange":"e","routing_key":"k","properties":{"message_id":"m"},"headers":{"retries":2,"tenant":"acme"},"failure":null,"body":{"n":1},"reconstructed":true}`
		got := asked(t, dump, "query", "-", "--q", "tenant = acme")
		if got = strings.Replace(got, `"trace":{"exchange_name":"e","routing_keys":["k"]},`, "", 1); !strings.Contains(got, want) {
			t.Errorf("%s: %s", tool, got)
		}
		for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
			exported := writeFile(t, filepath.Join(t.TempDir(), "a"), asked(t, dump, "export", "-", "--out", "-", "--format", format))
			if plan := asked(t, "", "publish", "--exchange", "e", "--dry-run", exported); !strings.Contains(plan, "reconstructed") {
				t.Errorf("%s as %s: %s", tool, format, plan)
			}
		}
	}
}

func TestDecodeReadsWhatInspectReads(t *testing.T) {
	t.Parallel()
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
	t.Parallel()
	parse := func(args ...string) (*serveCmd, error) {
		var c cli
		parser, err := newParser(&c, nil)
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
	t.Parallel()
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
	if plan := asked(t, "", append([]string{"publish", "--exchange", "e", "--dry-run"}, files...)...); !strings.Contains(plan, "1 message") ||
		strings.Contains(plan, "less of its body") {
		t.Error(plan)
	}
}

func TestJSONThatAnotherProgramHasRewritten(t *testing.T) {
	t.Parallel()
	const line = `{"received":%q,"exchange":"","routing_key":"k","content_header_base64":"ADwAAAAAAAAAAAAAAAA="}`
	for _, received := range []string{"2026-12-25 14:05:01Z", "2026-12-25T15:05:01+0100", "2026-12-25 15:05:01+01", "2026-12-25 14:05:01.000"} {
		if got := asked(t, fmt.Sprintf(line, received), "query", "-", "--format", "csv"); !strings.Contains(got, "2026-12-25T14:05:01Z") {
			t.Errorf("%s: %s", received, got)
		}
	}
	for text, cause := range map[string]string{
		fmt.Sprintf(line, "25.12.2026"):                                    `received is not a time such as`,
		`{"payload":"","payload_encoding":"string","payload_bytes":"N/A"}`: "payload_bytes must be a whole number",
	} {
		if code, _, errs := runCLI(t, text, "query", "-"); code != exitFailed || !strings.Contains(errs, cause) {
			t.Errorf("%s: exit code %d: %s", text, code, errs)
		}
	}
}

func TestUTF16WithoutAMarkIsRefusedByName(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`{"a": 1}`, `[{"a": 1}]`} {
		littleEndian := asUTF16(text)[2:]
		for _, saved := range []string{littleEndian, "\x00" + littleEndian[:len(littleEndian)-1]} {
			_, err := capture.New("saved.json", strings.NewReader(saved), int64(len(saved)))
			if !errors.Is(err, spelled.ErrEncoding) {
				t.Errorf("%q: got %v, want %v", saved, err, spelled.ErrEncoding)
			}
		}
	}
}
