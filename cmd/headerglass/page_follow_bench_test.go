//go:build linux && peers

package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// nestedCall returns the i-th of messages that come in fours: a request, a nested request, and their replies. Only the
// requests have the trace's header. With counts set, every client's correlation id is 1 or 2.
func nestedCall(i int, counts bool) demoserver.Message {
	order := i / 4
	isNested := i%4 == 1 || i%4 == 2
	sum := sha256.Sum256(fmt.Append(nil, order))
	digits := hex.EncodeToString(sum[:])

	service := "pricing"
	id := digits[32:40] + "-" + digits[40:48]
	if isNested {
		service = "tax"
		id = digits[48:56] + "-" + digits[56:]
	}
	replyTo := "amq.gen-" + service + strconv.Itoa(order%50)
	if counts {
		replyTo = "amq.gen-" + id
		id = map[bool]string{false: "1", true: "2"}[isNested]
	}

	m := demoserver.Message{RoutingKey: replyTo, Body: fmt.Appendf(nil, `{"cart":"C-%d"}`, order)}
	properties := []wire.Property{{Name: "correlation_id", Raw: []byte(id)}, {Name: "message_id", Raw: fmt.Append(nil, digits[8:24], "-", i%4)}}
	if i%4 < 2 {
		m.RoutingKey = service + ".rpc"
		headers := encode.Table(func(e *encode.Encoder) { e.Str("traceparent", "00-"+digits[:32]+"-"+digits[16:32]+"-01") })
		properties = append(properties, wire.Property{Name: "reply_to", Raw: []byte(replyTo)}, wire.Property{Name: "headers", Raw: headers})
	}

	m.Header = wire.AppendContentHeaderPayload(nil, uint64(len(m.Body)), properties...)
	return m
}

// BenchmarkFollow measures the time from the click on Follow to its page, in a history of a million messages. The first
// click is the first question after a start.
func BenchmarkFollow(b *testing.B) {
	const messages = 1_000_000
	program := builtProgram(b)

	for _, ids := range []string{"unique", "counted"} {
		stored := filepath.Join(b.TempDir(), "history")
		fillIndexedHistory(b, stored, messages, func(i int, _ time.Time) demoserver.Message { return nestedCall(i, ids == "counted") })

		b.Run(ids, func(b *testing.B) {
			site, stop := serving(b, "/readyz", func(address string) []string {
				return []string{program, "replay", stored, "--memory", "256MiB", "--listen", address}
			})
			defer stop()

			first := timeFollow(b, site, 333_333)
			for seq := 1; b.Loop(); seq = (seq + 123_456) % messages {
				timeFollow(b, site, seq)
			}
			b.ReportMetric(float64(first.Milliseconds()), "first-ms")
		})
	}
}

func timeFollow(b *testing.B, site string, seq int) time.Duration {
	start := time.Now()
	resp, err := http.Get(site + "/follow?m=" + strconv.Itoa(seq))
	noError(b, err)
	defer func() { _ = resp.Body.Close() }()

	page, err := io.ReadAll(resp.Body)
	if err != nil || !strings.Contains(string(page), "<h1>4 messages") || strings.Contains(string(page), "The search timed out, so") {
		b.Fatalf("message %d: %s, %v: the page of %s has not its four messages: %q", seq, resp.Status, err, resp.Request.URL,
			regexp.MustCompile(`(?s)<h1.*?</header>`).Find(page))
	}
	return time.Since(start)
}
