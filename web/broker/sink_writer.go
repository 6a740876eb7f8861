package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Writer takes deliveries as an *archive.Writer does. Its methods are called for one delivery at a time, on
// the goroutine that reads the connection, so the broker sends no more while one of them blocks.
type Writer interface {
	Begin(d *wire.Delivery, received time.Time)
	Body(chunk []byte)
	Commit() (seq uint64)
	Abort()
}

func (cfg *Config) writer() Writer {
	if cfg.Writer != nil {
		return cfg.Writer
	}
	return cfg.Archive.Writer()
}

// readsOnce reports whether no message can be delivered twice, so that none needs a fingerprint.
func (cfg *Config) readsOnce() bool { return cfg.Writer != nil && cfg.Snapshot && cfg.ExitOnError }
