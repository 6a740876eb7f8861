package main

import (
	"fmt"
	"strconv"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/web/broker"
)

// window is the value of --window: a number, all, or auto, which is also the zero value.
type window struct {
	messages int
	all      bool
}

// Decode reads a window, which a config file may give as a number.
func (w *window) Decode(ctx *kong.DecodeContext) error {
	token, err := ctx.Scan.PopValue("window")
	if err != nil {
		return err
	}
	text := fmt.Sprint(token.Value)
	n, err := strconv.ParseInt(text, 0, 32)
	switch {
	case text == "auto" || text == "all":
		*w = window{all: text == "all"}
	case err != nil || n < 1 || n > broker.MaxWindow:
		return fmt.Errorf("the window must be auto, all, or 1 to %d messages, not %q", broker.MaxWindow, text)
	default:
		*w = window{messages: int(n)}
	}
	return nil
}

// apply sets how far cfg peeks. A snapshot reads the whole queue unless a number limits it.
func (w window) apply(cfg *broker.Config) {
	switch cfg.Window = broker.DefaultWindow; {
	case w.messages > 0:
		cfg.Window = w.messages
	case w.all || cfg.Snapshot:
		cfg.Scan = broker.ScanWhole
	default:
		cfg.Scan = broker.ScanAuto
	}
}
