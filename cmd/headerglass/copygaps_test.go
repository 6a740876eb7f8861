package main

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func coversAll(t *testing.T, site string, parameters url.Values) bool {
	t.Helper()
	return getJSON[struct{ Coverage struct{ Complete bool } }](t, site+"/api/count?"+parameters.Encode()).Coverage.Complete
}

func TestNodeACopyOfAnExchangeThatMissedNothingIsComplete(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "#", amqp.Table{"x-max-length": int32(1)})

	if code, _ := a.interruptCopy("query", "--exchange", "shop"); code != exitOK {
		t.Errorf("query exits with %d", code)
	}
	code, exported := a.interruptCopy("export", "--exchange", "shop", "--out", "-")
	file := writeFile(t, filepath.Join(t.TempDir(), "shop.jsonl"), exported)
	if ofFile, _, _ := runCLI(t, "", "query", file, "--count"); code != exitOK || ofFile != exitOK {
		t.Errorf("export exits with %d, and a query of its file with %d", code, ofFile)
	}
}

func TestNodeAStalledExportOfAnExchangeIsMarked(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	t.Run("interrupted during the stall", func(t *testing.T) { exportWithAStall(t, true) })
	t.Run("interrupted when it has caught up", func(t *testing.T) { exportWithAStall(t, false) })
}

func exportWithAStall(t *testing.T, interruptsAtOnce bool) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "#", amqp.Table{"x-max-length": int32(1)})

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	printed, stdout := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		args := []string{"export", "--exchange", "shop", "--out", "-", "--amqp", a.url, "--management", a.management}
		ended <- run(ctx, args, stdio{strings.NewReader(""), stdout, io.Discard, testEnv()})
		_ = stdout.Close()
	}()

	first := make([]byte, 1)
	began := make(chan error, 1)
	go func() {
		_, err := printed.Read(first)
		began <- err
	}()
	eventual(t, "the export has begun", func() bool {
		a.put("shop", "order.new", 0, 100)
		return len(began) > 0
	})

	const sent = 15_000
	a.put("shop", "order.new", 0, sent, func(m *amqp.Publishing) { m.DeliveryMode = amqp.Transient }) // nobody reads the output

	a.waitingIn(t, "orders") // the channel answers once it has routed them all
	lines := bufio.NewReader(io.MultiReader(bytes.NewReader(first), printed))
	var saved strings.Builder
	for n := 0; !interruptsAtOnce && n < 9500; n++ {
		line, err := lines.ReadString('\n')
		noError(t, err)
		saved.WriteString(line)
	}
	interrupt()
	_, err := io.Copy(&saved, lines)
	noError(t, err)

	file := writeFile(t, filepath.Join(t.TempDir(), "shop.jsonl"), saved.String())
	if saved := strings.Count(saved.String(), "\n"); saved >= sent {
		t.Fatalf("the stall has lost nothing: %d messages", saved)
	}
	ofFile, _, _ := runCLI(t, "", "query", file, "--count")
	if code := <-ended; code != exitIncomplete || ofFile != exitIncomplete {
		t.Errorf("export exits with %d, and a query of its file with %d", code, ofFile)
	}
}

func TestNodeAnExchangeThatIsDeclaredAgainLeavesAGap(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("shop", amqp.ExchangeTopic)
	history := filepath.Join(t.TempDir(), "history")

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--exchange", "shop", "--accept", "mandatory", "--history", history)
	sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" })
	a.put("shop", "order.new", 0, 1)
	sourcesWhen(t, site, "it has the message", func(s checkedSource) bool { return s.Stored == 1 })
	if !coversAll(t, site, nil) {
		t.Error("it is incomplete before the gap")
	}

	noError(t, a.ch.ExchangeDelete("shop", false, false))
	a.exchange("shop", amqp.ExchangeTopic)
	a.put("shop", "order.new", 1, 2)
	eventual(t, "it has noticed the gap", func() bool { return !coversAll(t, site, nil) })
	end()

	if code, _, _ := runCLI(t, "", "query", history, "--count"); code != exitIncomplete {
		t.Errorf("a query of the history exits with %d", code)
	}
}

func TestNodeAHistoryOfAnExchangeKnowsItsLastGap(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "#", nil)
	history := filepath.Join(t.TempDir(), "history")

	for run, want := range []int{exitOK, exitIncomplete} {
		site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--exchange", "shop", "--history", history)
		sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" && s.Copying.Bindings == 1 })
		a.put("shop", "order.new", run, run+1)
		sourcesWhen(t, site, "it has the message", func(s checkedSource) bool { return s.Stored == run+1 })
		since := time.Now().UTC().Format(time.RFC3339Nano)

		if got := coversAll(t, site, nil); got != (want == exitOK) {
			t.Errorf("run %d: complete is %t", run+1, got)
		}
		if marked := strings.Contains(pageText(t, site+"/?view=list"), "not connected from"); marked != (run > 0) {
			t.Errorf("run %d: the list shows a gap: %t", run+1, marked)
		}
		if !coversAll(t, site, url.Values{"from": {since}}) {
			t.Errorf("run %d: the time since its start is incomplete", run+1)
		}
		end()

		if code, _, said := runCLI(t, "", "query", history, "--count"); code != want {
			t.Errorf("run %d: query exits with %d, want %d: %s", run+1, code, want, said)
		}
		if code, _, said := runCLI(t, "", "query", history, "--count", "--from", since); code != exitOK {
			t.Errorf("run %d: query --from exits with %d: %s", run+1, code, said)
		}
	}
}

func TestNodeAHistoryOfUntracedTrafficIsIncomplete(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", amqp.ExchangeTopic, "shop", "order.*", nil)
	history := filepath.Join(t.TempDir(), "history")

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--traffic", "--history", history)
	sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" && s.Copying.Bindings > 1 })
	a.put("shop", "order.new", 0, 1)
	sourcesWhen(t, site, "it has the message", func(s checkedSource) bool { return s.Stored == 1 })
	end()

	for _, within := range [][]string{nil, {"--from", "1s"}} {
		if code, _, _ := runCLI(t, "", append([]string{"query", history, "--count"}, within...)...); code != exitIncomplete {
			t.Errorf("query %v exits with %d", within, code)
		}
	}
}

// The command ends before its next check of the bindings.
func TestNodeAnExportNoticesALostBindingAtItsEnd(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.exchange("shop", amqp.ExchangeTopic)
	file := filepath.Join(t.TempDir(), "shop.jsonl")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan int, 1)
	go func() {
		args := []string{"export", "--amqp", a.url, "--management", a.management, "--exchange", "shop", "--accept", "mandatory", "--out", file}
		ended <- run(ctx, args, stdio{strings.NewReader(""), io.Discard, io.Discard, testEnv()})
	}()
	eventual(t, "the copy is bound", func() bool {
		var result struct{ Routed bool }
		message := map[string]any{"properties": struct{}{}, "routing_key": "order.new", "payload": "0", "payload_encoding": "string"}
		return a.node.API(http.MethodPost, "exchanges/"+a.vhost+"/shop/publish", message, &result) == nil && result.Routed
	})

	noError(t, a.ch.ExchangeDelete("shop", false, false))
	a.exchange("shop", amqp.ExchangeTopic)
	a.put("shop", "order.new", 1, 2)
	interrupt()

	code := <-ended
	if ofFile, _, _ := runCLI(t, "", "query", file, "--count"); code != exitIncomplete || ofFile != exitIncomplete {
		t.Errorf("export exits with %d, and a query of its file with %d, want %d", code, ofFile, exitIncomplete)
	}
}
