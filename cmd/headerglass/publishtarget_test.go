package main

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// publishTo runs publish --to with --yes and the flags, which | separates, and checks its exit code and output.
func (a *actingOn) publishTo(want int, queue, flags string, says ...string) string {
	a.t.Helper()
	code, out, errs := runCLI(a.t, "", append([]string{"publish", "--amqp", a.url, "--yes", "--to", queue}, strings.Split(flags, "|")...)...)
	if code != want {
		a.t.Fatalf("publish --to %s %s: exit code %d, want %d:\n%s%s", queue, flags, code, want, out, errs)
	}
	wantSaid(a.t, out+errs, says...)
	return out + errs
}

// saveAndPurge exports the queues into one file. counts has how many messages are in each.
func (a *actingOn) saveAndPurge(name string, counts map[string]int, queues ...string) (file string) {
	file = filepath.Join(a.dir, name)
	args := []string{"export", "--out", file, "--accept", "redelivery-count"}
	for _, queue := range queues {
		args = append(args, "--queue", queue)
	}
	a.ask(exitOK, args...)

	for _, queue := range queues {
		a.untilWaiting(a.t, queue, counts[queue])
		_, err := a.ch.QueuePurge(queue, false)
		noError(a.t, err)
	}
	return file
}

// publishRest runs the command that publish has offered.
func (a *actingOn) publishRest(said string) {
	a.t.Helper()
	command := firstGroup([]byte(said), `(?m)^  headerglass (publish .*)$`)
	if command == "" {
		a.t.Fatalf("got %s, want a command for the rest", said)
	}

	words := strings.Fields(strings.ReplaceAll(command, "'", ""))
	words[slices.Index(words, "--amqp")+1] = a.url // with its password
	asked(a.t, "", words...)
}

func (a *actingOn) numberedFile(n int, key string) string {
	var lines strings.Builder
	for i := range n {
		lines.WriteString(line(key, strconv.Itoa(i), func(*encode.Encoder) {}))
	}
	return a.file(a.t, "numbered.jsonl", []byte(lines.String()))
}

func TestNodeAnExportGoesBackIntoItsQueuesAlone(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		for format, limited := range map[string]bool{"jsonl": false, "zip": true, "parquet": false} {
			t.Run(kind+" "+format, func(t *testing.T) {
				t.Parallel()
				putBackBesideAPublisher(startActing(t, sharedNode.Node(t)), kind, format, limited)
			})
		}
	}
}

func putBackBesideAPublisher(a *actingOn, kind, format string, limited bool) {
	const n = 150

	saved := []string{"orders:eu", "billing"}
	for _, queue := range []string{"orders:eu", "billing", "audit"} {
		a.boundQueue(queue, "topic", "shop", "order.#", amqp.Table{"x-queue-type": kind})
	}
	noError(a.t, a.ch.QueueBind("billing", "invoice", "shop", false, nil))
	key := func(i int) string { return fmt.Sprint("order.", i%3) }
	for i := range n {
		a.put("shop", key(i), i, i+1, func(m *amqp.Publishing) { m.Headers["CC"] = []any{"audit", "q"} })
	}
	a.put("shop", "invoice", n, n+1)
	counts := map[string]int{"orders:eu": n, "billing": n + 1, "audit": n}
	a.expectOnly(counts)
	a.take("audit", n, false)
	file := a.saveAndPurge("backup."+format, counts, saved...)

	flags := file
	route := "through an exchange of its own"
	if limited {
		_, login := a.limitedUser("^$", ".*")
		flags += strings.TrimSuffix(login, "|--management|off")
		route = "the queue's name in BCC"
	}
	a.publishTo(exitOK, "billing", flags+"|--dry-run", route, "drop header CC (150 messages)", `150 messages recorded for "orders-eu"`,
		`151 messages recorded for "billing"`, "leaves out 150 messages")
	a.expectOnly(nil)
	if a.node.API(http.MethodGet, "exchanges/"+a.vhost+"/headerglass.to.billing", nil, new(any)) == nil {
		a.t.Error("the dry run has declared an exchange")
	}

	stop := a.publishLive()
	for _, queue := range saved {
		a.publishTo(exitOK, queue, flags+"|--accept|duplicates", fmt.Sprint(counts[queue], " messages confirmed"))
	}
	live := stop()

	a.expectOnly(map[string]int{"orders:eu": n + live, "billing": n + 1 + live, "audit": live})
	for _, queue := range saved {
		back := slices.DeleteFunc(a.take(queue, counts[queue]+live, false), func(d amqp.Delivery) bool { return d.RoutingKey == "order.live" })
		if len(back) != counts[queue] {
			a.t.Fatalf("%s: got %d messages back, want %d", queue, len(back), counts[queue])
		}
		for i, d := range back[:n] {
			delete(d.Headers, "x-delivery-count") // a quorum queue's own
			got := []any{d.RoutingKey, d.MessageId, d.DeliveryMode, string(d.Body), d.Headers}
			want := []any{key(i), strconv.Itoa(i), amqp.Persistent, strconv.Itoa(i), amqp.Table{"i": int32(i)}} // #nosec G115 -- small
			if !reflect.DeepEqual(got, want) {
				a.t.Fatalf("%s: got %v, want %v", queue, got, want)
			}
		}
	}
}

