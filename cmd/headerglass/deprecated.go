package main

import (
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/supervisor"
)

const defaultSpoolSize = 4 << 30

// spoolFlags are the names that release e44430a had for the history flags.
type spoolFlags struct {
	Spool           string    `hidden:"" placeholder:"DIR" help:"--history, with 4GiB and no age limit by default."`
	SpoolSize       *byteSize `hidden:"" placeholder:"SIZE" help:"--history-size."`
	SpoolDropOldest bool      `hidden:"" help:"--history-drop-oldest."`
}

// spoolIgnored reports whether --history names another directory than --spool. That is allowed,
// because b182346 ran with a HEADERGLASS_SPOOL that was left in its environment.
func (c *sourceFlags) spoolIgnored() bool {
	return c.Spool != "" && c.History != "" && filepath.Clean(c.Spool) != filepath.Clean(c.History)
}

func (c *sourceFlags) warnOfIgnoredSpool(w io.Writer) {
	if c.spoolIgnored() {
		_, _ = fmt.Fprintf(w, "headerglass: warning: --spool %q is ignored, because --history is given; "+
			"headerglass replay shows its messages\n", c.Spool)
	}
}

// storage returns the history flags with the spool flags applied to them.
func (c *sourceFlags) storage() (f historyFlags, spooled bool) {
	f = c.historyFlags
	if c.spoolIgnored() || (c.Spool == "" && c.History == "") {
		return f, false
	}
	if c.Spool != "" {
		f.History = c.Spool
	}
	f.HistoryDropOldest = f.HistoryDropOldest || c.SpoolDropOldest
	switch {
	case f.HistorySize != history.DefaultMaxBytes:
	case c.SpoolSize != nil:
		f.HistorySize = *c.SpoolSize
	case c.Spool != "":
		f.HistorySize = defaultSpoolSize
	}
	return f, c.Spool != ""
}

func (c *sourceFlags) checkStorage() error {
	f, _ := c.storage()
	if f.HistorySize != c.HistorySize && f.HistorySize < history.MinMaxBytes {
		return usageError{fmt.Sprintf("--spool-size must be at least %dMiB", history.MinMaxBytes>>20)}
	}
	return f.check()
}

// history returns where and how long the messages of a source are stored. A spool had no age
// limit, and dropped the copies of an exchange only on request.
func (c *sourceFlags) history() supervisor.History {
	f, spooled := c.storage()
	h := f.history()
	h.KeepAll = spooled
	if spooled && h.MaxAge == nil {
		h.MaxAge = new(time.Duration(0))
	}
	return h
}
