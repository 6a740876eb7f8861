package main

import (
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/web/broker"
)

func TestWindow(t *testing.T) {
	t.Parallel()
	type reach struct {
		window   int
		scan     broker.ScanMode
		snapshot bool
	}
	for flags, want := range map[string]reach{
		"":                            {1000, broker.ScanAuto, false},
		"--window auto":               {1000, broker.ScanAuto, false},
		"--window 1000":               {1000, broker.ScanNever, false},
		"--window all":                {1000, broker.ScanWhole, false},
		"--mode snapshot":             {1000, broker.ScanWhole, true},
		"--mode snapshot --window 50": {50, broker.ScanNever, true},
	} {
		var c cli
		parser, err := newParser(&c, nil)
		if err == nil {
			_, err = parser.Parse(expanded(parser, strings.Fields("amqp://broker orders "+flags)))
		}
		if err != nil {
			t.Fatal(err)
		}
		cfg := c.Serve.readings()[0].Broker
		if got := (reach{cfg.Window, cfg.Scan, cfg.Snapshot}); got != want || cfg.Queue != "orders" {
			t.Errorf("%q: %+v of queue %q, want %+v", flags, got, cfg.Queue, want)
		}
	}
}

func expanded(parser *kong.Kong, args []string) []string {
	flags, _ := splitCommandLine(parser.Model, args).expandURL()
	return flags
}

func TestURLFormImpliesPickOnlyOnAPrivatePage(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]bool{
		"amqp://h":                                   true,
		"serve --listen localhost:1 amqp://h":        true,
		"amqp://h q":                                 true,
		"amqp://h --allow-host hg.example":           false,
		"amqp://h --trusted-proxy 10.0.0.0/8":        false,
		"amqp://h --token-file main.go":              false,
		"amqp://h --listen :8080 --allow-anonymous":  false,
		"--amqp amqp://h --queue q --management off": false,
	} {
		var c cli
		parser, err := newParser(&c, nil)
		if err != nil {
			t.Fatal(err)
		}
		args, form := splitCommandLine(parser.Model, strings.Fields(line)).expandURL()
		if _, err := parser.Parse(args); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if form {
			c.Serve.applyURLForm()
		}
		if c.Serve.Pick != want {
			t.Errorf("%s: pick %t", line, c.Serve.Pick)
		}
	}
}
