package capture

import (
	"bytes"
	"context"
	"io/fs"
	"slices"
)

// Format is the kind of a file or directory.
type Format uint8

// The formats that can be read. JSON and captures may be compressed with gzip or zstd.
const (
	JSONL     Format = iota + 1 // the explorer's export, a message a line, or another tool's JSON
	Zip                         // the explorer's export: a folder for each message
	Pcap                        // a capture in libpcap's own format
	Pcapng                      // a capture as Wireshark writes it, or the explorer's export
	Parquet                     // rows of messages: the explorer's export, or what was made of it
	unzipped                    // the directories of a zip export
	dumpDir                     // what rabbitmq-dump-queue writes
	rabtapDir                   // what rabtap --saveto writes
)

// input describes a format. It has sniff if it is a file, and sniffDir if it is a directory.
type input struct {
	name     string
	fromEnd  bool // it cannot be read from a pipe or through a decompressor
	sniff    func(head []byte) bool
	sniffDir func(dir fs.FS) bool
	read     func(context.Context, *File, *streams, Config) error
}

// inputs is the table of formats, by their numbers. Every command and page that reads messages goes
// through it.
func inputs() []input {
	return []input{
		0:       {name: "unknown"},
		JSONL:   {name: "jsonl", sniff: isJSON, read: readLines},
		Zip:     {name: "zip", fromEnd: true, sniff: magic("PK\x03\x04", "PK\x05\x06"), read: readZip},
		Pcapng:  {name: "pcapng", sniff: magic("\x0a\x0d\x0d\x0a"), read: readCapture},
		Parquet: {name: "parquet", fromEnd: true, sniff: magic("PAR1"), read: readRows},
		Pcap: {name: "pcap", read: readCapture, // microseconds and nanoseconds, in both byte orders
			sniff: magic("\xa1\xb2\xc3\xd4", "\xd4\xc3\xb2\xa1", "\xa1\xb2\x3c\x4d", "\x4d\x3c\xb2\xa1")},
		unzipped:  {name: "unzipped export", sniffDir: isUnzipped, read: readUnzipped},
		dumpDir:   {name: "rabbitmq-dump-queue", sniffDir: isDumpDir, read: readDumpDir},
		rabtapDir: {name: "rabtap", sniffDir: isRabtapDir, read: readRabtapDir},
	}
}

func (f Format) input() input {
	if all := inputs(); int(f) < len(all) {
		return all[f]
	}
	return Format(0).input()
}

func (f Format) String() string { return f.input().name }

func magic(prefixes ...string) func([]byte) bool {
	return func(head []byte) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return bytes.HasPrefix(head, []byte(p)) })
	}
}

// firstFormat returns 0 if no format fits.
func firstFormat(fits func(input) bool) Format {
	return Format(max(slices.IndexFunc(inputs(), fits), 0)) // #nosec G115 -- an index of the table
}

func formatOf(head []byte) Format {
	return firstFormat(func(in input) bool { return in.sniff != nil && in.sniff(head) })
}

func formatOfDir(dir fs.FS) Format {
	return firstFormat(func(in input) bool { return in.sniffDir != nil && in.sniffDir(dir) })
}
