package capture

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const (
	warnTimestamp = "timestamp is neither a whole number of 64 bits nor a time such as 2026-12-25T14:05:01Z, so it is left out"
	warnReceived  = "the time of receipt is not a time from 1970 to 2200, so another is used"

	secondsPerDay = 24 * 60 * 60
)

// takeTimestamp reads the property of this name. Publishers put any number there, such as milliseconds or -1, and
// brokers pass it on. So the number is kept in whatever unit it has, and no value refuses the dump.
func (m *dumped) takeTimestamp(member string) {
	bits, ok := timestampBits(fmt.Sprint(m.properties[member]))
	if !ok {
		m.warnings = append(m.warnings, warnTimestamp)
	}
	if !ok || bits == 0 {
		delete(m.properties, member)
		return
	}

	m.timestamp = bits
	m.properties[member] = json.Number("1") // see encodeProperties
}

// encodeProperties fills in the timestamp afterwards, because encode.Properties leaves out a negative one.
func (m *dumped) encodeProperties() []wire.Property {
	properties := encode.Properties(m.properties)
	for i, p := range properties {
		if p.Form() == wire.FormTimestamp {
			properties[i].Raw = binary.BigEndian.AppendUint64(nil, m.timestamp)
		}
	}
	return properties
}

// timestampBits reads a time or a number. What a client sent as -1, RabbitMQ writes as 18446744073709551615.
func timestampBits(text string) (bits uint64, ok bool) {
	const longestText, precision = 64, 256
	if len(text) > longestText {
		return 0, false
	}
	if seconds, isTime := unixSeconds(text); isTime {
		return uint64(seconds), true // #nosec G115 -- two's complement, as clients send it
	}

	number, _, err := big.ParseFloat(text, 10, precision, big.ToZero) // some tools write 1.7e18
	if err != nil || !number.IsInt() {
		return 0, false
	}
	if signed, accuracy := number.Int64(); accuracy == big.Exact {
		return uint64(signed), true // #nosec G115 -- as above
	}

	bits, accuracy := number.Uint64()
	return bits, accuracy == big.Exact
}

// unixSeconds reads a time of any year. A tool that takes milliseconds for seconds writes a year such as 58886, which
// package time prints but does not parse. The calendar repeats every 400 years, so a year near 2000 is parsed instead.
func unixSeconds(text string) (seconds int64, ok bool) {
	const (
		baseYear     = 2000
		cycleYears   = 400
		cycleSeconds = 146_097 * secondsPerDay
		yearDigits   = 4
	)
	digits, rest, _ := strings.Cut(strings.TrimPrefix(text, "-"), "-")
	year, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || len(digits) < yearDigits {
		return 0, false
	}
	if strings.HasPrefix(text, "-") {
		year = -year
	}

	at, ok := parseTime(fmt.Sprintf("%d-%s", baseYear+year%cycleYears, rest))
	if !ok {
		return 0, false
	}

	total := big.NewInt(year/cycleYears - baseYear/cycleYears)
	total.Mul(total, big.NewInt(cycleSeconds))
	total.Add(total, big.NewInt(at.Unix()))
	seconds = total.Int64()

	// Go's tools write the zero time, in some zone, for a timestamp that is not set.
	if zero := (time.Time{}).Unix(); seconds > zero-secondsPerDay && seconds < zero+secondsPerDay {
		seconds = 0
	}
	return seconds, total.IsInt64()
}

// parseTime also reads what time.Time's String method writes for rabbitmq-dump-queue. Its name of the zone adds nothing.
func parseTime(text string) (time.Time, bool) {
	withoutZoneName := text[:max(strings.LastIndex(text, " "), 0)]
	if at, err := time.Parse("2006-01-02 15:04:05 -0700", withoutZoneName); err == nil {
		return at, true
	}
	return spelled.Time(text, time.UTC)
}

// takeReceived reads the time at which the other tool received the message.
func (m *dumped) takeReceived(value any) {
	if isUnset(value) {
		return
	}

	at, ok := parseTime(fmt.Sprint(value))
	if !ok {
		m.warnings = append(m.warnings, warnReceived)
	}
	m.received = at
}

// normalizeReceived replaces a time of receipt that is unknown, or that an archive cannot keep, with the present.
func (m *dumped) normalizeReceived() (known bool) {
	if checkReceived(m.received) == nil {
		return true
	}

	if !m.received.IsZero() {
		m.warnings = append(m.warnings, warnReceived)
	}
	m.received = time.Now()
	return false
}
