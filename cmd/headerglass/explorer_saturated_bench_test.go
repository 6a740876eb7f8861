package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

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
