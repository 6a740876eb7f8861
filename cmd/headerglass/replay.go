package main

import (
	"context"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
)

type replayCmd struct {
	Files  []string `arg:"" name:"file" help:"Exports (jsonl, zip, pcapng, parquet), Parquet files from DuckDB or Spark, packet captures (pcap, pcapng) and history directories. All files but zip and Parquet may be gzipped. A hyphen (-) means standard input."`
	Single bool     `help:"Treat all files as one file, in the order in which you name them. By default, each file's messages are numbered separately."`

	explorerFlags
}

// Run shows what is in the files until a signal arrives. A file that is of no known kind ends it
// before anything is shown; damage in a file ends only the reading of that file, and makes the exit
// code 1.
func (c *replayCmd) Run(ctx context.Context, std stdio) error {
	specs, err := supervisor.Inputs(c.Files)
	if err != nil {
		return err
	}
	if c.Single && len(specs) > 1 {
		if slices.ContainsFunc(specs, func(s supervisor.Spec) bool { return s.Stored != "" }) {
			return usageError{"--single combines files, not histories: export the histories first, or leave out --single"}
		}
		specs = []supervisor.Spec{{Files: c.Files}}
	}

	stdin, err := openStdin(ctx, c.Files, std.in)
	if err != nil {
		return err
	}
	defer func() { _ = stdin.Close() }()
	for i := range specs {
		specs[i].MayBeEmpty = len(c.Files) > 1
		if slices.Contains(specs[i].Files, "-") {
			specs[i].Stdin = stdin
		}
	}

	err = c.explore(ctx, std, exploration{specs: specs, single: "replay --single reads all files into one source"})
	if errors.Is(err, context.Canceled) { // the signal came before the first bytes of the pipe
		return nil
	}
	return err
}
