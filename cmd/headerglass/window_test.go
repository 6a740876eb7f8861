package main

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker"
)

func TestWindow(t *testing.T) {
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
		parser, err := newParser(&c)
		if err == nil {
			_, err = parser.Parse(expandURL(strings.Fields("amqp://broker orders " + flags)))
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
