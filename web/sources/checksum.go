package sources

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// Links that users have saved from earlier releases name their message by the CRC-32C of its content header and its
// stored body, in hexadecimal.
const checksumLength = 8

func isChecksum(text string) bool {
	return len(text) == checksumLength && strings.Trim(text, "0123456789abcdef") == ""
}

func checksumOf(m archive.Message) string { return checksum(m.Header().Payload(), m.Body()) }

func checksum(header, body []byte) string {
	table := crc32.MakeTable(crc32.Castagnoli)
	return fmt.Sprintf("%08x", crc32.Update(crc32.Checksum(header, table), table, body))
}

// checksumsOf also returns those of the earlier deliveries of m. A quorum queue adds a count to a message that it
// delivers again, and raises it each time.
func checksumsOf(m archive.Message) []string {
	const mostDeliveries = 100
	const countBytes = 8

	sums := []string{checksumOf(m)}
	header := slices.Clone(m.Header().Payload())
	table, _ := m.HeaderTable()
	start := m.Header().HeaderTableOffset()

	var unstamped []byte
	for field, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
		if err != nil {
			return sums
		}
		if !stamps.Named(field.Name) {
			unstamped = append(unstamped, table[field.Offset:field.End]...)
			continue
		}

		count, _ := field.Value.Uint64()
		repeated := len(sums) > mostDeliveries+1 // a queue stamps two counts at most
		if field.Value.Tag() != 'l' || count > mostDeliveries || repeated {
			continue
		}
		for earlier := count; earlier > 0; earlier-- {
			binary.BigEndian.PutUint64(header[start+field.End-countBytes:], earlier-1)
			sums = append(sums, checksum(header, m.Body()))
		}
	}
	if !hasStamps(m) {
		return sums
	}

	before, after := header[:start], header[start+len(table):]
	length := binary.BigEndian.AppendUint32(nil, uint32(len(unstamped))) // #nosec G115 -- shorter than the table
	sums = append(sums, checksum(slices.Concat(before, length, unstamped, after), m.Body()))
	if len(unstamped) == 0 { // the first delivery may have had no table
		binary.BigEndian.PutUint16(before[wire.ContentHeaderFixed-2:], m.Header().Flags()&^wire.FlagHeaders)
		sums = append(sums, checksum(slices.Concat(before, after), m.Body()))
	}
	return sums
}
