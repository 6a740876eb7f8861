package main

import (
	"fmt"
	"path/filepath"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/broker"
)

// sharedStateDir returns the directory that has the default journal, or "" if env names no state directory.
func sharedStateDir(env environment) string {
	journal, err := journalFlag{}.journalDir(env)
	if err != nil {
		return ""
	}
	return filepath.Dir(journal)
}

// watchDeliveryLimits has refusals remembered, and drops counted for AfterRun.
func (f *brokerSource) watchDeliveryLimits(cfg *broker.Config, env environment) {
	f.dropped = new(atomic.Int64)
	cfg.StateDir = sharedStateDir(env)
	cfg.OnLastDelivery = func() { f.dropped.Add(1) }
}

// AfterRun is kong's hook. It fails a command whose reading has dropped messages, but only after the output is
// written, since that may be their last copy.
func (f *brokerSource) AfterRun() error {
	if f.dropped == nil || f.dropped.Load() == 0 {
		return nil
	}
	return fmt.Errorf("this read was the last delivery of %s, which the broker has now dropped or dead-lettered",
		plural.Of(f.dropped.Load(), "message"))
}
