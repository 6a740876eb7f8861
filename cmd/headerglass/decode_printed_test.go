package main

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestDecodeReadsWhatProgramsPrint(t *testing.T) {
	t.Parallel()
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "it's \"Ü\"\\\n...")
		e.Int32("n", -2)
	})
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
	method := wire.AppendMethod(nil, 1, wire.ClassBasic, wire.MethodBasicPublish, make([]byte, 5))
	_, want, _ := runCLI(t, string(table), "decode")

	inputs := []string{
		"\x1b[32m" + hex.Dump(table) + "\x1b[0m",
		strings.TrimSuffix(string(wire.AppendContentHeader(nil, 1, header)), "\xce"),
		`b'\x00\x00\x00!\x06tenantS\x00\x00\x00\x0eit\'s "\xc3\x9c"\\\n...\x01nI\xff\xff\xff\xfe'`,
		`bytearray(b'\x00\x00\x00!\x06tenantS'` + "\n " + `b'\x00\x00\x00\x0eit\'s "\xc3\x9c"\\\n...\x01nI\xff\xff\xff\xfe')`,
		`b"\0\0\0!\x06tenantS\0\0\0\x0eit's \"\xc3\x9c\"\\\n...\x01nI\xff\xff\xff\xfe"`,
	}
	for _, data := range [][]byte{table, table[4:], header, wire.AppendContentHeader(nil, 1, header), wire.AppendContentHeader(method, 1, header)} {
		spaced := strings.Trim(fmt.Sprint(data), "[]")
		commas := strings.ReplaceAll(spaced, " ", ",")
		inputs = append(inputs, string(data), hex.Dump(data), spaced, commas, fmt.Sprint(data),
			"<<"+strings.Replace(commas, ",", ",\n  ", 1)+">>.", "["+strings.ReplaceAll(commas, "255", " -1")+"]",
			`{"type":"Buffer","data":[`+commas+`]}`, "Uint8Array(9) [\r\n"+commas+"\r\n]\r\n",
			fmt.Sprintf("<Buffer % x>\n", data), fmt.Sprintf("%#v", data), fmt.Sprintf("%q", data), fmt.Sprintf("% #x", data),
			strings.ReplaceAll(fmt.Sprintf("% X", data), " ", "-"))
	}

	for _, input := range inputs {
		if code, got, errs := runCLI(t, input, "decode"); code != exitOK || got != want {
			t.Errorf("%q: exit code %d, got %s%s, want %s", input, code, got, errs, want)
		}
	}
}

func TestDecodeRepeatsTheLinesThatHexdumpOmits(t *testing.T) {
	t.Parallel()
	const dump = "00000000  00 00 00 4c 01 6b 53 00  00 00 45 61 61 61 61 61  |...L.kS...Eaaaaa|\n" +
		"00000010  61 61 61 61 61 61 61 61  61 61 61 61 61 61 61 61  |aaaaaaaaaaaaaaaa|\n*\n"

	for _, end := range []string{"00000050\n", "00000040 " + strings.Repeat(" 61", 16) + "\n00000050\n"} {
		if code, got, errs := runCLI(t, dump+end, "decode"); code != exitOK || !strings.Contains(got, `"`+strings.Repeat("a", 69)+`"`) {
			t.Errorf("exit code %d, got %s%s, want 69 letters", code, got, errs)
		}
	}
	if code, _, errs := runCLI(t, dump+"7ffffff0\n", "decode"); code != exitUsage {
		t.Errorf("2 GiB of repeats: exit code %d, %s", code, errs)
	}
}

func TestDecodeDoesNotCallOtherTextDamaged(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]string{
		"{'tenant': 'acme'}": "notation is unknown", "hello world": "notation is unknown", "tenant": "notation is unknown",
		"[0, 300]": "notation is unknown", "<Buffer 00 00 ... 12 more bytes>": "only the start", "<<0,0,0,...>>": "only the start",
	} {
		if code, out, errs := runCLI(t, input, "decode"); code != exitUsage || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, got %s%s, want %q", input, code, out, errs, want)
		}
	}
}
