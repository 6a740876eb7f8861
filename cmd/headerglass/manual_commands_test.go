package main

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/programs"
)

// documented is a headerglass command line from a code block.
type documented struct {
	where, line string
	stdin       string // what printf pipes into it
	prints      string // the rest of the block, if stdin is set
	exitCode    int
}

func documentedCommands(t *testing.T, paths []string) (all []documented) {
	command := regexp.MustCompile(`(?m)^(?:\$ )?(?:printf (\w+) \| )?(?:headerglass|go run \./cmd/headerglass) (.*)\n`)
	for _, path := range paths {
		for _, block := range regexp.MustCompile("(?s)```.*?\n(.*?)```").FindAllStringSubmatch(read(t, path), -1) {
			if strings.HasPrefix(block[0], "```console") {
				continue // TestNodeGuides runs these
			}
			text := strings.ReplaceAll(block[1], "\\\n", "")
			for _, m := range command.FindAllStringSubmatch(text, -1) {
				_, prints, _ := strings.Cut(text, m[0])
				all = append(all, documented{where: filepath.Base(path), line: m[2], stdin: m[1], prints: prints})
			}
		}
	}
	return all
}

// stage is a broker and a directory with everything that the documented commands name.
type stage struct {
	*publishing
	relayed string // the broker's URL without a login
}

// args splits a command line as a shell would, and points its URLs and absolute paths at the stage.
func (s stage) args(line string) (args []string) {
	for _, word := range regexp.MustCompile(`'[^']*'|\S+`).FindAllString(line, -1) {
		if word == "|" || word == ">" || word == "#" || word == "&&" {
			break
		}
		word = strings.Trim(word, "'")
		previous := ""
		if len(args) > 0 {
			previous = args[len(args)-1]
		}
		switch {
		case previous == "--amqp" && args[0] == "relay":
			word = s.relayed
		case previous == "--amqp" && !strings.HasPrefix(word, "@"), len(args) <= 1 && strings.HasPrefix(word, "amqp"):
			word = s.url
		case previous == "--management":
			word = s.management
		case previous == "--listen-amqp" || previous == "--listen":
			word = "127.0.0.1:0"
		case previous != "--base-path" && strings.HasPrefix(word, "/"):
			word = "." + word
		case strings.HasPrefix(word, "@/"):
			word = "@." + word[1:]
		case strings.HasSuffix(word, "*.parquet"):
			word = strings.Replace(word, "*", "part", 1)
		}
		args = append(args, word)
	}
	return args
}

// stageEnv is the environment for commands that name no broker or no journal.
func stageEnv(broker string) environment {
	return environment{"HEADERGLASS_AMQP=" + broker, "HEADERGLASS_JOURNAL=journal"}
}

// fillDeadLetters gives orders.dlq messages that can be redriven. A documented drain is stopped as soon as it is ready,
// so it may leave any number of them for the commands after it.
func (s stage) fillDeadLetters(t *testing.T) {
	const n = 3
	death := amqp.Table{"queue": "orders", "reason": "rejected", "count": int64(1), "exchange": "", "routing-keys": []any{"orders"}}

	s.fill(t, "orders.dlq", false, nil, 0)
	for i := range n {
		m := amqp.Publishing{Headers: amqp.Table{"i": i, "x-death": []any{death}}}
		noError(t, s.ch.Publish("", "orders.dlq", false, false, m))
	}
	s.untilWaiting(t, "orders.dlq", n)
}

