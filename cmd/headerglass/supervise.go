package main

import (
	"fmt"
	"io/fs"
	"log/slog"
	"runtime/debug"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/contract"
)

// supervisorConfig returns what every command that opens sources has in common.
func supervisorConfig(memory byteSize, std stdio, log *slog.Logger) supervisor.Config {
	return supervisor.Config{
		Memory: int64(memory), Logger: log, Version: buildVersion(debug.ReadBuildInfo()),
		Progress: func(f *capture.File) func() { return watchReading(std.err, f) },
		Hints: supervisor.Hints{
			Memory: fmt.Sprint("--memory ", memory),
			Lake:   "--lake",
			Delay:  "To read such a queue, name it with --queue, or add --accept delay-queue.",
		},
	}
}

// supervisor returns the supervisor of an explorer's sources.
func (f *explorerFlags) supervisor(std stdio, log *slog.Logger, journal string) (_ *supervisor.Supervisor, err error) {
	cfg := supervisorConfig(f.Memory, std, log)
	cfg.BodyLimit = int(f.BodyLimit)
	cfg.Redact = f.Redact.value
	cfg.Journal = journal
	cfg.OfferRelay = new(relayOffers).of
	cfg.Lake = f.Lake
	cfg.LakeMode = fs.FileMode(f.LakeMode)
	if cfg.BodyLimit == 0 {
		cfg.BodyLimit = -1 // to the archive, 0 means its default
	}
	if !f.bodyLimitSet {
		cfg.WholeBodyLimit = wholeBodyLimit
	}
	if cfg.Dialect, err = f.dialect(); err != nil {
		return nil, err
	}
	if cfg.Contract, err = loadContract(f.Contract, log); err != nil {
		return nil, err
	}
	if std.env.get("GOMEMLIMIT") == "" {
		// Evicted segments are most of this process's garbage. A limit near its allowance has them
		// collected early; without one it grows to twice --memory. The program's own 50 MiB of
		// resident code do not count here, and 10 MiB are left for bursts that outrun the collector.
		debug.SetMemoryLimit(int64(f.Memory)*115/100 + 4<<20 + f.budget())
	}
	return supervisor.New(cfg), nil
}

// wholeBodyLimit is RabbitMQ's default max_message_size.
const wholeBodyLimit = 16 << 20

// bodyRemedy says why a body is not stored whole, and how to keep more.
func (f *explorerFlags) bodyRemedy(specs []supervisor.Spec) string {
	const spare = "only up to 16 MiB, and only while --memory has room to spare."
	var first supervisor.Spec
	if len(specs) > 0 {
		first = specs[0]
	}

	switch {
	case f.bodyLimitSet || first.Relay != nil || first.Stored != "":
		return "Raise --body-limit to keep the whole bodies of future messages."
	case len(first.Files) > 0:
		return "If the file has more, headerglass export reads it. This page keeps a body whole " + spare
	}
	return "Without --history, a body is kept whole " + spare
}

// loadContract returns nil if no file is named.
func loadContract(files []string, log *slog.Logger) (archive.Contract, error) {
	if len(files) == 0 {
		return nil, nil
	}
	agreed, err := contract.Load(files...)
	if err != nil {
		return nil, usageError{"--contract: " + err.Error()}
	}
	for _, note := range agreed.Notes() {
		log.Info("contract: " + note)
	}
	for _, warning := range agreed.Warnings() {
		log.Warn("contract: " + warning)
	}
	return agreed, nil
}