// publishLive publishes to shop until stop is called, which returns how many messages that were.
func (a *actingOn) publishLive() (stop func() int) {
	conn, err := amqp.Dial(a.url)
	noError(a.t, err)
	a.t.Cleanup(func() { _ = conn.Close() })
	ch, err := conn.Channel()
	noError(a.t, err)
	noError(a.t, ch.Confirm(false))

	total := make(chan int)
	go func() {
		for sent := 1; ; sent++ {
			confirm, err := ch.PublishWithDeferredConfirm("shop", "order.live", false, false, amqp.Publishing{})
			if err != nil || !confirm.Wait() {
				close(total)
				return
			}
			select {
			case total <- sent:
				return
			default:
			}
		}
	}()
	return func() int { return <-total }
}

func TestNodePublishToRefusesWhatItCannotPutBack(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	counts := map[string]int{"a:b": 2, "a-b": 1, "work": 2, "work-2": 1}
	for queue, n := range counts {
		a.filled(queue, nil, n)
	}
	file := a.saveAndPurge("backup.jsonl", counts, "a:b", "a-b", "work", "work-2")

	a.publishTo(exitUsage, "a:b", file, "ambiguous")
	a.publishTo(exitUsage, "a-b", file, "ambiguous")
	a.publishTo(exitUsage, "q", file, `none is recorded for queue "q"`, `1 message recorded for "work-2"`)
	a.publishTo(exitUsage, "q", file+"|--exchange|", "either --to")
	a.publishTo(exitUsage, "", file, "name of a queue")
	if said := a.publishTo(exitUsage, "amqp://al:zq-url@h/shop", file, "--amqp"); strings.Contains(said, "zq") {
		t.Errorf("got %s, want no password", said)
	}
	a.publishTo(exitFailed, "missing", a.numberedFile(1, "key"), `queue "missing" does not exist`)
	a.expectOnly(nil)

	a.publishTo(exitOK, "work", file+"|--count|1", "1 message confirmed")
	a.expect("work", "0")

	a.queue("short", amqp.Table{"x-max-length": int32(2)})
	a.publishTo(exitFailed, "short", a.numberedFile(3, "key"), "refused: message 3 of", "would exceed its length limit", "2 messages confirmed")
	a.expect("short", "0 1")
}

func TestNodePublishToSaysWhatChanges(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("audit", nil)
	watermill := func(e *encode.Encoder) {
		e.Str("_watermill_message_uuid", "1")
		e.Value("x-delivery-count", 'I', []byte{0, 0, 0, 2})
		e.Array("BCC", func(e *encode.Encoder) { e.Str("", "audit") })
	}
	damaged := func(e *encode.Encoder) { e.Value("b", 'Z', []byte("????")) }
	file := a.file(t, "backup.jsonl", []byte(line("key", "bad", damaged)+line("audit", "first", watermill)+line("key", "second", watermill)))

	_, login := a.limitedUser("^(q|audit|key)$", ".*")
	a.publishTo(exitFailed, "q", file+strings.TrimSuffix(login, "|--management|off"), `The routing key changes to "q"`,
		"drop header x-delivery-count", "drop header BCC", "refused: message 1 of", "2 messages confirmed")

	a.expectOnly(map[string]int{"q": 2})
	for i, d := range a.expect("q", "first second") {
		if want := (amqp.Table{"_watermill_message_uuid": "1"}); d.RoutingKey != []string{"q", "key"}[i] || !reflect.DeepEqual(d.Headers, want) {
			t.Errorf("message %d: got the key %q and %v, want %v", i, d.RoutingKey, d.Headers, want)
		}
	}
}

