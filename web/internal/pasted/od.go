package pasted

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strconv"
	"strings"
)

const octal, hexadecimal = 8, 16

// odDump matches what od and plain hexdump print: offsets of seven digits, and the length on the last line.
var odDump = regexp.MustCompile(`^\s*0{7} (?s:.*)\n\s*[[:xdigit:]]{7}\s*$`)

// fromOd reads an [odDump]. od counts offsets in octal, and hexdump in hex.
func fromOd(text string) ([]byte, error) {
	for _, base := range []int{octal, hexadecimal} {
		if data, ok := odLines(text, base); ok {
			return data, nil
		}
	}
	return nil, ErrUnknownNotation
}

func odLines(text string, offsetBase int) (data []byte, ok bool) {
	var previous []byte
	repeats := false

	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, ">") // the same bytes as characters
		groups := strings.Fields(line)
		if len(groups) == 0 {
			continue
		}
		if groups[0] == "*" {
			repeats = len(previous) > 0
			continue
		}

		offset, err := strconv.ParseInt(groups[0], offsetBase, 32)
		if err != nil || offset > MaxBytes {
			return nil, false
		}
		for repeats && len(data) < int(offset) {
			data = append(data, previous...)
		}
		repeats = false

		if len(groups) == 1 && len(data) > int(offset) { // an odd length is padded to a word
			data = bytes.TrimSuffix(data, []byte{0})
		}
		if previous, ok = odGroups(groups[1:]); !ok || len(data) != int(offset) {
			return nil, false
		}
		data = append(data, previous...)
	}
	return data, true
}

// odGroups reads bytes in hex, and the 16-bit words of a little-endian machine in hex or octal.
func odGroups(groups []string) (data []byte, ok bool) {
	formats := map[int]struct{ base, size int }{
		len("ff"):     {hexadecimal, 1},
		len("ffff"):   {hexadecimal, 2},
		len("177777"): {octal, 2},
	}

	for _, group := range groups {
		format, known := formats[len(group)]
		n, err := strconv.ParseUint(group, format.base, 16)
		if !known || err != nil {
			return nil, false
		}
		data = append(data, binary.LittleEndian.AppendUint64(nil, n)[:format.size]...)
	}
	return data, true
}
