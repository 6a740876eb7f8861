package main

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/capture"
)

// maxDecodeInput bounds what decode reads into memory, in bytes. A field table lives in one frame,
// and the largest frame that any broker is known to send is far below this.
const maxDecodeInput = 64 << 20

type decodeCmd struct {
	Dialect string `default:"lenient" help:"How to read the type tags of headers. The default, ${default}, suits RabbitMQ. The choices are ${enum}." enum:"${dialects}"`
	Format  string `default:"text"    help:"Output format: text or json."                                                                                             enum:"text,json"`
	Input   string `default:"auto"    help:"Input encoding: auto, hex, base64 or binary. auto also reads hexdumps, and byte arrays printed by Python, Java or Go." enum:"auto,hex,base64,binary"`
	File    string `default:"-"       help:"File to read, or - for standard input."                                                                                                                                                                              arg:"" optional:""`
}

// Help is what decode --help says beyond its flags.
func (c *decodeCmd) Help() string {
	return "Exit codes: 0 if the table is valid, 1 if it is damaged or the input is empty, 2 if the input cannot be read, 3 if the output cannot be written."
}

// Run prints the table and returns exit code 1 if any part of it is damaged.
func (c *decodeCmd) Run(std stdio) error {
	d, err := fieldtable.DialectByName(c.Dialect)
	if err != nil {
		return usageError{err.Error()}
	}
	raw, err := readInput(c.File, std.in)
	if err != nil {
		return usageError{err.Error()}
	}
	encoded, err := parseInput(raw, c.Input)
	if err != nil {
		return usageError{err.Error()}
	}
	if encoded, err = web.FindTable(encoded, d); err != nil {
		return usageError{err.Error()}
	}
	t := fieldtable.ViewPrefix(encoded, d)
	var dst []byte
	if c.Format == "json" {
		dst = append(typedjson.AppendDecode(nil, t), '\n')
	} else if len(encoded) > 0 {
		dst = typedjson.AppendText(nil, t)
	}
	if _, err := std.out.Write(dst); err != nil {
		fmt.Fprintln(std.err, "headerglass: the output could not be written:", seen(err))
		return exitCode(exitOutput)
	}
	if len(encoded) == 0 {
		printNotes(std.err, []string{"the input is empty"})
		return exitCode(exitFailed)
	}
	if t.Valid() != nil {
		c.offerOthers(std.err, encoded)
		return exitCode(exitFailed)
	}
	return nil
}

// offerOthers names the dialects under which a table that the chosen one could not read makes
// sense.
func (c *decodeCmd) offerOthers(w io.Writer, encoded []byte) {
	var names []string
	for _, d := range fieldtable.ExactDialects(encoded) {
		names = append(names, d.Name())
	}
	if len(names) > 0 {
		fmt.Fprintf(
			w,
			"headerglass: %s cannot read all of this table; it reads whole as: %s\n",
			c.Dialect,
			strings.Join(names, ", "),
		)
	}
}

func readInput(file string, stdin io.Reader) ([]byte, error) {
	in := stdin
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	raw, err := io.ReadAll(io.LimitReader(in, maxDecodeInput+1))
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	if len(raw) > maxDecodeInput {
		return nil, fmt.Errorf("the input is larger than %d bytes: too large for a field table", maxDecodeInput)
	}
	return raw, nil
}

// parseInput turns what was given into the bytes of the table.
func parseInput(raw []byte, form string) (_ []byte, err error) {
	if form == "auto" {
		if raw, err = capture.Decompress(raw, maxDecodeInput); err != nil {
			return nil, err
		}
		if text, err := spelled.Text(raw); err == nil && len(withoutSpace(text)) == 0 {
			return nil, nil
		}
		return web.ParseNotation(raw)
	}
	if form != "binary" {
		text, err := spelled.Text(raw)
		if err != nil {
			return nil, fmt.Errorf("the input is not %s: %w", form, err)
		}
		raw = bytes.Trim(bytes.TrimSpace(text), `"'`)
	}
	switch form {
	case "hex":
		packed := withoutSpace(raw)
		out := make([]byte, hex.DecodedLen(len(packed)))
		if _, err := hex.Decode(out, packed); err != nil {
			return nil, fmt.Errorf("the input is not hex: %w", err)
		}
		return out, nil
	case "base64":
		return web.ParseBase64(raw)
	}
	return raw, nil
}

func asciiSpace(b byte) bool { return b < 0x80 && unicode.IsSpace(rune(b)) }

func withoutSpace(raw []byte) []byte {
	out := make([]byte, 0, len(raw))
	for _, b := range raw {
		if !asciiSpace(b) {
			out = append(out, b)
		}
	}
	return out
}
