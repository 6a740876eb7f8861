package main

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/capture"
)

// lineWith is a message for queue q in an export.jsonl. members are more JSON members, each with a
// comma before it.
func lineWith(body, members string, properties ...wire.Property) string {
	header := wire.AppendContentHeaderPayload(nil, uint64(len(body)), properties...)
	return fmt.Sprintf(
		`{"received":"2026-03-01T12:00:00Z","routing_key":"q","content_header_base64":%q,"body_base64":%q%s}`+"\n",
		base64.StdEncoding.EncodeToString(header), base64.StdEncoding.EncodeToString([]byte(body)), members)
}

func textProperty(name, value string) wire.Property {
	return wire.Property{Name: name, Raw: []byte(value)}
}

func oneHeader(name string, tag byte, payload string) wire.Property {
	return wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
		e.Value(name, tag, []byte(payload))
	})}
}

const emptyArray = "\x00\x00\x00\x00"

func relayedOrder() string {
	return lineWith("order", `,"method":"publish"`) + lineWith("order", `,"method":"get-ok"`) +
		lineWith("order", `,"method":"deliver"`) + lineWith("order", `,"method":"return"`)
}

func dryRunWith(t *testing.T, env environment, args ...string) (code int, said string) {
	t.Helper()
	code, out, errs := runCLIWith(t, env, "", append([]string{"publish", "--dry-run", "--exchange", ""}, args...)...)
	return code, out + errs
}

func TestPublishPlan_NamesWhatIsKnown(t *testing.T) {
	t.Parallel()
	plain := lineWith("body", "")
	for _, tt := range []struct{ name, file, flags, want string }{
		{"a truncated body", plain + strings.Replace(plain, "Ym9keQ==", "Ym8=", 1), "",
			"1 message with a truncated body, which cannot be published.\n  message 2 of "},
		{"a cut-off export", plain + `{"missing":5,"reason":"evicted"}`, "",
			"5 messages are missing, because the export was cut off"},
		{"CC", lineWith("", "", oneHeader("CC", 'A', emptyArray)), "", "1 message with a CC header"},
		{"BCC", lineWith("", "", oneHeader("BCC", 'A', emptyArray)), "", "1 message with a BCC header"},
		{"another user", lineWith("", "", textProperty("user_id", "guest")) +
			lineWith("", "", textProperty("user_id", "shop")), "", "1 message with the user_id of another user"},
		{"direct reply-to", lineWith("", "", textProperty("reply_to", "amq.rabbitmq.reply-to")), "",
			"(direct reply-to)"},
		{"a bad expiration", strings.Repeat(lineWith("", "", textProperty("expiration", "soon")), 5), "",
			"5 messages with an expiration that is not"},
		{"a relay's export", relayedOrder(), "", "1 message of 1 file"},
		{"what is left out", relayedOrder(), "", "2 delivered messages skipped"},
		{"its deliveries", relayedOrder(), "--direction delivered", "2 messages of 1 file"},
		{"only returns", lineWith("", `,"method":"return"`), "", "1 message of 1 file"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := writeFile(t, filepath.Join(t.TempDir(), "export.jsonl"), tt.file)
			code, said := dryRun(t, append(strings.Fields(tt.flags), file)...)
			if code != exitOK {
				t.Errorf("exit code %d", code)
			}
			wantSaid(t, said, tt.want)
		})
	}
}

func TestPublishPlan_DirectionsInEveryFormat(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	from := writeFile(t, filepath.Join(dir, "relay.jsonl"), relayedOrder())
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := filepath.Join(dir, "export."+format)
		if code, said := exporting(t, from, "--out", file); code != exitOK {
			t.Fatal(said)
		}
		_, said := dryRun(t, file)
		wantSaid(t, said, "1 message of 1 file", "2 delivered messages skipped", "1 returned message skipped")
	}
}

// lakeOf replays an export into a lake, and returns its files.
func lakeOf(t *testing.T, export string) []string {
	t.Helper()
	dir := t.TempDir()
	r := replayFiles(t, "--lake", dir, writeFile(t, filepath.Join(t.TempDir(), "relay.jsonl"), export))
	r.awaitReplayed(t)
	r.end(t)
	files, err := filepath.Glob(filepath.Join(dir, "*", "*", "*", "*.parquet"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestPublishPlan_ALakeKeepsDirections(t *testing.T) {
	t.Parallel()
	_, said := dryRun(t, lakeOf(t, relayedOrder())...)
	wantSaid(t, said, "1 message of 1 file", "2 delivered messages skipped", "1 returned message skipped")

	nextHour := strings.Replace(lineWith("order", ""), "T12:", "T13:", 1)
	files := lakeOf(t, lineWith("earlier", "")+relayedOrder()+nextHour)
	if len(files) != 3 {
		t.Fatalf("got %q, want a file of deliveries before and after the publication's", files)
	}
	_, said = dryRun(t, files...)
	wantSaid(t, said, "1 message of 1 file", "4 delivered messages skipped", "1 returned message skipped")
}

func TestPublishPlan_ParquetWithoutDirections(t *testing.T) {
	t.Parallel()
	_, said := dryRun(t, lakeOf(t, strings.Repeat(lineWith("order", ""), 4))...)
	wantSaid(t, said, "4 messages of 1 file", "3 messages with the routing key and body of an earlier one")
}

func TestPublishPlan_CutOffCapture(t *testing.T) {
	t.Parallel()
	a := archive.New(archive.Config{MaxBytes: 1 << 20})
	messages := a.Writer()
	messages.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}, time.Now())
	seq := messages.Commit()
	m, err := a.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	var file strings.Builder
	w, err := capture.NewWriter(&file, "")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.Write(m), w.End(capture.CutOff(5))); err != nil {
		t.Fatal(err)
	}
	_, said := dryRun(t, writeFile(t, filepath.Join(t.TempDir(), "export.pcapng"), file.String()))
	wantSaid(t, said, "1 message of 1 file", "5 messages are missing, because the export was cut off")
}

