package main

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/capture"
)

func TestCutBodies_AreAnnouncedOnce(t *testing.T) {
	t.Parallel()
	const phrase = " only a part of the body: "
	whole := dumpWithBody("0123456789", 10) + dumpWithBody("", 0) + dumpWithBody(`{"body_truncated":true}`, 0)
	compressed := strings.Replace(dumpWithBody(gzipText(t, strings.Repeat("a", 20<<20)), 0), "{}", `{"content_encoding":"gzip"}`, 1)

	limited := replayPipe(t, strings.NewReader(whole), "-", "--body-limit", "4")
	limited.awaitReplayed(t)
	redacted := replayPipe(t, strings.NewReader(whole), "-", "--redact", "$body")
	redacted.awaitReplayed(t)

	for _, tt := range []struct{ input, args, want string }{
		{whole, "export - -o - --body-limit 4", "2 messages have" + phrase + "add --body-limit 1MiB"},
		{whole, "export - -o - --body-limit 10 --format zip", "1 message has" + phrase},
		{whole, "export - -o - --body-limit 4 --format csv", ""},
		{whole, "query -", ""},
		{whole, "query - --body-limit 4 --limit 1", "1 message has" + phrase},
		{whole, "query - --body-limit 4 --format jsonl --sort a", "2 messages have" + phrase},
		{whole, "query - --body-limit 4 --format csv", ""},
		{whole, "query - --body-limit 4 --format table", ""},
		{whole, "query - --body-limit 4 --count", ""},
		{dumpWithBody("0123", 10), "query -", "1 message has" + phrase + "the source has no more"},
		{compressed, "query -", "use --format jsonl"},
		{compressed, "query - --format jsonl", ""},
		{"", "query --server " + limited.site, "2 messages have" + phrase + explorerBodyHint},
		{"", "query --server " + redacted.site, ""},
	} {
		code, _, errs := runCLI(t, tt.input, strings.Fields(tt.args)...)
		if code != exitOK || !strings.Contains(errs, tt.want) || strings.Count(errs, phrase) != min(len(tt.want), 1) {
			t.Errorf("%s: got %d, %q, want 0, %q", tt.args, code, errs, tt.want)
		}
	}
}

func TestCutBodies_ExportWarnsOfABodyThatCannotBeReadBack(t *testing.T) {
	t.Parallel()
	const warning = "1 message has a body above 512 MiB, which is too large to read back"
	dump := dumpWithBody("0123", capture.MaxBody) + dumpWithBody("0123", capture.MaxBody+1)

	for format, want := range map[string]bool{"jsonl": true, "zip": true, "pcapng": true, "parquet": true, "csv": false} {
		code, _, errs := runCLI(t, dump, "export", "-", "-o", "-", "--format", format)
		if code != exitOK || strings.Contains(errs, warning) != want {
			t.Errorf("%s: got %d, %q, want 0, and the warning: %t", format, code, errs, want)
		}
	}

	_, _, errs := runCLI(t, dump, "export", "-", "-o", "-")
	_, advice, _ := strings.Cut(errs, "-q '")
	filter, _, _ := strings.Cut(advice, "'")
	if _, out, errs := runCLI(t, dump, "export", "-", "-o", "-", "-q", filter); strings.Count(out, "\n") != 1 || strings.Contains(errs, warning) {
		t.Errorf("-q %q: got %s%s, want one message without the warning", filter, out, errs)
	}
}
