package web

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseNotation_SaysWhatToDoWithJSON(t *testing.T) {
	for text, want := range map[string]string{
		`{"tenant": "acme"}`:                            "a field table is expected as bytes, hex or base64",
		`{"payload": "", "payload_encoding": "string"}`: "read it with query",
	} {
		if _, err := ParseNotation([]byte(text)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
