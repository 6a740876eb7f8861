package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/web/sources"
)

// parseServe parses a command line and returns the sources that it names, each in a few words.
func parseServe(env environment, args ...string) (c cli, list []string, err error) {
	parser, err := newParser(&c, env)
	if err != nil {
		return c, nil, err
	}
	kctx, err := parser.Parse(args)
	if err != nil {
		return c, nil, err
	}
	all, err := c.Serve.all(kctx, env, func(*sourceFlags) {})
	if err == nil {
		sup := supervisor.New(supervisor.Config{Memory: 1 << 30})
		defer sup.Close()
		err = sup.StartAll(all)
	}
	for _, one := range all {
		b := one.Broker
		name := cmp.Or(one.Name, sources.Name(b.Queue+b.Exchange))
		list = append(list, fmt.Sprintf("%s: %s %s%s of %s window %d", name, b.Mode,
			b.Queue, b.Exchange, b.URL, b.Window))
	}
	return c, list, err
}

func writeConfig(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "estate.toml")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// What stands at the top of the file holds for every source, what stands in its table for that one,
// and flags win over both.
func TestConfig(t *testing.T) {
	t.Parallel()
	name := writeConfig(t, `
amqp = "amqp://a"
window = 50
memory = "64MiB"

[[source]]
name = "dead"
queue = "orders.dlq"

[[source]]
queue = ["a/b", "c"]
amqp = "amqp://b"
mode = "drain"
accept-loss = true

[[source]]
exchange = "audit"
binding = ["#"]
`)
	for _, tt := range []struct {
		name string
		args []string
		want string
	}{
		{"the file", nil, "dead: peek orders.dlq of amqp://a window 50; a-b: drain a/b of amqp://b window 50; " +
			"c: drain c of amqp://b window 50; audit: copy audit of amqp://a window 50"},
		{"a flag", []string{"--window", "7"}, "dead: peek orders.dlq of amqp://a window 7; " +
			"a-b: drain a/b of amqp://b window 7; c: drain c of amqp://b window 7; audit: copy audit of amqp://a window 7"},
		{"one more", []string{"--queue", "q"}, "dead: peek orders.dlq of amqp://a window 50; " +
			"a-b: drain a/b of amqp://b window 50; c: drain c of amqp://b window 50; " +
			"audit: copy audit of amqp://a window 50; q: peek q of amqp://a window 50"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, list, err := parseServe(nil, append([]string{"--config", name}, tt.args...)...)
			if got := strings.Join(list, "; "); err != nil || got != tt.want {
				t.Errorf("%s, %v, want %s", got, err, tt.want)
			}
			if c.Serve.Memory != 64<<20 {
				t.Errorf("memory %v", c.Serve.Memory)
			}
		})
	}
}

func TestConfigTakesADateTimeAsAnOffset(t *testing.T) {
	t.Parallel()
	const at = "2026-12-25T14:05:00+01:00"
	for _, text := range []string{"stream = 'events'\noffset = " + at, "[[source]]\nstream = 'events'\noffset = " + at} {
		_, list, err := parseServe(nil, "--amqp", "amqp://127.0.0.1:1", "--config", writeConfig(t, text))
		if err != nil || len(list) != 1 {
			t.Errorf("%s: got %q, %v", text, list, err)
		}
	}
}

// What a file says wrongly is told in a sentence.
func TestWrongConfig(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, text, want string }{
		{"an unknown key", "memori = '1MiB'", `unknown key "memori"; did you mean "memory"?`},
		{"an unknown key of a source", "[[source]]\nqueu = 'q'", `source 1: unknown key "queu"; did you mean "queue"?`},
		{"a flag that is no source's", "[[source]]\nname='a'\nqueue='q'\nmemory='1MiB'", `source "a": unknown key "memory"`},
		{"two of one name", "[[source]]\nqueue='q'\n[[source]]\nname='q'\nqueue='r'", `two sources are named q`},
		{"one name for two", "[[source]]\nname='a'\nqueue=['q','r']", "name requires exactly one source, but this table has 2"},
		{"an unfit name", "[[source]]\nname='a/b'\nqueue='q'", "only letters, digits and -._"},
		{"a name for a pattern", "[[source]]\nname='a'\nqueue='q*'\nmanagement='http://h'", `the pattern "q*" can match several`},
		{"nothing to read", "[[source]]\nname='a'", `source "a": no source given`},
		{"a value that is none", "[[source]]\nqueue='q'\nwindow='many'", "source 1: --window"},
		{"no TOML", "source = [", "--config "},
		{"a source that is not a table", "source = 'q'", "put [[source]]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, _, err := parseServe(nil, "--config", writeConfig(t, tt.text)); err == nil ||
				!strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v, want %s", err, tt.want)
			}
		})
	}
}
