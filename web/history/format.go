package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
)

// newerError says that a file has a format number that this version does not know.
type newerError struct {
	file   string
	format uint64
}

func (e newerError) Error() string {
	return fmt.Sprintf("%s has format %d: it was written by a newer version, so upgrade headerglass", e.file, e.format)
}

// checkFormats refuses a history with any file of a newer format. It runs before the directory is
// locked, because locking writes. Other errors are left to the code that needs the file.
func checkFormats(d disk) error {
	names, _ := d.names()
	for _, name := range names {
		_, log := parseLogName(name)
		_, sealed := parseSealedName(name)
		if name == manifestFile {
			if _, err := readManifest(d); errors.As(err, new(newerError)) {
				return err
			}
		} else if log || sealed || name == keyFile {
			if n := formatOf(d, name); n > format {
				return newerError{name, uint64(n)}
			}
		}
	}
	return nil
}

// formatOf returns the format number in a file's header, or 0 if the header is damaged. The magic,
// the number and the checksum keep their offsets in every format, so that damage to the number does
// not pass for a newer version.
func formatOf(d disk, name string) uint32 {
	f, err := d.view(name)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()
	b := make([]byte, headerBytes)
	if readFull(f, b, 0) != nil {
		return 0
	}
	return headerFormat(b)
}

func headerFormat(b []byte) uint32 {
	if len(b) != headerBytes || !bytes.Equal(b[:8], magic()) ||
		binary.LittleEndian.Uint32(b[headerBytes-4:]) != checksum(0, b[:headerBytes-4]) {
		return 0
	}
	return binary.LittleEndian.Uint32(b[8:])
}
