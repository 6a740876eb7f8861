package main

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
)

// TestNodeHistory starts explorers with different flags on one history directory, and counts the
// messages in the history and in the queue afterwards.
func TestNodeHistory(t *testing.T) {
	t.Parallel()
	node := sharedNode.Node(t)
	t.Run("a pattern in two virtual hosts", func(t *testing.T) { t.Parallel(); patternInTwoVHosts(t, node) })
	t.Run("names outside ASCII", func(t *testing.T) { t.Parallel(); namesOutsideASCII(t, node) })
	t.Run("a peek after a drain", func(t *testing.T) { t.Parallel(); peekAfterDrain(t, node) })
	t.Run("the age of the tail", func(t *testing.T) { t.Parallel(); tailExpires(t, node) })
	t.Run("redaction over an older history", func(t *testing.T) { t.Parallel(); redactOlderHistory(t, node) })
}

// secondVHost gives a test another name, from which rabbittest names another virtual host.
type secondVHost struct{ *testing.T }

func (s secondVHost) Name() string { return s.T.Name() + "-2" }

// newVHost connects to a new virtual host.
func newVHost(t testing.TB, node *rabbittest.Node) *publishing {
	t.Helper()
	p := &publishing{url: node.URL(node.VHost(t)), management: node.ManagementURL(), dir: t.TempDir()}
	conn, err := amqp.Dial(p.url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if p.ch, err = conn.Channel(); err != nil {
		t.Fatal(err)
	}
	return p
}

// backlog declares a queue with n messages, each with a secret header and a random body.
func (p *publishing) backlog(t *testing.T, queue string, n, size int) *publishing {
	t.Helper()
	if _, err := p.ch.QueueDeclare(queue, true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	for i := range n {
		m := amqp.Publishing{Headers: amqp.Table{"token": fmt.Sprint("hush-", i)}, Body: make([]byte, size)}
		_, err := rand.Read(m.Body)
		if err = errors.Join(err, p.ch.PublishWithContext(t.Context(), "", queue, false, false, m)); err != nil {
			t.Fatal(err)
		}
	}
	p.expectReady(t, queue, n)
	return p
}

func (p *publishing) expectReady(t *testing.T, queue string, n int) {
	t.Helper()
	eventually.Equal(t, hangTimeout, fmt.Sprint(n, " messages in ", queue), func() int { return p.waitingIn(t, queue) }, n)
}

// drainInto drains the queue q until its history has n messages.
func (p *publishing) drainInto(t *testing.T, dir string, n int, flags ...string) {
	t.Helper()
	site, end := startPicking(t, append(flags, "--amqp", p.url, "--queue", "q", "--mode", "drain", "--history", dir)...)
	eventual(t, "all are stored", func() bool { return strings.HasSuffix(states(t, site), fmt.Sprint(" ", n)) })
	end()
	p.expectReady(t, "q", 0)
}

// historyCounts returns how many messages each history below dir has, by the order of their names.
func historyCounts(t *testing.T, dir string) (counts []uint64) {
	t.Helper()
	all, err := supervisor.Inputs([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range all {
		h, err := history.View(spec.Stored, nil)
		if err != nil {
			t.Fatal(err)
		}
		counts = append(counts, h.Stats().Messages)
		if err := h.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return counts
}

func expectCounts(t *testing.T, dir string, want ...uint64) {
	t.Helper()
	if got := historyCounts(t, dir); !slices.Equal(got, want) {
		t.Errorf("the histories have %v messages, want %v", got, want)
	}
}

// expectTwoSources waits for a source with a plain name and one with a suffix.
func expectTwoSources(t *testing.T, site, name string, plain, suffixed int) {
	t.Helper()
	eventual(t, "both are read", func() bool {
		all := strings.Split(states(t, site), ", ")
		slices.Sort(all)
		return len(all) == 2 && all[0] == fmt.Sprint(name, " consuming ", plain) &&
			strings.HasPrefix(all[1], name+"-") && strings.HasSuffix(all[1], fmt.Sprint(" consuming ", suffixed))
	})
}

func patternInTwoVHosts(t *testing.T, node *rabbittest.Node) {
	a := newVHost(t, node).backlog(t, "orders.dlq", 3, 10)
	b := newVHost(secondVHost{t}, node).backlog(t, "orders.dlq", 5, 10)
	const table = "[[source]]\nqueue = '*.dlq'\namqp = %q\n"
	site, end := startPicking(t, "--management", a.management, "--history", a.dir,
		"--config", writeConfig(t, fmt.Sprintf(table+table, a.url, b.url)))
	expectTwoSources(t, site, "orders.dlq", 3, 5)
	end()
	expectCounts(t, a.dir, 3, 5)
	a.expectReady(t, "orders.dlq", 3)
	b.expectReady(t, "orders.dlq", 5)
}

func namesOutsideASCII(t *testing.T, node *rabbittest.Node) {
	const (
		orders   = "заказы.dlq"
		payments = "оплаты.dlq"
		name     = "------.dlq"
	)
	p := newVHost(t, node).backlog(t, orders, 3, 10).backlog(t, payments, 5, 10)
	for _, flags := range [][]string{
		{"--queue", "*.dlq", "--management", p.management},
		{"--queue", orders, "--queue", payments, "--history", p.dir},
	} {
		site, end := startPicking(t, append(flags, "--amqp", p.url)...)
		expectTwoSources(t, site, name, 3, 5)
		end()
		p.expectReady(t, orders, 3)
		p.expectReady(t, payments, 5)
	}
	// In the other order each finds its own history, and so stores nothing again.
	site, end := startPicking(t, "--amqp", p.url, "--queue", payments, "--queue", orders, "--history", p.dir)
	eventual(t, "both queues are read", func() bool {
		all := getJSON[struct{ Sources []checkedSource }](t, site+"/api/sources").Sources
		return all[0].Pass.Read+all[1].Pass.Read == 3+5
	})
	get(t, site+"/s/"+name+"/m/3", http.StatusOK)
	end()
	expectCounts(t, p.dir, 3, 5)
}

func TestNodeHistoryDirectoryIsReused(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	node := sharedNode.Node(t)
	a, b := newVHost(t, node).backlog(t, "q", 3, 10), newVHost(secondVHost{t}, node).backlog(t, "q", 5, 10)
	a.drainInto(t, a.dir, 3)
	b.drainInto(t, a.dir, 5)
	a.backlog(t, "q", 1, 10).drainInto(t, a.dir, 4)
	expectCounts(t, a.dir, 4, 5)
}

func peekAfterDrain(t *testing.T, node *rabbittest.Node) {
	const n = 1000 // of 100 KiB: more than the smallest size limit
	p := newVHost(t, node).backlog(t, "q", n, 100<<10)
	p.drainInto(t, p.dir, n)
	p.backlog(t, "q", 5, 10)
	// Once the drain's acks have reached the broker's statistics, the queue counts as in use.
	peek := []string{"--amqp", p.url, "--management", p.management, "--queue", "q*", "--history", p.dir, "--accept", "shared-queue"}

	site, end := startPicking(t, append(peek, "--history-size", "1GiB")...)
	eventually.Equal(t, hangTimeout, "the peek stores", func() string { return states(t, site) }, "q consuming 1005")
	end()
	expectCounts(t, p.dir, n+5)

	site, end = startPicking(t, append(peek, "--history-size", "64MiB")...)
	eventual(t, "the history is full", func() bool {
		return bytes.Contains(get(t, site+"/api/sources", http.StatusOK), []byte("--history-drop-oldest"))
	})
	wantSaid(t, string(get(t, site+"/api/sources", http.StatusOK)), "no age limit unless one was given", "--history-age")
	end()
	expectCounts(t, p.dir, n+5)
	p.expectReady(t, "q", 5)

	site, end = startPicking(t, append(peek, "--history-size", "64MiB", "--history-drop-oldest")...)
	eventual(t, "the peek reads", func() bool { return strings.HasPrefix(states(t, site), "q consuming") })
	end()
	if left := historyCounts(t, p.dir)[0]; left >= n || left < n/4 {
		t.Errorf("--history-drop-oldest leaves %d", left)
	}
}

func tailExpires(t *testing.T, node *rabbittest.Node) {
	p := newVHost(t, node).backlog(t, "q", 10, 10)
	site, end := startPicking(t, "--amqp", p.url, "--queue", "q", "--mode", "drain", "--history", p.dir,
		"--history-age", "500ms")
	eventual(t, "all have expired", func() bool {
		return getJSON[struct{ History struct{ Dropped int } }](t, site+"/api/status").History.Dropped == 10
	})
	eventually.Equal(t, hangTimeout, "none is shown", func() int { return strings.Count(pageText(t, site+"/export.jsonl"), `"seq"`) }, 0)
	get(t, site+"/", http.StatusOK)
	end()
	expectCounts(t, p.dir, 0)
	p.expectReady(t, "q", 0)
}

func redactOlderHistory(t *testing.T, node *rabbittest.Node) {
	const n = 2000
	p := newVHost(t, node).backlog(t, "q", n, 10)
	p.drainInto(t, p.dir, n, "--memory", "1MiB")
	p.backlog(t, "q", 5, 10)
	refused := func(says string, args ...string) {
		t.Helper()
		code, _, errs := runCLI(t, "", append(args, "--redact", "token", "--listen", "127.0.0.1:0")...)
		if code != exitUsage || !strings.Contains(errs, says) || strings.Contains(errs, "hush") {
			t.Errorf("%s: exit code %d: %s", args[0], code, errs)
		}
	}
	serve := []string{"serve", "--amqp", p.url, "--queue", "q", "--history", p.dir}
	refused("stored without redaction", serve...)
	refused("stored without redaction", "replay", p.dir)

	// Without its manifest it is a history of an older release. Under this name it is the relay's.
	dir := filepath.Join(p.dir, "relay")
	err := errors.Join(os.Rename(filepath.Join(p.dir, "q"), dir), os.Remove(filepath.Join(dir, "manifest.json")))
	if err != nil || !history.Is(dir) {
		t.Fatal(err)
	}
	refused("not recorded", "replay", dir)
	refused("not recorded",
		"relay", "--amqp", "amqp://"+node.Addr(), "--listen-amqp", "127.0.0.1:0", "--history", p.dir)
	expectCounts(t, p.dir, n)
	p.expectReady(t, "q", 5)
}
