package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// dumpWithBody returns a line of the management API's JSON. size is that of the body before it was truncated.
func dumpWithBody(body string, size int) string {
	return fmt.Sprintf(`{"routing_key":"k","properties":{},"payload":%q,"payload_encoding":"base64","payload_bytes":%d}`+"\n",
		base64.StdEncoding.EncodeToString([]byte(body)), size)
}

func gzipText(t *testing.T, text string) string {
	t.Helper()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := io.WriteString(w, text)
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

// inEveryFormat returns the exports of a dump, by their extensions.
func inEveryFormat(t *testing.T, dump string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		code, out, errs := runCLI(t, dump, "export", "-", "-o", "-", "--format", format)
		if code != exitOK {
			t.Fatalf("export to %s: got exit code %d, want 0: %s", format, code, errs)
		}
		files[format] = out
	}

	files["gz"] = gzipText(t, files["jsonl"])
	return files
}

func TestInputs_APipeIsReadInEveryFormat(t *testing.T) {
	t.Parallel()
	for format, content := range inEveryFormat(t, dumpWithBody("one", 3)+dumpWithBody("two", 3)) {
		code, out, errs := runCLI(t, content, "publish", "--exchange", "e", "--dry-run", "-")
		if code != exitOK || !strings.HasPrefix(out, "2 messages of 1 file") {
			t.Errorf("publish %s: got %d, %s%s, want a plan of 2 messages", format, code, out, errs)
		}

		r := replayPipe(t, strings.NewReader(content), "-")
		r.awaitReplayed(t)
		if got := asked(t, "", "query", "--server", r.site); strings.Count(got, `"source":"stdin"`) != 2 || !strings.Contains(got, `"body":"two"`) {
			t.Errorf("replay %s: got %s, want both messages", format, got)
		}
		r.end(t)
	}
}

func TestInputs_RefusedPipes(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ input, args, want string }{
		{dumpWithBody("y\n", 2), "publish --exchange e --management off -", "add --yes"},
		{"", "publish --exchange e -", "stdin contains no messages"},
		{"[]", "publish --exchange e -", "stdin contains no messages"},
		{"", "replay - -", "named twice"},
		{"PAR1" + strings.Repeat("x", 1<<20), "publish --exchange e --memory 1MiB -", "save it as a file"},
	} {
		if code, _, errs := runCLI(t, tt.input, strings.Fields(tt.args)...); code != exitUsage || !strings.Contains(errs, tt.want) {
			t.Errorf("%s: got %d, %s, want 2, %s", tt.args, code, errs, tt.want)
		}
	}
}

// endlessText repeats a text.
type endlessText struct {
	text string
	read atomic.Int64
}

func (e *endlessText) Read(p []byte) (int, error) {
	n := copy(p, e.text[e.read.Load()%int64(len(e.text)):])
	e.read.Add(int64(n))
	return n, nil
}

func TestInputs_APipeIsRefusedAsSoonAsItCannotFit(t *testing.T) {
	t.Parallel()
	const mostRead = 4 << 20
	lines := dumpWithBody(strings.Repeat("x", 3000), 3000)
	head := filepath.Join(t.TempDir(), "content-header.bin")
	noError(t, os.WriteFile(head, wire.AppendContentHeaderPayload(nil, 4), 0o600))

	for _, tt := range []struct {
		text string
		args []string
		want string
	}{
		{lines, []string{"publish", "--dry-run", "--exchange=e"}, "stdin has more messages than fit into --memory 1MiB"},
		{lines, []string{"query", "--count"}, "stdin has more messages than fit into --memory 1MiB"},
		{lines, []string{"export", "--out=-"}, "stdin has more messages than fit into --memory 1MiB"},
		{lines, []string{"publish", "--dry-run", "--exchange=e", head}, "stdin has a larger body than fits into --memory 1MiB"},
		{"PK\x03\x04" + lines, []string{"publish", "--dry-run", "--exchange=e"}, "save it as a file"},
	} {
		pipe := &endlessText{text: tt.text}
		var errs bytes.Buffer

		code := run(t.Context(), append(tt.args, "-", "--memory=1MiB"), stdio{io.LimitReader(pipe, 2*mostRead), io.Discard, &errs, testEnv()})
		if code != exitUsage || !strings.Contains(errs.String(), tt.want) || pipe.read.Load() > mostRead {
			t.Errorf("%q: got %d, %s after %d bytes, want 2, %s", tt.args, code, &errs, pipe.read.Load(), tt.want)
		}
	}
}

func TestInputs_ReplayShowsAndLeavesAnOpenPipe(t *testing.T) {
	t.Parallel()
	silent, w := io.Pipe()
	defer func() { _ = w.Close() }()

	r := replayPipe(t, io.MultiReader(strings.NewReader(strings.Repeat(dumpWithBody("one", 3), 20)), silent), "-")
	awaitStored(t, r.site, 20)
	if code, log := r.end(t); code != exitOK {
		t.Errorf("got exit code %d, want 0: %s", code, log)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if code := run(ctx, []string{"replay", "-"}, stdio{silent, io.Discard, io.Discard, testEnv()}); code != exitOK {
		t.Errorf("before the first byte: got exit code %d, want 0", code)
	}
}

func TestInputs_AnEmptyExportAmongSeveralIsAWarning(t *testing.T) {
	t.Parallel()
	var empty []string
	for format, content := range inEveryFormat(t, "[]") {
		path := filepath.Join(t.TempDir(), "empty."+format)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		empty = append(empty, path)
	}
	expectWarnings := func(command string, code int, errs string) {
		if code != exitOK || strings.Count(errs, " contains no messages") != len(empty) {
			t.Errorf("%s: got %d, %s, want 0 and %d warnings", command, code, errs, len(empty))
		}
	}

	for command, want := range map[string]string{
		"query --count -":                  "1\n",
		"export -o=- -":                    `"body_base64":"b25l"`,
		"publish --exchange e --dry-run -": "1 message of 1 file",
		"publish --exchange e":             "Nothing was published",
	} {
		code, out, errs := runCLI(t, dumpWithBody("one", 3), append(strings.Fields(command), empty...)...)
		expectWarnings(command, code, errs)
		if !strings.Contains(out, want) {
			t.Errorf("%s: got %s, want %s", command, out, want)
		}
	}

	for _, flag := range []string{"--single=false", "--single"} {
		r := replayPipe(t, strings.NewReader(dumpWithBody("one", 3)), append([]string{flag, "-"}, empty...)...)
		r.awaitReplayed(t)
		code, log := r.end(t)
		expectWarnings("replay "+flag, code, log)
	}
}
