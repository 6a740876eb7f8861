package main

import (
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/web/history"
)

// The keys that configuration files of release b182346 may have for a history. No flag has these names.
const (
	spoolKey           = "spool"
	spoolSizeKey       = "spool-size"
	spoolDropOldestKey = "spool-drop-oldest"
)

const defaultSpoolSize = 4 << 30

// spoolKeys has the values of those keys.
type spoolKeys struct {
	dir        string
	size       *byteSize
	dropOldest bool
}

// cutSpoolKeys returns a table without the keys, and their values. A key that it lacks keeps its value from inherited.
func cutSpoolKeys(table map[string]any, inherited spoolKeys) (rest map[string]any, keys spoolKeys, err error) {
	keys = inherited
	if dir, ok := table[spoolKey]; ok {
		keys.dir = flagText(dir)
	}
	if size, ok := table[spoolSizeKey]; ok {
		keys.size = new(byteSize)
		if err := keys.size.UnmarshalText([]byte(flagText(size))); err != nil {
			return nil, keys, fmt.Errorf("%s: %w", spoolSizeKey, err)
		}
	}
	if drop, ok := table[spoolDropOldestKey]; ok {
		text := flagText(drop)
		if text != "true" && text != "false" {
			return nil, keys, fmt.Errorf("%s must be true or false", spoolDropOldestKey)
		}
		keys.dropOldest = text == "true"
	}

	rest = maps.Clone(table)
	maps.DeleteFunc(rest, func(key string, _ any) bool {
		return key == spoolKey || key == spoolSizeKey || key == spoolDropOldestKey
	})
	return rest, keys, nil
}

// refuseSpoolVariables keeps a drain from starting without the storage that its environment names.
func refuseSpoolVariables(env environment) error {
	for _, suffix := range []string{"", "_SIZE", "_DROP_OLDEST"} {
		if name := envPrefix + "_SPOOL" + suffix; env.get(name) != "" {
			return usageError{fmt.Sprintf("%s is no longer read: set %s_HISTORY%s instead; see headerglass help upgrading", name, envPrefix, suffix)}
		}
	}
	return nil
}

// spoolIgnored reports whether --history names another directory than the key spool.
func (c *sourceFlags) spoolIgnored() bool {
	return c.spool.dir != "" && c.History != "" && filepath.Clean(c.spool.dir) != filepath.Clean(c.History)
}

func (c *sourceFlags) warnOfIgnoredSpool(w io.Writer) {
	if c.spoolIgnored() {
		_, _ = fmt.Fprintf(w, "headerglass: warning: spool = %q in --config is ignored, because --history is given; "+
			"headerglass replay shows its messages\n", c.spool.dir)
	}
}

// storage returns the history flags with the spool keys applied to them.
func (c *sourceFlags) storage() (f historyFlags, spooled bool) {
	f = c.historyFlags
	spooled = c.spool.dir != ""
	if c.spoolIgnored() || (!spooled && c.History == "") {
		return f, false
	}

	if spooled {
		f.History = c.spool.dir
	}
	f.HistoryDropOldest = f.HistoryDropOldest || c.spool.dropOldest
	switch {
	case f.HistorySize != history.DefaultMaxBytes:
	case c.spool.size != nil:
		f.HistorySize = *c.spool.size
	case spooled:
		f.HistorySize = defaultSpoolSize
	}
	return f, spooled
}

func (c *sourceFlags) checkStorage() error {
	f, _ := c.storage()
	if f.HistorySize != c.HistorySize && f.HistorySize < history.MinMaxBytes {
		return usageError{fmt.Sprintf("%s must be at least %dMiB", spoolSizeKey, history.MinMaxBytes>>20)}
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
