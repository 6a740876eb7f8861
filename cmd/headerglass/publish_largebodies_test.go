package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// stampedBody compresses quickly, and still shows a piece that is out of place.
func stampedBody(size int) []byte {
	const stampEvery = 4093
	body := make([]byte, size)
	for at := 0; at+8 <= size; at += stampEvery {
		binary.BigEndian.PutUint64(body[at:], uint64(at)) // #nosec G115 -- not negative
	}
	return body
}

// The same three messages pass through every kind of file in turn, so one comparison at the end covers all.
func TestNodeTheLargestBodyComesBackFromEveryFile(t *testing.T) {
	testtier.Exhaustive(t)
	const largest = 128 << 20 // the default max_message_size of RabbitMQ 3
	node := rabbittest.NewLazy(rabbittest.Options{Config: fmt.Sprintf("max_message_size = %d\n", largest)})
	t.Cleanup(node.Stop)
	a := startActing(t, node.Node(t))

	bodies := [][]byte{[]byte("first"), stampedBody(largest), []byte("last")}
	for i, body := range bodies {
		a.put("", "q", i, i+1, func(m *amqp.Publishing) { m.Body = body })
	}
	full := map[string]int{"q": len(bodies)}
	a.expectOnly(full)

	publish := func(path string) {
		a.expectOnly(nil)
		wantSaid(t, asked(t, "", "publish", "--amqp", a.url, "--exchange", "", "--yes", path), "3 messages confirmed")
		a.expectOnly(full)
	}

	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := filepath.Join(a.dir, "backup."+format)
		if _, errs := a.ask(exitOK, "export", "--queue", "q", "--out", file); strings.Contains(errs, "warning") {
			t.Errorf("%s: got %s, want no warning", format, errs)
		}

		a.expectOnly(full)
		_, err := a.ch.QueuePurge("q", false)
		noError(t, err)
		publish(file)
		noError(t, os.Remove(file))
	}

	a.act(exitOK, "delete", "--queue|q|--all")
	a.expectOnly(nil)
	a.act(exitOK, "restore", "last")
	a.expectOnly(full)

	_, err := a.ch.QueuePurge("q", false)
	noError(t, err)
	publish(a.journal)

	for i, d := range a.take("q", len(bodies), false) {
		if !bytes.Equal(d.Body, bodies[i]) || d.MessageId != strconv.Itoa(i) {
			t.Errorf("message %d: got the id %q and another body of %d bytes, want %d", i, d.MessageId, len(d.Body), len(bodies[i]))
		}
	}
	a.expectOnly(nil)
}

func TestPublishPlan_NamesTheMemoryLimitThatCutsABody(t *testing.T) {
	t.Parallel()
	const size = 2 << 20

	_, out, _ := runCLI(t, dumpWithBody(string(stampedBody(size)), size), "publish", "--dry-run", "--exchange=e", "--memory=1MiB", "-")
	wantSaid(t, out, "1 message with a truncated body", "does not fit into --memory 1MiB")
}

// Releases differ in the members that describe a body. A body of 1 MiB is read in the same way as the largest.
func TestRelease_ALongBodyInItsExportIsReadWhole(t *testing.T) {
	body := stampedBody(1 << 20)

	forReleasesSince(t, "e44430a", func(t *testing.T, release string) {
		file, err := fs.ReadFile(os.DirFS(storedBy(t, release)), "export.jsonl")
		noError(t, err)
		first, _, _ := bytes.Cut(file, []byte("\n"))

		_, out, errs := runCLI(t, string(withLongBody(t, first, body)), "export", "-", "--out", "-")
		var got struct {
			Body []byte `json:"body_base64"`
		}
		if err := json.Unmarshal([]byte(out), &got); err != nil || !bytes.Equal(got.Body, body) || errs != "1 message\n" {
			t.Errorf("got %d bytes, %v and %q, want %d bytes and no warning", len(got.Body), err, errs, len(body))
		}
	})
}

// withLongBody returns the line that the same release would have written for another body.
func withLongBody(t *testing.T, line, body []byte) []byte {
	t.Helper()
	const sizeAt = 4 // after the class and the weight

	var members map[string]json.RawMessage
	var header []byte
	noError(t, json.Unmarshal(line, &members))
	noError(t, json.Unmarshal(members["content_header_base64"], &header))
	binary.BigEndian.PutUint64(header[sizeAt:], uint64(len(body)))

	for name, value := range map[string]any{
		"content_header_base64": header,
		"body_base64":           body,
		"body_bytes":            len(body),
		"body_kept":             len(body),
		"body_checksum":         fmt.Sprintf("crc32:%08x", crc32.ChecksumIEEE(body)),
	} {
		if members[name] != nil {
			text, err := json.Marshal(value)
			noError(t, err)
			members[name] = text
		}
	}

	line, err := json.Marshal(members)
	noError(t, err)
	return line
}
