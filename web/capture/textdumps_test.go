package capture

import (
	"errors"
	"strings"
	"testing"
)

func TestTextOfOtherToolsSaysHowToGetAFileThatOpens(t *testing.T) {
	trace := "\n" + strings.Repeat("=", 80) + "\n2027-01-05T15:59:30.881+00:00: Message published\n\nNode:         rabbit@a\n"
	for text, want := range map[string]error{
		trace:                                   errTextTrace,
		strings.ReplaceAll(trace, "\n", "\r\n"): errTextTrace,
		"+" + strings.Repeat("-", 900) + "+\n| routing_key | exchange | message_count | payload |\n":                     errAdminTable,
		"┌" + strings.Repeat("─", 900) + "┐\n│ payload_bytes │ redelivered │ exchange │ routing_key │ message_count │\n": errAdminTable,
		"routing_key\texchange\tmessage_count\tpayload\n":                                                                errAdminTable,
		`// saved: [{"routing_key":"k","message_count":1}]`:                                                              ErrFormat,
		"+----+\n| id |\n": ErrFormat,
	} {
		if _, _, err := readText(t, text); !errors.Is(err, ErrFormat) || err.Error() != want.Error() {
			t.Errorf("%.100q: got %v, want %v", text, err, want)
		}
	}
}
