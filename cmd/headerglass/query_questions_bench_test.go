//go:build linux && peers

package main

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/history"
)

// question is asked of headerglass by a path, and of the peers in LogsQL and SQL. A peer may have no way to ask.
type question struct{ name, path, logsQL, sql string }

// rareHeader is on one message in a thousand, so that no segment file has a column of it.
const rareHeader = "x-case"

func questionsAbout(id, rare string) []question {
	list := func(q string) string { return "/api/messages?limit=50&q=" + url.QueryEscape(q) }
	count := func(q string) string { return "/api/count?q=" + url.QueryEscape(q) }
	const rows = "SELECT * FROM m WHERE "
	return []question{
		{"id", list("$message_id = '" + id + "'"), `message_id:="` + id + `" | limit 50`, rows + "message_id = '" + id + "' LIMIT 50"},
		{"anywhere", list("anywhere('" + id + "')"), `"` + id + `" | limit 50`, rows + "text ILIKE '%" + id + "%' LIMIT 50"},
		{"rare", list(rareHeader + " = '" + rare + "'"), `"x-case":="` + rare + `" | limit 50`, rows + "`x-case` = '" + rare + "' LIMIT 50"},
		{"like", count("x-exception-message LIKE '%timeout%'"), `"x-exception-message":~"timeout" | count()`,
			"SELECT count() FROM m WHERE `x-exception-message` LIKE '%timeout%'"},
		{"count", count("tenant = acme"), `tenant:=acme | count()`, "SELECT count() FROM m WHERE tenant = 'acme'"},
		{"largest", "/api/messages?limit=50&sort=%24size:desc", `* | sort by (size desc) limit 50`, "SELECT * FROM m ORDER BY size DESC LIMIT 50"},
		{"short", count("anywhere('d9-28')"), `~"(?i)d9-28" | count()`, "SELECT count() FROM m WHERE text ILIKE '%d9-28%'"},
		{"pattern", count("traceparent MATCHES '^00-[0-9]{6}a'"), `traceparent:~"^00-[0-9]{6}a" | count()`,
			"SELECT count() FROM m WHERE match(traceparent, '^00-[0-9]{6}a')"},
		{"two", count("tenant = acme AND retries > 2"), `tenant:=acme retries:>2 | count()`,
			"SELECT count() FROM m WHERE tenant = 'acme' AND toInt64OrZero(retries) > 2"},
		{name: "kinds", path: "/kinds"},
		{name: "failures", path: "/api/failures?explanations=0"},
	}
}

// BenchmarkQuestions asks everyday questions of a history through the HTTP API, and of VictoriaLogs and
// ClickHouse. Every program is started anew for each question, with its files in the operating system's cache.
func BenchmarkQuestions(b *testing.B) {
	program := builtProgram(b)
	for b.Loop() {
		dir := b.TempDir()
		stored, lines := filepath.Join(dir, "history"), filepath.Join(dir, "rows.jsonl")
		questions := fillDemoHistory(b, stored, lines, 3_000_000)
		logs, house := loadVictoriaLogs(b, dir, lines), loadClickHouse(b, dir, lines)
		var idFirst float64
		limit := decompressAll(b, stored)
		b.ReportMetric(limit, "limit-ms")
		for _, q := range questions {
			first, later := medians(func() (float64, float64) { return askHeaderglass(b, program, stored, q.path) })
			b.ReportMetric(first, q.name+"-first-ms")
			if q.name == "id" {
				idFirst = first
			}
			b.ReportMetric(later, q.name+"-later-ms")
			if q.sql == "" {
				b.ReportMetric(first/idFirst, q.name+"/id")
				continue
			}
			b.ReportMetric(first/limit, q.name+"-first/limit")
			b.ReportMetric(later/first, q.name+"-later/first")
			logsFirst, logsLater := medians(func() (float64, float64) { return logs(q.logsQL) })
			houseFirst, houseLater := medians(func() (float64, float64) { return house(q.sql) })
			b.ReportMetric(min(logsFirst, houseFirst), q.name+"-peer-first-ms")
			b.ReportMetric(min(logsLater, houseLater), q.name+"-peer-later-ms")
			b.ReportMetric(first/min(logsFirst, houseFirst), q.name+"-first/peer")
			b.ReportMetric(later/min(logsLater, houseLater), q.name+"-later/peer")
		}
		exportBesideDuckDB(b, program, dir, stored, 3_000_000)
	}
}

