package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/demoserver"
)

// benchQueues is a virtual host on a node of its own, of the version that HEADERGLASS_BROKER names.
type benchQueues struct {
	node       *rabbittest.Node
	vhost, url string
	conn       *amqp.Connection
	ch         *amqp.Channel
}

func startBenchQueues(tb testing.TB, o rabbittest.Options) *benchQueues {
	lazy := rabbittest.NewLazy(o)
	tb.Cleanup(lazy.Stop)
	q := &benchQueues{node: lazy.Node(tb)}
	q.vhost = q.node.VHost(tb)
	q.url = q.node.URL(q.vhost)
	var err error
	q.conn, err = amqp.Dial(q.url)
	noError(tb, err)
	tb.Cleanup(func() { _ = q.conn.Close() })
	q.ch, err = q.conn.Channel()
	noError(tb, err)
	return q
}

// fill declares a queue and adds n persistent messages with a JSON body of size bytes.
func (q *benchQueues) fill(tb testing.TB, queue string, n, size int) {
	_, err := q.ch.QueueDeclare(queue, true, false, false, false, nil)
	noError(tb, err)
	body := fmt.Appendf(nil, `{"text":%q}`, bytes.Repeat([]byte("x"), size-len(`{"text":""}`)))
	for i := range n {
		noError(tb, q.ch.Publish("", queue, false, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint("id-", i), Body: body,
			Headers: amqp.Table{"tenant": fmt.Sprint("t", i%4)},
		}))
	}
	q.awaitReady(tb, queue, n)
}

func (q *benchQueues) awaitReady(tb testing.TB, queue string, n int) {
	for {
		declared, err := q.ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		noError(tb, err)
		if declared.Messages == n {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// discard receives n messages without acknowledging them, as a scan must, and requeues them.
func (q *benchQueues) discard(tb testing.TB, queue string, n int) time.Duration {
	start := time.Now()
	ch, err := q.conn.Channel()
	noError(tb, err)
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	noError(tb, err)
	for range n {
		<-deliveries
	}
	took := time.Since(start)
	noError(tb, ch.Close())
	q.awaitReady(tb, queue, n)
	return took
}

// explore starts an explorer of the benchmark's broker. end returns when it has requeued everything.
func (q *benchQueues) explore(tb testing.TB, flags ...string) (site string, end func()) {
	ctx, stop := context.WithCancel(tb.Context())
	out, done := &lineWriter{lines: make(chan string, 4)}, make(chan int)
	args := append([]string{"--amqp", q.url, "--listen", "127.0.0.1:0"}, flags...)
	go func() { done <- run(ctx, args, stdio{strings.NewReader(""), out, io.Discard, nil}) }()
	return strings.TrimSpace(strings.TrimPrefix(<-out.lines, "headerglass:")), func() {
		stop()
		<-done
	}
}

// answerHas reports whether the answer to a request contains a text.
func answerHas(tb testing.TB, address, text string) bool {
	resp, err := http.Get(address) // #nosec G107 -- the benchmark's own servers
	noError(tb, err)
	defer func() { _ = resp.Body.Close() }()
	body, _ := io.ReadAll(resp.Body)
	return strings.Contains(string(body), text)
}

// buildNowAndThen returns a directory with the programs "now", which is this version, and "then", which is a release.
func buildNowAndThen(b *testing.B, release string) string {
	dir := b.TempDir()
	build := exec.CommandContext(b.Context(), "sh", "-ec", `go build -o "$0/now" ./cmd/headerglass
		git archive "$1" | tar -xC "$0"; cd "$0"; go build -o then ./cmd/headerglass`, dir, release) // #nosec G204 G702 -- a temporary directory, and the developer's commit
	build.Dir = repository
	if out, err := build.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	return dir
}

// startBinary runs a server until stop is called. Its URL ends with a slash.
func startBinary(b *testing.B, binary string, args ...string) (site string, stop func()) {
	site, _, stop = startProcess(b, binary, args...)
	return site, stop
}

// startProcess is startBinary with the process id.
func startProcess(b *testing.B, binary string, args ...string) (site string, pid int, stop func()) {
	cmd := exec.CommandContext(b.Context(), binary, append(args, "--listen", "127.0.0.1:0")...) // #nosec G204 -- it was just built
	out, err := cmd.StdoutPipe()
	noError(b, err)
	noError(b, cmd.Start())

	line, err := bufio.NewReader(out).ReadString('\n')
	noError(b, err)
	return strings.TrimSpace(strings.TrimPrefix(line, "headerglass:")), cmd.Process.Pid, func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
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

func builtProgram(tb testing.TB) string {
	program := filepath.Join(tb.TempDir(), "headerglass")
	if out, err := exec.CommandContext(tb.Context(), "go", "build", "-o", program, ".").CombinedOutput(); err != nil { // #nosec G204 -- our own
		tb.Fatalf("%v: %s", err, out)
	}
	return program
}

func getWhole(address string) (string, error) {
	resp, err := http.Get(address) // #nosec G107 -- a server of the benchmark's own
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(body), errors.Join(err, resp.Body.Close())
}
