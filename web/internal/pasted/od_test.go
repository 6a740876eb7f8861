package pasted

import (
	"errors"
	"strings"
	"testing"
)

func TestFromTextReadsOdAndPlainHexdump(t *testing.T) {
	want := "\x00\x00\x00\x4d\x01kS\x00\x00\x00\x46" + strings.Repeat("a", 70)

	for command, text := range map[string]string{
		"hexdump": `
0000000 0000 4d00 6b01 0053 0000 6146 6161 6161
0000010 6161 6161 6161 6161 6161 6161 6161 6161
*
0000050 0061
0000051`,
		"od": `
0000000 000000 046400 065401 000123 000000 060506 060541 060541
0000020 060541 060541 060541 060541 060541 060541 060541 060541
*
0000120 000141
0000121`,
		"od -x": `
0000000 0000 4d00 6b01 0053 0000 6146 6161 6161
0000020 6161 6161 6161 6161 6161 6161 6161 6161
*
0000120 0061
0000121`,
		"od -tx1": `
0000000 00 00 00 4d 01 6b 53 00 00 00 46 61 61 61 61 61
0000020 61 61 61 61 61 61 61 61 61 61 61 61 61 61 61 61
*
0000120 61
0000121`,
		"od -tx1z": `
0000000 00 00 00 4d 01 6b 53 00 00 00 46 61 61 61 61 61  >...M.kS...Faaaaa<
0000020 61 61 61 61 61 61 61 61 61 61 61 61 61 61 61 61  >aaaaaaaaaaaaaaaa<
*
0000120 61                                               >a<
0000121`,
	} {
		if got, _, err := fromText(text); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", command, got, err, want)
		}
	}
}

func TestFromTextDoesNotTakeOffsetsForBytes(t *testing.T) {
	for _, text := range []string{"0000000   0   0   0   0\n0000004\n", "0000000 00 00\n0000004\n", "0000000 00\n*\nfffffff\n"} {
		if got, _, err := fromText(text); !errors.Is(err, ErrUnknownNotation) {
			t.Errorf("%q: got %x, %v, want an unknown notation", text, got, err)
		}
	}
}

func TestFromTextReadsADumpWithOtherWhiteSpace(t *testing.T) {
	const dump = "00000000  61 62  |ab|\n00000002  63 64  |cd|\n00000004\n"

	for _, text := range []string{strings.ReplaceAll(dump, " ", "\u00a0"), strings.ReplaceAll(dump, "\n", "\r")} {
		if got, _, err := fromText(text); err != nil || string(got) != "abcd" {
			t.Errorf("%q: got %q, %v, want abcd", text, got, err)
		}
	}
}
