package main

import (
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/shellword"
)

func TestEncodedArguments(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"--q base64(YQ)":             "--q a",
		"--filter=base64(YQ==)":      "--filter=a",
		"URL base64(YQ)":             "URL a",
		"--queue base64(LS15ZXM)":    "--queue=--yes",
		"-q base64(LS15ZXM)":         "--q=--yes",
		"URL base64(LS15ZXM)":        "URL base64(LS15ZXM)",
		"--q base64(YQ":              "--q base64(YQ",
		"--q base64()":               "--q base64()",
		"--q a=base64(YQ)":           "--q a=base64(YQ)",
		"--amqp-password base64(YQ)": "--amqp-password base64(YQ)",
	} {
		if got := decodeArgs(strings.Fields(given)); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %q, want %s", given, got, want)
		}
	}
}

func TestAnEncodedFilterSelectsItsMessages(t *testing.T) {
	t.Parallel()
	encoded := strings.Trim(shellword.Arg("note = 'can''t; New-Item ran #'"), "'")
	if _, err := query.Compile(encoded); err == nil {
		t.Errorf("%s is itself a filter, whose meaning decoding would change", encoded)
	}

	lines := line("k", "", func(e *encode.Encoder) { e.Str("note", "can't; New-Item ran #") }) +
		line("k", "", func(e *encode.Encoder) { e.Str("note", "other") })
	if got := asked(t, lines, "query", "-", "--count", "--q", encoded); got != "1\n" {
		t.Errorf("got %q, want 1", got)
	}
}

func TestOfferedCommandsOfARedactingPage(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders", "--redact", "tenant,$body")
	defer end()
	awaitStored(t, site, 3)

	for filter, want := range map[string]string{
		"tenant = acme OR $size >= 0": "No command",
		"anywhere('acme')":            "No command",
		"$body LIKE '%a%'":            "No command",
		"tenant":                      "headerglass move --queue orders --to QUEUE --q tenant<",
		"$size >= 0":                  "headerglass delete --queue orders --q '$size >= 0'<",
		"note = 'a; b'":               "headerglass delete --queue orders --q 'base64(bm90ZSA9ICdhOyBiJw)'<",
		"note = 'ä b'":                "<bdi>note = 'ä b'</bdi>",
	} {
		page := html.UnescapeString(string(get(t, site+"/actions?q="+url.QueryEscape(filter), http.StatusOK)))
		if !strings.Contains(page, want) || (want == "No command" && strings.Contains(page, "headerglass delete")) {
			t.Errorf("%s: want %q in %s", filter, want, page[strings.Index(page, "<main"):])
		}
	}
}