// BenchmarkQuestionsGrow compares the first answers over one and over ten million messages.
func BenchmarkQuestionsGrow(b *testing.B) {
	program, took := builtProgram(b), map[string]float64{}
	for b.Loop() {
		for _, n := range []int{1_000_000, 10_000_000} {
			stored := filepath.Join(b.TempDir(), "history")
			for _, q := range fillDemoHistory(b, stored, "", n) {
				first, _ := medians(func() (float64, float64) { return askHeaderglass(b, program, stored, q.path) })
				if took[q.name] > 0 {
					b.ReportMetric(first/took[q.name], q.name+"-growth")
				}
				took[q.name] = first
			}
		}
	}
}

// decompressAll returns the milliseconds that all cores need to read and decompress every block of a history's records.
// No scan can be faster.
func decompressAll(tb testing.TB, stored string) float64 {
	h, err := history.View(stored, nil)
	noError(tb, err)
	defer func() { _ = h.Close() }()
	a := archive.New(archive.Config{MaxBytes: 256 << 20, Shelf: h})
	_, err = h.Load(a, 0)
	noError(tb, err)
	snap, all := a.Snapshot(), func(int, int) bool { return true }
	took, _ := medians(func() (float64, float64) {
		var next atomic.Int64
		var workers sync.WaitGroup
		start := time.Now()
		for range runtime.GOMAXPROCS(0) {
			workers.Go(func() {
				var buffers archive.BlockBuffers
				for i := int(next.Add(1)) - 1; i < snap.Segments(); i = int(next.Add(1)) - 1 {
					if g := snap.Segment(i); g.Away() && !h.EachBlock(g.First(), &buffers, all, all) {
						tb.Error("a block cannot be read")
					}
				}
			})
		}
		workers.Wait()
		return time.Since(start).Seconds() * 1000, 0
	})
	return took
}

// medians are those of three starts.
func medians(ask func() (first, later float64)) (first, later float64) {
	firsts, laters := make([]float64, 3), make([]float64, 3)
	for i := range firsts {
		firsts[i], laters[i] = ask()
	}
	return slices.Sorted(slices.Values(firsts))[1], slices.Sorted(slices.Values(laters))[1]
}

// timeAnswers returns the milliseconds of the first answer, and the median of five more.
func timeAnswers(tb testing.TB, address string) (first, later float64) {
	took := make([]float64, 6)
	for i := range took {
		start := time.Now()
		answer, err := getWhole(address)
		took[i] = time.Since(start).Seconds() * 1000
		if err != nil || answer == "" ||
			strings.Contains(answer, `"complete":false`) || strings.HasPrefix(answer, `{"messages":[]`) {
			tb.Fatalf("%s: %.300s, %v", address, answer, err)
		}
	}
	return took[0], slices.Sorted(slices.Values(took[1:]))[2]
}

// serving starts a program, and waits until a path of it answers.
func serving(tb testing.TB, ready string, command func(address string) []string) (site string, stop func()) {
	address := unusedAddress(tb)
	args := command(address)
	cmd := exec.CommandContext(tb.Context(), args[0], args[1:]...) // #nosec G204 -- named by the benchmark
	noError(tb, cmd.Start())
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if _, err := getWhole("http://" + address + ready); err == nil {
			break
		} else if time.Now().After(end) {
			tb.Fatal(args, err)
		}
	}
	time.Sleep(300 * time.Millisecond) // what a start leaves to do is not part of the question
	return "http://" + address, func() { noError(tb, errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait())) }
}

func askHeaderglass(tb testing.TB, program, stored, path string) (first, later float64) {
	site, stop := serving(tb, "/healthz", func(address string) []string {
		return []string{program, "replay", stored, "--memory", "256MiB", "--listen", address}
	})
	defer stop()
	return timeAnswers(tb, site+path)
}