func TestNodePublishToGoesOnAfterARejectedMessage(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	none := func(*encode.Encoder) {}
	rejected := fmt.Sprintf(`{"received":"2026-03-01T12:00:00Z","routing_key":"key","content_header_base64":%q}`+"\n",
		base64.StdEncoding.EncodeToString(wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "reply_to", Raw: []byte("amq.rabbitmq.reply-to")})))
	file := a.file(t, "backup.jsonl", []byte(line("key", "first", none)+rejected+line("q", "second", none)+line("key", "third", none)))

	a.publishTo(exitFailed, "q", file, "refused: message 2 of", "3 messages confirmed")
	a.expect("q", "first second third")
}

func TestNodePublishToReportsACutConnection(t *testing.T) {
	t.Parallel()
	const n, passing = 400, 100

	a := startActing(t, sharedNode.Node(t))
	file := a.numberedFile(n, "key")
	gate := a.gateAfter(passing)
	var code int
	var out string
	done := make(chan struct{})
	go func() {
		defer close(done)
		code, out, _ = runCLI(t, "", "publish", "--amqp", a.url, "--to", "q", "--yes", file)
	}()
	a.untilWaiting(t, "q", passing)
	eventually.True(t, hangTimeout, "a frame waits at the gate", gate.holds.Load)
	gate.dropAndOpen()
	<-done

	counts := regexp.MustCompile(`not sent: (\d+) messages\n(\d+) messages confirmed\n`).FindStringSubmatch(out)
	if code != exitFailed || counts == nil {
		t.Fatalf("got exit code %d, want %d and the counts:\n%s", code, exitFailed, out)
	}
	unsent, _ := strconv.Atoi(counts[1])
	confirmed, _ := strconv.Atoi(counts[2])
	unknown := strings.Count(out, "unknown: message ")
	if arrived := a.waiting(t); confirmed+unknown+unsent != n || arrived < confirmed || arrived > confirmed+unknown {
		t.Errorf("got %d confirmed, %d unknown and %d unsent of %d, of which %d have arrived", confirmed, unknown, unsent, n, arrived)
	}

	a.publishRest(out)
	arrived := map[string]bool{}
	all := a.take("q", a.waiting(t), false)
	for _, d := range all {
		arrived[string(d.Body)] = true
	}
	if len(arrived) != n || len(all) > n+unknown {
		t.Errorf("after the rest: got %d messages, %d of them distinct, want %d and at most %d duplicates", len(all), len(arrived), n, unknown)
	}
}

func TestNodeALargeBodyGoesBackFromAFileOfTwoQueues(t *testing.T) {
	testtier.Exhaustive(t)
	node := rabbittest.NewLazy(rabbittest.Options{Config: "max_message_size = 67108864\n"})
	t.Cleanup(node.Stop)
	a := startActing(t, node.Node(t))
	body := stampedBody(50 << 20)
	a.filled("large", nil, 1, func(m *amqp.Publishing) { m.Body = body })
	a.filled("small", nil, 2)

	a.publishTo(exitOK, "large", a.saveAndPurge("backup.jsonl", map[string]int{"large": 1, "small": 2}, "large", "small"), "1 message confirmed")
	a.expectOnly(map[string]int{"large": 1})
	if got := a.take("large", 1, false)[0].Body; !bytes.Equal(got, body) {
		t.Errorf("got another body of %d bytes, want %d", len(got), len(body))
	}
}

func TestNodePublishToDoublesOnlyWithConsent(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"jsonl", "zip", "parquet", "pcapng"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.filled("orders:eu", nil, 3)
			a.filled("other", nil, 1)
			file := a.saveAndPurge("backup."+format, map[string]int{"orders:eu": 3}, "orders:eu")

			a.publishTo(exitOK, "orders:eu", file, "has 0 ready messages", "3 messages confirmed")
			a.publishTo(exitUsage, "orders:eu", file, "has 3 ready messages", "--accept duplicates")
			a.publishTo(exitOK, "orders:eu", file+"|--dry-run", "--accept duplicates")
			a.publishTo(exitOK, "other", file, "has 1 ready message")
			a.expectOnly(map[string]int{"orders:eu": 3, "other": 4})

			a.publishTo(exitOK, "orders:eu", file+"|--accept|duplicates")
			a.expect("orders:eu", "0 1 2 0 1 2")
		})
	}
}