func newStage(t *testing.T) stage {
	s := stage{publishing: startPublishing(t)}
	_, address, _ := strings.Cut(s.url, "@")
	address, _, _ = strings.Cut(address, "/")
	s.relayed = "amqp://" + address
	for _, queue := range []string{"payments.dlq", "test.queue"} {
		s.fill(t, queue, false, nil, 3)
	}
	for _, stream := range []string{"events", "invoices-0", "invoices-1"} {
		s.fill(t, stream, false, amqp.Table{"x-queue-type": "stream"}, 1)
	}
	for _, exchange := range []string{"audit", "orders"} {
		if err := s.ch.ExchangeDeclare(exchange, "topic", true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
	}
	s.fill(t, "orders", false, nil, 0)
	s.fillDeadLetters(t)
	// No queue has the wildcard of an example, as on an ordinary broker.
	noError(t, s.ch.QueueBind("orders", "order.created", "orders", false, nil))
	block := func(page, language string) string {
		_, text, _ := strings.Cut(read(t, filepath.Join(manualDir, page)), "```"+language+"\n")
		text, _, _ = strings.Cut(text, "```")
		return text
	}
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	table, hexErr := hex.DecodeString("000000100674656e616e74530000000461636d65")
	if err != nil || hexErr != nil {
		t.Fatal(err, hexErr)
	}
	files := map[string]string{
		"etc/headerglass/amqp": s.url,
		"sources.toml":         strings.ReplaceAll(block("sources.md", "toml"), "@/", "@./"),
		"contract.json":        block("contracts.md", "json"),
		"users":                "alice:" + string(hash) + "\n",
		"headers.bin":          string(table),
		"acme.jsonl":           exportedLine("a"), "monday.jsonl": exportedLine("b"), "tuesday.jsonl": exportedLine("c"),
		"mended.jsonl": exportedLine("d"), "saved.jsonl": exportedLine("e"),
	}
	files["var/spool/hg/messages.bolt"] = contentsOf(t, filepath.Join(storedBy(t, "e44430a"), "spool"))["messages.bolt"]
	t.Chdir(s.dir)
	askedWith(t, stageEnv(s.url), "", "delete", "--queue", "test.queue", "--all", "--yes") // so that there is a last action
	for name, content := range files {
		if os.MkdirAll(filepath.Dir(name), 0o700) != nil || os.WriteFile(name, []byte(content), 0o600) != nil {
			t.Fatal("cannot write", name)
		}
	}
	if err := os.Mkdir("acme", 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"export.zip", "poison.zip", "acme/part.parquet"} {
		if code, said := exporting(t, "acme.jsonl", "--out", name); code != exitOK {
			t.Fatal(said)
		}
	}
	return s
}

// TestNodeManualCommandsRun runs every headerglass command in the README and the manual, which
// include the examples of --help. An explorer must become ready, and read; any other command must succeed.
// It is not parallel, because it changes the working directory.
func TestNodeManualCommandsRun(t *testing.T) {
	testtier.Journey(t)
	commands := documentedCommands(t, documents())
	if len(commands) < 40 {
		t.Fatalf("only %d commands were found", len(commands))
	}
	s := newStage(t)
	for i, c := range commands {
		t.Run(fmt.Sprint(c.where, "/", i), func(t *testing.T) {
			t.Log("headerglass", c.line)
			args := s.args(c.line)
			switch {
			case slices.Contains([]string{"redrive", "move", "delete", "restore", "journal", "query", "export", "publish", "decode", "version", "--version", "help", "completion", "man"},
				args[0]):
				runToEnd(t, stageEnv(s.url), c, args)
			case args[0] == "relay":
				runUntilReady(t, stageEnv(s.relayed), append(args, "--listen-amqp", "127.0.0.1:0"))
			default:
				runUntilReady(t, stageEnv(s.url), args)
			}
		})
	}
}

// TestManual_CurlCommandsRun runs the manual's curl commands against the demo.
func TestManual_CurlCommandsRun(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	var lines []string
	for _, path := range documents() {
		lines = append(lines, regexp.MustCompile(`(?m)^curl .*`).FindAllString(read(t, path), -1)...)
	}
	site, end := startPicking(t, "demo", "--single", "--rate", "0", "--messages", "20")
	defer end()
	sourcesWhen(t, site, "the messages are there", func(s checkedSource) bool { return s.Stored == 20 })
	for _, line := range lines {
		args := stage{}.args(strings.ReplaceAll(line, "http://127.0.0.1:8080", site))
		curl := exec.CommandContext(t.Context(), programs.Need(t, "curl"), append(args[1:], "--fail", "--noproxy", "*")...) // #nosec G204 -- the manual's
		curl.Dir = t.TempDir()
		if out, err := curl.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", line, err, out)
		}
	}
	if len(lines) == 0 {
		t.Error("no curl command was found")
	}
}

func runToEnd(t *testing.T, env environment, c documented, args []string) {
	switch args[0] {
	case "publish", "redrive", "move", "delete", "restore":
		args = append(args, "--yes") // there is no terminal to confirm on
	case "export":
		args = append(args, "--overwrite")
	}
	code, out, errs := runCLIWith(t, env, c.stdin, args...)
	if code != exitOK || (c.stdin != "" && out != c.prints) {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}

func runUntilReady(t *testing.T, env environment, args []string) {
	site, end := startPickingWith(t, env, args...)
	defer end()
	eventual(t, "it is ready", func() bool {
		resp, err := http.Get(site + "/readyz")
		return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
	})

	// A page that needs a login has no example with an exchange.
	if sources, _ := getWhole(site + "/api/sources"); strings.Contains(sources, awaitingConsent) {
		t.Errorf("a source waits for consent: %s", sources)
	}
}