// fillDemoHistory writes n messages of the demo, a millisecond apart, and waits for their index. Unless lines is
// empty, their headers go to that file as text.
func fillDemoHistory(b *testing.B, dir, lines string, n int) []question {
	file, err := os.Create(filepath.Clean(cmp.Or(lines, os.DevNull)))
	noError(b, err)
	text := bufio.NewWriter(file)
	demo := traffic.New(1)
	var id, rare string
	fillIndexedHistory(b, dir, n, func(i int, received time.Time) demoserver.Message {
		m := demo.Next()
		if own, _ := wire.ViewContentHeader(m.Header).Property("message_id"); len(own.Raw) == 36 && i <= n/3 {
			id = string(own.Raw)
		}
		if i%1000 == 0 {
			value := fmt.Sprintf("CASE-%07d", i)
			if m.Header = withHeader(m.Header, rareHeader, value); i <= n/3 && strings.Contains(string(m.Header), value) {
				rare = value
			}
		}
		if lines != "" {
			noError(b, json.NewEncoder(text).Encode(asText(m, received)))
		}
		return m
	})
	noError(b, errors.Join(text.Flush(), file.Close()))
	return questionsAbout(id, rare)
}

// fillIndexedHistory writes n messages, a millisecond apart, and waits for their index.
func fillIndexedHistory(b *testing.B, dir string, n int, next func(i int, received time.Time) demoserver.Message) {
	h, err := history.Open(dir, history.Config{Index: true})
	noError(b, err)
	a := archive.New(archive.Config{MaxBytes: 256 << 20, Shelf: h})
	_, err = h.Load(a, 0)
	noError(b, err)
	begin := time.Now().Add(-time.Duration(n) * time.Millisecond)
	seed := maphash.MakeSeed()
	var batch []*history.Record
	for i := range n {
		received := begin.Add(time.Duration(i) * time.Millisecond)
		m := next(i, received)
		r := h.NewRecord(&wire.Delivery{
			ConsumerTag: []byte("headerglass-benchmark"), DeliveryTag: uint64(i + 1), // #nosec G115 -- not negative
			Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Header: m.Header, BodySize: uint64(len(m.Body)),
		}, received)
		r.Write(m.Body)
		r.Seal(a.Redactor(), maphash.Comparable(seed, i)) // as incompressible as a fingerprint
		if batch = append(batch, r); len(batch) == 1000 {
			_, err := h.Append(batch)
			for _, r := range batch {
				noError(b, errors.Join(err, r.Store(a.Writer()), h.Pace()))
			}
			batch = batch[:0]
		}
	}
	start := time.Now()
	for a.Unshelved() > 0 || h.Stats().Unindexed > 0 {
		time.Sleep(100 * time.Millisecond)
	}
	b.ReportMetric(time.Since(start).Seconds(), "indexing-s")
	b.ReportMetric(float64(h.Stats().Bytes)/float64(n), "history-B/msg")
	noError(b, h.Close())
}

// withHeader appends a header, unless the message has no sound table.
func withHeader(payload []byte, name, value string) []byte {
	h := wire.ViewContentHeader(payload)
	var properties []wire.Property
	for p, err := range h.All() {
		if err != nil || (p.Name == "headers" && fieldtable.View(p.Raw, fieldtable.Lenient()).Valid() != nil) {
			return payload
		} else if p.Name == "headers" {
			fields := slices.Concat(p.Raw[4:], encode.Table(func(e *encode.Encoder) { e.Str(name, value) })[4:])
			p.Raw = append(binary.BigEndian.AppendUint32(nil, uint32(len(fields))), fields...) // #nosec G115 -- small
		}
		properties = append(properties, wire.Property{Name: p.Name, Raw: p.Raw})
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...)
}

// asText is a message for the peers: a field for each header and text property, and all values together.
func asText(m demoserver.Message, received time.Time) map[string]any {
	row := map[string]any{"_time": received.UTC().Format(time.RFC3339Nano), "size": len(m.Body)}
	all := []string{m.Exchange, m.RoutingKey}
	h := wire.ViewContentHeader(m.Header)
	for p, err := range h.All() {
		if text, ok := p.Text(); ok && err == nil {
			row[p.Name], all = string(text), append(all, string(text))
		}
	}
	table, _ := h.HeaderTable()
	for f, err := range fieldtable.View(table, fieldtable.Lenient()).All() {
		text := string(f.Value.AppendText(nil))
		if err == nil {
			row[string(f.Name)], all = text, append(all, text)
		}
	}
	row["_msg"] = strings.Join(all, " ")
	return row
}
