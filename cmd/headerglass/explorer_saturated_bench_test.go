package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// BenchmarkSaturated drains at full rate beside eight searches, three downloads and an export, in turns with release 2abac08.
func BenchmarkSaturated(b *testing.B) {
	const turns, turn = 4, 5 * time.Second

	dir := buildNowAndThen(b, "2abac08")

	messages, answers := map[string]float64{}, map[string]float64{}
	for b.Loop() {
		for range turns {
			for _, name := range []string{"then", "now"} {
				stored, answered := saturate(b, filepath.Join(dir, name), turn)
				messages[name] += float64(stored)
				answers[name] += float64(answered)
			}
		}
	}

	b.ReportMetric(messages["now"]/messages["then"], "ingest-x")
	b.ReportMetric(answers["now"]/answers["then"], "answers-x")
	b.ReportMetric(messages["now"]/(turns*turn).Seconds()/float64(b.N), "msgs/s")
}

// buildNowAndThen returns a directory with the programs "now", which is this version, and "then", which is a release.
func buildNowAndThen(b *testing.B, release string) string {
	dir := b.TempDir()
	build := exec.CommandContext(b.Context(), "sh", "-ec", `go build -o "$0/now" ./cmd/headerglass
		git archive "$1" | tar -xC "$0"; cd "$0"; go build -o then ./cmd/headerglass`, dir, release) // #nosec G204 -- a temporary directory
	build.Dir = repository
	if out, err := build.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	return dir
}

// startBinary runs a server until stop is called. Its URL ends with a slash.
func startBinary(b *testing.B, binary string, args ...string) (site string, stop func()) {
	cmd := exec.CommandContext(b.Context(), binary, append(args, "--listen", "127.0.0.1:0")...) // #nosec G204 -- it was just built
	out, err := cmd.StdoutPipe()
	noError(b, err)
	noError(b, cmd.Start())

	line, err := bufio.NewReader(out).ReadString('\n')
	noError(b, err)
	return strings.TrimSpace(strings.TrimPrefix(line, "headerglass:")), func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
}

func saturate(b *testing.B, binary string, duration time.Duration) (stored, answered uint64) {
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(b, err)
	defer func() { _ = endpoint.Close() }()
	endpoint.Declare("q")

	site, end := startBinary(b, binary, "serve", "--amqp", endpoint.URL(), "--queue", "q", "--mode", "drain", "--accept-loss", "--max-queries", "8")
	defer end()

	var answers atomic.Uint64
	get := func(path string, read func(io.Reader)) {
		if resp, err := http.Get(site + path); err == nil {
			read(resp.Body)
			_ = resp.Body.Close()
		}
	}
	newest := func() uint64 {
		var status struct{ Stored, Evicted uint64 }
		get("api/status", func(body io.Reader) { _ = json.NewDecoder(body).Decode(&status) })
		return status.Stored + status.Evicted
	}

	ctx, stop := context.WithTimeout(b.Context(), duration)
	defer stop()
	var load sync.WaitGroup
	repeat := func(clients int, path func() string) {
		for range clients {
			load.Go(func() {
				for ctx.Err() == nil {
					get(path(), func(body io.Reader) {
						_, _ = io.Copy(io.Discard, body)
						answers.Add(1)
					})
				}
			})
		}
	}

	repeat(8, func() string { return fmt.Sprint("api/messages?limit=200&q=nothing-has-this%3D", answers.Load()%8) })
	repeat(3, func() string { return fmt.Sprintf("m/%d/body.bin", newest()) })
	repeat(1, func() string { return "export.jsonl?limit=2000" })
	publishMixUntil(ctx, endpoint)
	load.Wait()
	return newest(), answers.Load()
}

func publishMixUntil(ctx context.Context, endpoint *demoserver.Server) {
	r := rand.New(rand.NewSource(1)) // #nosec G404 -- a seeded test
	messages := make([]demoserver.Message, 5000)
	for i := range messages {
		body := make([]byte, r.Intn(2048))
		header := wire.AppendContentHeaderPayload(nil, uint64(len(body)), wire.Property{Name: "headers", Raw: specimens.Mix(r)})
		messages[i] = demoserver.Message{Exchange: "events", RoutingKey: "order.placed", Header: header, Body: body}
	}

	for i := 0; ctx.Err() == nil; i++ {
		_ = endpoint.Publish(ctx, "q", messages[i%len(messages)]) // it fails only at the end
	}
}
