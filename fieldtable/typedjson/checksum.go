package typedjson

import (
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"strconv"
	"strings"
)

const checksumPrefix = "crc32:"

// Checksum is a member that tells whether the bytes of an exported message were edited. Anyone can recompute it, so it
// does not prove authenticity. The zero value stands for a line that has none.
type Checksum struct {
	sum   uint32
	known bool
}

// HeaderChecksum covers the properties of a content header. It leaves out the body size, which changes with the body.
func HeaderChecksum(payload []byte) Checksum {
	const flagsAt = 12
	return BodyChecksum(payload[min(flagsAt, len(payload)):])
}

// BodyChecksum covers the stored part of a body.
func BodyChecksum(body []byte) Checksum { return Checksum{crc32.ChecksumIEEE(body), true} }

// IsZero reports whether the line has no checksum.
func (c *Checksum) IsZero() bool { return !c.known }

// UnmarshalJSON takes a value of an unknown form for no checksum.
func (c *Checksum) UnmarshalJSON(text []byte) error {
	digits, ok := strings.CutPrefix(strings.ToLower(strings.Trim(string(text), `" `)), checksumPrefix)
	if sum, err := strconv.ParseUint(digits, 16, 32); ok && err == nil {
		*c = Checksum{uint32(sum), true}
	}
	return nil
}

func appendChecksum(dst []byte, c Checksum) []byte {
	var sum [crc32.Size]byte
	binary.BigEndian.PutUint32(sum[:], c.sum)

	dst = append(dst, `"`+checksumPrefix...)
	return append(hex.AppendEncode(dst, sum[:]), '"')
}