func TestPublishFlags_UsageErrors(t *testing.T) {
	t.Parallel()
	env := environment{"HEADERGLASS_ACCEPT=loss,auto-delete"}
	file := writeFile(t, filepath.Join(t.TempDir(), "export.jsonl"), lineWith("", ""))
	if code, said := dryRunWith(t, env, file); code != exitOK {
		t.Errorf("with the risks of serve in the environment: %s", said)
	}
	for flags, want := range map[string]string{
		"--accept filter":       `"filter" is not a risk of publish; valid: redacted, duplicates, bcc, loss`,
		"--direction published": "contains no published messages",
	} {
		code, said := dryRunWith(t, env, append(strings.Fields(flags), file)...)
		wantSaid(t, said, want)
		if code != exitUsage {
			t.Errorf("%s: exit code %d", flags, code)
		}
	}
}

// publishFile publishes an export and returns the bodies that q then holds, which it empties.
func (p *publishing) publishFile(t *testing.T, env environment, file string, flags ...string) (code int, said string, bodies []string) {
	t.Helper()
	args := []string{"publish", "--yes", "--amqp", p.url, "--exchange", "", file}
	code, out, errs := runCLIWith(t, env, "", append(args, flags...)...)
	for {
		d, ok, err := p.ch.Get("q", true)
		if err != nil {
			t.Fatal(err)
		}
		if !ok {
			return code, out + errs, bodies
		}
		bodies = append(bodies, string(d.Body))
	}
}

func TestNodeCompatPublishAndLake(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	p := startPublishingWith(t, rabbittest.Options{Config: "max_message_size = 4096\n"})
	for name, rejected := range map[string]string{
		"direct reply-to":        lineWith("x", "", textProperty("reply_to", "amq.rabbitmq.reply-to")),
		"too large":              lineWith(strings.Repeat("x", 4097), ""),
		"invalid expiration":     lineWith("x", "", textProperty("expiration", "soon")),
		"expiration is negative": lineWith("x", "", textProperty("expiration", "-1")),
		"expiration is too far":  lineWith("x", "", textProperty("expiration", "315360000001")),
		"another user":           lineWith("x", "", textProperty("user_id", "shop")),
		"CC is not an array":     lineWith("x", "", oneHeader("CC", 'S', "\x00\x00\x00\x01q")),
		"truncated":              strings.Replace(lineWith("body", ""), "Ym9keQ==", "Ym8=", 1),
	} {
		t.Run("the neighbours go on/"+name, func(t *testing.T) {
			var export string
			var want []string
			for i := range 150 {
				if i == 50 || i == 100 {
					export += rejected
				}
				want = append(want, fmt.Sprintf("%03d", i))
				export += lineWith(want[i], "", textProperty("delivery_mode", "\x02"))
			}
			code, said, bodies := p.publishFile(t, nil, p.file(t, "export.jsonl", []byte(export)))
			wantSaid(t, said, "refused: message 51 of", "refused: message 102 of", "\n150 messages confirmed")
			if code != exitFailed || !slices.Equal(bodies, want) {
				t.Errorf("exit code %d, and the queue has %v", code, bodies)
			}
		})
	}
	t.Run("a relay's export goes out once", func(t *testing.T) {
		code, said, bodies := p.publishFile(t, nil, p.file(t, "relay.jsonl", []byte(relayedOrder())))
		if code != exitOK || len(bodies) != 1 {
			t.Errorf("exit code %d, and the queue has %q: %s", code, bodies, said)
		}
	})
	t.Run("redacted values", func(t *testing.T) { publishRedacted(t, p) })
	t.Run("the lake after kill -9", func(t *testing.T) { lakeAfterKill(t, p) })
	t.Run("the lake after peeks", func(t *testing.T) { lakeAfterPeeks(t, p) })
}

func publishRedacted(t *testing.T, p *publishing) {
	from := p.file(t, "plain.jsonl", []byte(
		lineWith("one", "")+lineWith("two", "", oneHeader("amount", 'I', "\x00\x00\x07\xcf"))))
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		redactedWith := func(pattern string) string {
			r := replayFiles(t, "--redact", pattern, from)
			defer r.end(t)
			r.awaitReplayed(t)
			export := get(t, r.site+"/export."+format, http.StatusOK)
			return writeFile(t, filepath.Join(t.TempDir(), "export."+format), string(export))
		}
		values := redactedWith("amount")
		_, said := dryRun(t, values)
		wantSaid(t, said, "1 message with redacted values", "without --accept redacted.\n  message 2 of")
		for _, tt := range []struct {
			file, env, flags string
			code, published  int
			said             string
		}{
			{values, "", "", exitUsage, 0, "add --accept redacted"},
			{values, "loss", "", exitUsage, 0, "add --accept redacted"},
			{values, "loss", "--accept redacted", exitOK, 2, "asterisks: accepted"},
			{values, "loss,redacted", "", exitOK, 2, "2 messages confirmed"},
			{values, "", "--count 1", exitOK, 1, "1 message confirmed"},
			{redactedWith("$body"), "", "--accept redacted", exitFailed, 0, "2 messages with a redacted body"},
		} {
			env := environment{"HEADERGLASS_ACCEPT=" + tt.env}
			code, said, bodies := p.publishFile(t, env, tt.file, strings.Fields(tt.flags)...)
			wantSaid(t, said, tt.said)
			if code != tt.code || len(bodies) != tt.published {
				t.Errorf("%+v: exit code %d, and the queue has %q", tt, code, bodies)
			}
		}
	}
}
