package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// queryOrders is more than one step of a scan, and several batches.
const queryOrders = 12_000

func (p *publishing) fillOrders(t *testing.T, queue string, args amqp.Table) {
	t.Helper()
	_, err := p.ch.QueueDeclare(queue, true, false, false, false, args)
	noError(t, err)
	for i := range queryOrders {
		m := amqp.Publishing{
			MessageId: fmt.Sprint("id-", i), ContentType: "application/json",
			Headers: amqp.Table{"i": i, "tenant": []string{"acme", "acme", "globex"}[i%3]},
			Body:    fmt.Appendf(nil, `{"order":{"id":"A-%d","cents":%d}}`, i, (i*7919)%queryOrders),
		}
		if i%1000 == 0 {
			m.Headers["x-exception-message"] = fmt.Sprintf("order %d not found", i)
		}
		if i == 4711 {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(m.Body)
			noError(t, w.Close())
			m.Body, m.ContentEncoding = packed.Bytes(), "gzip:UTF-8"
		}
		noError(t, p.ch.Publish("", queue, false, false, m))
	}
	p.untilWaiting(t, queue, queryOrders)
}

// expectAnswers asks the same questions of a source that has what fillOrders published.
func expectAnswers(t *testing.T, env environment, after func(), source ...string) {
	t.Helper()
	for flags, want := range map[string]string{
		"--count":                                 "12000\n",
		"--count|--q|tenant = acme":               "8000\n",
		"--count|--q|$body.order.id = 'A-4711'":   "1\n",
		"--count|--q|A-11999":                     "1\n",
		"--count|--from|1h|--to|2999-01-01 10:00": "12000\n",
		"--count|--to|7d|--q|$no_time = false":    "0\n",
		"--top|tenant":                            `{"count":8000,"type":"longstr","text":"acme"}` + "\n" + `{"count":4000,"type":"longstr","text":"globex"}` + "\n",
		"--top|tenant|--limit|1|--format|csv":     "count,type,text\n8000,longstr,acme\n",
		"--failures":                              `{"count":12,"reason":"exception","queue":null,"type":null,"message":"order # not found",`,
		"--q|i = 4711":                            `"failure":null,"body":{"order":{"id":"A-4711","cents":10409}}}` + "\n",
		"--sort|$body.order.cents:desc|--limit|2|--cols|$body.order.cents|--format|table": " 11999\n",
	} {
		args := append(append([]string{"query"}, source...), strings.Split(flags, "|")...)
		if got := askedWith(t, env, "", args...); !strings.Contains(got, want) || (strings.HasPrefix(flags, "--count") && got != want) {
			t.Errorf("%s printed %.500s, want %s", flags, got, want)
		}
		after()
	}
	lines := json.NewDecoder(strings.NewReader(askedWith(t, env, "", append([]string{"query"}, source...)...)))
	for i := range queryOrders {
		var m struct {
			Seq     int
			Headers struct{ I int }
		}
		if err := lines.Decode(&m); err != nil || m.Seq != i+1 || m.Headers.I != i {
			t.Fatalf("line %d: %+v, %v", i, m, err)
		}
	}
	after()
}

