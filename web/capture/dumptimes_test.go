package capture

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"
)

// emptyHeader is a content header up to its property flags, in hex.
const emptyHeader = "003c00000000000000000000"

func TestDumpTimes_KeepTheirNumber(t *testing.T) {
	cases := map[string]int64{"18446744073709551615": -1, "1.7961156e18": 1796115600e9, "-9223372036854775808": math.MinInt64}
	for _, n := range []int64{-1, -1796115600123, 1796115600, 1796115600123, 1796115600123456, 1796115600123456789} {
		at := time.Unix(n, 0).In(time.FixedZone("CET", 3600))
		cases[fmt.Sprint(n)] = n
		cases[`"`+at.String()+`"`] = n
		cases[`"`+at.Format(time.RFC3339)+`"`] = n
	}

	for written, n := range cases {
		want := fmt.Sprintf("%s0040%016x []", emptyHeader, uint64(n)) // #nosec G115 -- two's complement
		for _, text := range []string{
			managementDump(`{"timestamp":` + written + `}`),
			`{"RoutingKey":"k","Body":"","Timestamp":` + written + `}`,
			`{"timestamp":` + written + `,"routing_keys":["k"],"payload":"","properties":{"timestamp":` + written + `}}`,
		} {
			if got, err := readDump(t, text); err != nil || got != want {
				t.Errorf("%s: got %s, %v, want %s", text, got, err, want)
			}
		}
	}
}

func TestDumpTimes_WarnOfWhatCannotBeKept(t *testing.T) {
	cases := map[string]string{}
	for _, written := range []string{"1.5", "18446744073709551616", "-9223372036854775809", "1e999999", "true", `"soon"`, `"999999999999-01-01"`} {
		cases[managementDump(`{"timestamp":`+written+`}`)] = warnTimestamp
	}
	for _, written := range []string{"-1", "1796115600123", `"1969-12-31T23:59:59Z"`, `"58886-01-01T00:00:00Z"`} {
		cases[`{"RoutingKey":"k","Body":"","XRabtapReceivedTimestamp":`+written+`}`] = warnReceived
	}

	for text, warning := range cases {
		want := emptyHeader + "0000 [in 2 messages, " + warning + "]"
		if got, err := readDump(t, strings.Repeat(text+"\n", 2)); err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", text, got, err, want)
		}
	}
}