func TestNodePublishToCountsWhatAConsumerHolds(t *testing.T) {
	t.Parallel()
	for kind, says := range map[string]string{"classic": "has 0 ready messages, and 3 unacked", "quorum": "could not be counted"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.filled("held", amqp.Table{"x-queue-type": kind}, 3)
			file := a.saveAndPurge("backup.jsonl", map[string]int{"held": 3}, "held")
			managed := file + "|--management|" + a.management
			stop := a.work("held", 10, func(*amqp.Channel, amqp.Delivery) {})

			if kind == "quorum" { // only statistics have its unacked messages
				a.publishTo(exitUsage, "held", managed, says, "--accept duplicates")
				managed += "|--accept|duplicates"
			}
			if said := a.publishTo(exitOK, "held", managed, "3 messages confirmed"); strings.Contains(said, "expected") {
				t.Errorf("got %s, want no comparison for a queue with a consumer", said)
			}
			a.untilWaiting(t, "held", 0)

			a.publishTo(exitUsage, "held", file+"|--management|"+a.management, says, "--accept duplicates")
			a.publishTo(exitUsage, "held", file+"|--management|off", "could not be counted", "--accept duplicates")
			stop()
			a.untilWaiting(t, "held", 3)
		})
	}
}

func TestNodePublishToCountsWhatAPollerHolds(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("polled", nil, 1)
	file := a.saveAndPurge("backup.jsonl", map[string]int{"polled": 1}, "polled")
	managed := file + "|--management|" + a.management
	a.publishTo(exitOK, "polled", managed+"|--dry-run", "has 0 ready messages.")
	a.publishTo(exitOK, "polled", managed)

	_, _, err := a.ch.Get("polled", false)
	noError(t, err)
	a.publishTo(exitUsage, "polled", managed, "has 0 ready messages, and 1 unacked", "--accept duplicates")
}

func TestNodePublishToDoesNotTrustAStreamsCount(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("log", nil, 3)
	file := a.saveAndPurge("backup.jsonl", map[string]int{"log": 3}, "log")
	_, err := a.ch.QueueDelete("log", false, false, false)
	noError(t, err)
	a.queue("log", amqp.Table{"x-queue-type": "stream"})

	for _, management := range []string{a.management, "off"} {
		flags := file + "|--management|" + management
		a.publishTo(exitUsage, "log", flags, "is a stream", "--accept duplicates")
		if said := a.publishTo(exitOK, "log", flags+"|--accept|duplicates", "3 messages confirmed"); strings.Contains(said, "expected") {
			t.Errorf("got %s, want no comparison for a stream", said)
		}
	}
}

func TestNodePublishToKeepsWithinAPolicysLimit(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.node.Do(t, http.MethodPut, "policies/"+a.vhost+"/short", map[string]any{"pattern": "^short", "definition": map[string]any{"max-length": 5}})
	a.filled("short", nil, 3)
	a.filled("short-unseen", nil, 3)
	file := a.numberedFile(4, "key")

	said := a.publishTo(exitFailed, "short", file+"|--management|"+a.management, "would exceed its length limit", "2 messages confirmed")
	a.expect("short", "0 1 2 0 1")
	a.publishRest(said)
	a.expect("short", "2 3")

	a.publishTo(exitFailed, "short-unseen", a.numberedFile(300, "key")+"|--management|off", "Could not check the length limit",
		"may have dropped them", "not sent: 29")
}

func TestNodeAnExportRecordsItsEmptyQueues(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 0, 5)
	a.service("b", "b.dlq", nil, 0, 0)

	var files []string
	save := func(name string, args ...string) {
		files = append(files, filepath.Join(a.dir, name))
		a.ask(exitOK, append([]string{"export", "--out", files[len(files)-1]}, args...)...)
		a.untilWaiting(t, "a.dlq", 5)
	}
	save("pattern.jsonl", "--queue", "*.dlq")
	save("found.jsonl", "--dead-letters")
	for _, format := range []string{"jsonl", "zip", "parquet", "pcapng"} {
		save("named."+format, "--queue", "a.dlq", "--queue", "b.dlq")
		save("converted."+format, files[len(files)-2])
	}
	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--queue", "a.dlq", "--queue", "b.dlq")
	awaitRead(t, site, 5)
	files = append(files, a.file(t, "page.jsonl", get(t, site+"/export.jsonl", http.StatusOK)))
	end()
	a.untilWaiting(t, "a.dlq", 5)

	for _, file := range files {
		a.take("a.dlq", 5, false)
		a.publishTo(exitOK, "a.dlq", file, "5 messages confirmed")
		a.publishTo(exitOK, "b.dlq", file, `0 messages recorded for "b.dlq"`, "Nothing was published")
		a.expectOnly(map[string]int{"a.dlq": 5})
	}

	save("one.jsonl", files[0], "-q", `$queue = 'a.dlq'`)
	a.publishTo(exitOK, "b.dlq", files[len(files)-1], "5 messages confirmed")
}