func TestNodeQuery(t *testing.T) {
	t.Parallel()
	p := startPublishing(t)
	p.fillOrders(t, "orders", nil)
	queue := []string{"--amqp", p.url, "--queue", "orders"}
	with := func(command string, flags ...string) []string {
		return append(append([]string{command}, queue...), flags...)
	}
	whole := func() { p.untilWaiting(t, "orders", queryOrders) }
	env := environment{"HEADERGLASS_MODE=drain", "HEADERGLASS_ACCEPT_LOSS=true"} // for serve; query must not drain

	t.Run("a queue, its backup and an explorer give the same answers", func(t *testing.T) {
		expectAnswers(t, env, whole, queue...)
		backup := filepath.Join(t.TempDir(), "backup.jsonl")
		askedWith(t, env, "", with("export", "--out", backup)...)
		whole()
		expectAnswers(t, env, func() {}, backup)
		site, end := startPicking(t, "replay", backup)
		defer end()
		sourcesWhen(t, site, "it is read", func(s checkedSource) bool { return s.State == "replayed" })
		expectAnswers(t, env, func() {}, "--server", site)
	})
	t.Run("a window makes the answer incomplete", func(t *testing.T) {
		code, out, errs := runCLIWith(t, env, "", with("query", "--count", byReading, "--window", "500")...)
		if code != exitIncomplete || out != "500\n" || !strings.Contains(errs, "searched 500 of 12000") {
			t.Errorf("exit code %d: %s%s", code, out, errs)
		}
		whole()
	})
	t.Run("a closed pipe and an interrupt requeue in order", func(t *testing.T) {
		if runtime.GOOS == "windows" {
			t.Skip("no signals")
		}
		for _, flags := range [][]string{nil, {"--follow"}, {"--follow", "--q", "i = 11999"}} {
			cmd := childCommand(t.Context(), with("query", flags...)...)
			cmd.Env = append(cmd.Env, env...)
			out, err := cmd.StdoutPipe()
			noError(t, err)
			noError(t, cmd.Start())
			_, err = bufio.NewReader(out).ReadString('\n')
			noError(t, err)
			if len(flags) > 1 {
				noError(t, cmd.Process.Signal(os.Interrupt))
			} else {
				noError(t, out.Close())
			}
			noError(t, cmd.Wait())
			whole()
		}
		first := askedWith(t, env, "", with("query", "--limit", "2", "--cols", "i", "--format", "csv")...)
		if rows := strings.Split(first, "\n"); len(rows) != 4 || !strings.HasSuffix(rows[1], ",0") || !strings.HasSuffix(rows[2], ",1") {
			t.Error(first)
		}
		whole()
	})
	t.Run("a stream is read to its end, and an empty queue is complete", func(t *testing.T) {
		p.fill(t, "log", false, amqp.Table{"x-queue-type": "stream"}, 3000)
		p.untilWaiting(t, "log", 3000)
		if got := askedWith(t, env, "", "query", "--amqp", p.url, "--stream", "log", "--count"); got != "3000\n" {
			t.Error(got)
		}
		if got := askedWith(t, env, "", "query", "--amqp", p.url, "--queue", "q", "--count"); got != "0\n" {
			t.Error(got)
		}
	})
	t.Run("a backup has whole bodies, and goes through pipes", func(t *testing.T) {
		p.backlog(t, "large", 3, 20<<20)
		piped := askedWith(t, env, "", "export", "--amqp", p.url, "--queue", "large", "--out", "-")
		if n := strings.Count(piped, `"body_kept":20971520`); n != 3 {
			t.Errorf("%d whole bodies", n)
		}
		p.untilWaiting(t, "large", 3)
		zipped := askedWith(t, env, exportedLine("a"), "export", "-", "--out", "-", "--format", "zip")
		if got := askedWith(t, env, zipped, "query", "-", "--count"); got != "1\n" {
			t.Error(got)
		}
	})
}

