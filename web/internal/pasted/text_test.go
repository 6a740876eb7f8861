package pasted

import (
	"encoding/hex"
	"strings"
	"testing"
)

// What tools write of bytes is read as these bytes, also where characters look like bytes.
func TestFromText(t *testing.T) {
	const all = "000000100674656e616e74530000000461636d65"
	for _, tt := range []struct{ name, text, want, how string }{
		{"hex", all, all, Hex},
		{"hex in groups", "0x00000010 0674\n656e 616e 7453", "000000100674656e616e7453", Hex},
		{"xxd", "00000000: 0000 0010 0674 656e 616e 7453 0000 0004  .....tenantS....\n" +
			"00000010: 6163 6d65                                acme\n",
			all, readDump},
		{"xxd, one line", "00000000: 6162 6364  abcd\n", "61626364", readDump},
		{"xxd, a last line that reads as hex", "00000000: 0000 0010 0674 656e 616e 7453 0000 0004  .....tenantS....\n" +
			"00000010: abcd  ab\n",
			"000000100674656e616e745300000004abcd", readDump},
		{"hexdump -C", "00000000  00 00 00 10 06 74 65 6e  61 6e 74 53 00 00 00 04  |.....tenantS....|\n" +
			"00000010  61 63 6d 65                                       |acme|\n" +
			"00000014\n",
			all, readDump},
		{"Wireshark", "0000   00 00 00 10 06 74 65 6e 61 6e 74 53 00 00 00 04   .....tenantS....\n" +
			"0010   61 63 6d 65                                       acme\n",
			all, readDump},
		{"base64", "AAAAEAZ0ZW5hbnRTAAAABGFjbWU=", all, Base64},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b, how, err := fromText(tt.text)
			if got := hex.EncodeToString(b); err != nil || got != tt.want || how != tt.how {
				t.Errorf("%s as %q, %v, want %s as %q", got, how, err, tt.want, tt.how)
			}
		})
	}
	for _, tt := range []struct{ name, text, want string }{
		{"odd", "abc", "3 hex digits, an odd number"},
		{"neither", "not <bytes>", "neither hex nor base64"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b, _, err := fromText(tt.text)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%x, %v", b, err)
			}
		})
	}
}
