package main

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/sources"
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

// The page must say what decode says.
func TestDecodeTakesTheReadingThatGetsFurthest(t *testing.T) {
	t.Parallel()
	site, err := web.New(web.Config{Sources: []sources.Source{{Archive: archive.New(archive.Config{})}}})
	noError(t, err)
	defer site.Close()

	const field, unknown = "\x06tenantS\x00\x00\x00\x04acme", "\x05retryZ\x01"
	const table, flagsAndType = "\x00\x00\x00\x10" + field, "\xb0\x00\x10application/json"
	erlang := func(data string) string {
		return "<<" + strings.ReplaceAll(strings.Trim(fmt.Sprint([]byte(data)), "[]"), " ", ",") + ">>"
	}
	encoded := base64.StdEncoding.EncodeToString([]byte(table))

	for _, tc := range []struct {
		input string
		code  int
		want  string
	}{
		{erlang(flagsAndType + table + "\x02"), exitOK, "acme"},
		{flagsAndType + table + "\x02", exitOK, "acme"},
		{erlang("\x20\x00" + table), exitOK, "acme"},
		{erlang(flagsAndType + table), exitOK, "acme"},
		{erlang(flagsAndType + "\x00\x00\x00\x18" + field + unknown + "\x02"), exitFailed, "'Z'"},
		{erlang(field + unknown), exitFailed, "'Z'"},
		{hex.EncodeToString([]byte(unknown + field)), exitFailed, "'Z'"},
		{base64.StdEncoding.EncodeToString([]byte(unknown)), exitFailed, "'Z'"},
		{erlang("\x00\x00\x01\x00" + field), exitFailed, "256"},
		{`"` + encoded + `"`, exitOK, "acme"},
		{"b'" + encoded + "'\n", exitOK, "acme"},
		{`"` + strings.ReplaceAll(encoded, "=", `\u003d`) + `\n",`, exitOK, "acme"},
		{"'" + hex.EncodeToString([]byte(table)) + "'", exitOK, "acme"},
		{"", exitFailed, "is empty"},
		{" \r\n", exitFailed, "is empty"},
		{"\x08\x00\x00\x00\x00\x00\x00\xce", exitUsage, "no content header"},
	} {
		if code, out, errs := runCLI(t, tc.input, "decode"); code != tc.code || !strings.Contains(out+errs, tc.want) {
			t.Errorf("%q: exit code %d: %s%swant %d: %s", tc.input, code, out, errs, tc.code, tc.want)
		}
		if page := inspectFile(t, site, tc.input); !strings.Contains(page, tc.want) {
			t.Errorf("%q: the page lacks %s", tc.input, tc.want)
		}
	}
}

// inspectFile uploads a file to the page's form, and returns the page that shows it.
func inspectFile(t *testing.T, site http.Handler, content string) string {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("file", "table")
	noError(t, err)
	_, err = io.WriteString(file, content)
	noError(t, errors.Join(err, form.Close()))

	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://localhost/inspect", &body)
	request.Header.Set("Content-Type", form.FormDataContentType())
	response := httptest.NewRecorder()
	site.ServeHTTP(response, request)

	if to := response.Header().Get("Location"); to != "" {
		response = httptest.NewRecorder()
		site.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost"+to, nil))
	}
	return html.UnescapeString(response.Body.String())
}