func TestNodeCompatQueryNeedsTheSameConsentAsAPeek(t *testing.T) {
	t.Parallel()
	p := startPublishing(t)
	env := environment{"HEADERGLASS_MODE=drain", "HEADERGLASS_ACCEPT_LOSS=true"} // for serve; query must not drain
	p.fill(t, "counted", false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, 30)
	args := []string{"query", "--amqp", p.url, "--queue", "counted", "--management", p.management, "--count", byReading}
	code, out, errs := runCLIWith(t, env, "", args...)
	refused := code == exitFailed && out == "" && strings.Count(errs, "--accept redelivery-count") == 1
	answered := code == exitOK && out == "30\n"
	if (p.freeRequeue && !answered) || (!p.freeRequeue && !refused) {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	p.untilWaiting(t, "counted", 30)
	if got := askedWith(t, env, "", append(args, "--accept", "redelivery-count")...); got != "30\n" {
		t.Error(got)
	}
	p.untilWaiting(t, "counted", 30)
}

func TestNodeCompatFirehose(t *testing.T) {
	p := startPublishing(t)
	p.startTracing(t)
	site, end := startPicking(t, "--amqp", p.url, "--exchange", "amq.rabbitmq.trace", "--binding", "publish.#")
	defer end()
	sourcesWhen(t, site, "it is bound", func(s checkedSource) bool { return s.State == "consuming" })
	conn, err := amqp.Dial(p.url)
	noError(t, err)
	defer func() { _ = conn.Close() }()
	ch, err := conn.Channel()
	noError(t, err)
	for _, tenant := range []string{"acme", "globex"} {
		noError(t, ch.Publish("", "q", false, false, amqp.Publishing{
			MessageId: "m-" + tenant, Headers: amqp.Table{"tenant": tenant}, Body: []byte(`{"n":1}`),
		}))
	}
	sourcesWhen(t, site, "both are traced", func(s checkedSource) bool { return s.Stored == 2 })
	for _, filter := range []string{"tenant = acme", "properties.headers.tenant = acme", "$message_id = m-acme AND $trace.routed_queues[0] = q"} {
		got := asked(t, "", "query", "--server", site, "--q", filter)
		if strings.Count(got, "\n") != 1 || !strings.Contains(got, `"routing_key":"q"`) || !strings.Contains(got, `"headers":{"tenant":"acme"}`) {
			t.Errorf("%s: %s", filter, got)
		}
	}
	user := visit(t, site)
	user.open("/m/1")
	user.sees("Traced when it was published", "Addressed to (may not exist)", rabbittest.Username, "acme")
	user.audit("traced")
	if wrapper := get(t, site+"/m/1/headers.bin", 200); !bytes.Contains(wrapper, []byte("routed_queues")) {
		t.Errorf("the download is not the wrapper: %q", wrapper)
	}
	user.hit("Body")
	user.sees("n")
	user.audit("body-fields")
	user.leave()
}

func TestQuery_EachMistakeGetsOneSentence(t *testing.T) {
	t.Parallel()
	file := writeFile(t, filepath.Join(t.TempDir(), "a.jsonl"), exportedLine("a"))
	for flags, want := range map[string]struct {
		code int
		says string
	}{
		file + " --top a[":                        {exitUsage, "--top a["},
		file + " --cols a[":                       {exitUsage, "--cols a["},
		file + " --format xml":                    {exitUsage, "use table, flat, jsonl or csv"},
		file + " --follow":                        {exitUsage, "files get no new messages"},
		file + " --queue q":                       {exitUsage, "name one source"},
		"--count":                                 {exitUsage, "name one source"},
		"--exchange e --count":                    {exitUsage, "has no end"},
		"--server localhost":                      {exitUsage, "not a valid URL"},
		"--server http://127.0.0.1:1":             {exitFailed, "cannot reach the explorer"},
		"--amqp amqp://127.0.0.1:1 --queue q":     {exitFailed, "127.0.0.1:1"},
		filepath.Join(t.TempDir(), "missing.zip"): {exitUsage, "missing.zip"},
	} {
		code, out, errs := runCLI(t, "", append([]string{"query"}, strings.Fields(flags)...)...)
		errs = strings.TrimSuffix(errs, "For help, run: headerglass query -h\n")
		if code != want.code || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, want.says) {
			t.Errorf("%s: exit code %d: %s%s", flags, code, out, errs)
		}
	}
	env := environment{"HEADERGLASS_QUEUE=from-the-environment"}
	if got := askedWith(t, env, "", "query", file, "--count"); got != "1\n" {
		t.Errorf("a file does not override the environment's queue: %s", got)
	}
}

func TestQuery_ExplainsAnEmptyAnswerOrCell(t *testing.T) {
	t.Parallel()
	const dump = `{"payload":"plain text","payload_encoding":"string","properties":{"headers":{"ctx":{"trace":"x"}}}}`
	for _, tc := range []struct {
		flags []string
		want  string
		hint  bool
	}{
		{[]string{"--count", "--q", "ctx.trace = x"}, "0\n", true},
		{[]string{"--count", "--q", `"ctx.trace" = x`}, "0\n", false},
		{[]string{"--count", "--q", `"ctx".trace = x`}, "1\n", false},
		{[]string{"--cols", "$body.id", "--format", "csv"}, "(not JSON)", false},
		{[]string{"--cols", "$body.id", "--format", "table"}, "(not JSON)", false},
	} {
		code, out, errs := runCLI(t, dump, append([]string{"query", "-"}, tc.flags...)...)
		if code != exitOK || !strings.Contains(out, tc.want) || strings.Contains(errs, `write "ctx".trace`) != tc.hint {
			t.Errorf("%q: exit code %d, want %q: %s%s", tc.flags, code, tc.want, out, errs)
		}
	}
}

func TestQuery_FollowsAnExplorer(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	site, end := startPicking(t, "demo", "--single", "--rate", "200")
	defer end()
	var out bytes.Buffer
	args := []string{"query", "--server", site, "--follow", "--limit", "300"}
	if code := run(t.Context(), args, stdio{nil, &out, io.Discard, testEnv()}); code != exitOK {
		t.Fatal("exit code", code)
	}
	for i, lines := 1, json.NewDecoder(&out); i <= 300; i++ {
		var m struct{ Seq int }
		if err := lines.Decode(&m); err != nil || m.Seq != i {
			t.Fatalf("line %d: %+v, %v", i, m, err)
		}
	}
}
