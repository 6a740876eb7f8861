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
	"github.com/headerglass/headerglass/web/demoserver"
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

func TestOfferedCommandsSelectWhatThePageShows(t *testing.T) {
	t.Parallel()
	const none = "No command"
	const body = `{"first":1,"price":2}`

	for flag, wants := range map[string]map[string]string{
		"--redact=tenant": {
			"tenant = acme OR $size >= 0": none,
			"anywhere('acme')":            none,
			"tenant":                      "headerglass move --queue orders --to QUEUE -q tenant<",
			"$failure.reason = rejected":  "headerglass delete --queue orders -q '$failure.reason = rejected'<",
			"note = 'a; b'":               "headerglass delete --queue orders -q 'base64(bm90ZSA9ICdhOyBiJw)'<",
			"note = 'ä b'":                "<bdi>note = 'ä b'</bdi>",
		},
		"--redact=x-first-*": {"$failure.reason = rejected": none, "tenant = acme": "-q 'tenant = acme'"},
		"--redact=$body":     {"$body.price = 2": none, "tenant = acme": "-q 'tenant = acme'"},
		"--body-limit=12":    {"$body.price = 2": none, "tenant = acme": "-q 'tenant = acme'"},
	} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			broker := ordersBroker(t, 0)
			noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{Body: []byte(body), Header: header(body, func(e *encode.Encoder) {
				e.Str("tenant", "acme")
				e.Str("x-first-death-reason", "rejected")
			})}))

			site, end := startPicking(t, "--amqp", broker.URL(), "--queue", "orders", flag)
			defer end()
			awaitRead(t, site, 1)

			for filter, want := range wants {
				page := html.UnescapeString(string(get(t, site+"/actions?q="+url.QueryEscape(filter), http.StatusOK)))
				if !strings.Contains(page, want) || (want == none && strings.Contains(page, "headerglass delete")) {
					t.Errorf("%s: want %q in %s", filter, want, page[strings.Index(page, "<main"):])
				}
			}
		})
	}
}

func TestAnActionTakesAnotherVirtualHost(t *testing.T) {
	t.Parallel()
	_, stdout, stderr := runCLI(t, "", "delete", "--amqp", ordersBroker(t, 1).URL(), "--vhost", "billing", "--queue", "missing",
		"--all", "--dry-run", "--management", "off", "--journal", t.TempDir())
	wantSaid(t, stdout+stderr, `"billing"`)
}
