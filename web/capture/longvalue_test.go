package capture

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// Wherever a string is cut into pieces, it means what encoding/json and encoding/base64 make of the whole.
func TestALongValueDoesNotDependOnItsPieces(t *testing.T) {
	t.Parallel()
	alphabets := [][]string{
		{"a", "ä", "😀", `\\`, `\"`, `\n`, `\u00e4`, `\ud83d\ude00`, `\uD83D`, `\ude00`, "u", "d83d"},
		{"AAAA", "YWJj", `\/\/\/\/`, `Y\r\nWJj`, `\u0041AAA`, "AAAA", "YWJj", "AAAA", "YWJj", "YQ==", "A"},
	}

	for seed := range uint64(testtier.Pick[uint16](2000, 50_000)) {
		random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- seeded
		alphabet := alphabets[seed%2]
		var raw []byte
		for range random.IntN(20) {
			raw = append(raw, alphabet[random.IntN(len(alphabet))]...)
		}

		var text string
		if err := json.Unmarshal([]byte(`"`+string(raw)+`"`), &text); err != nil {
			t.Fatal(err)
		}
		decoded, notBase64 := base64.StdEncoding.DecodeString(text)

		long := newLongValue(retention{prefix: len(raw)}, true)
		var filter bodyFilter
		for rest := raw; len(rest) > 0; {
			n := 1 + random.IntN(len(rest))
			filter.raw = append(filter.raw, rest[:n]...)
			rest = rest[n:]
			if err := filter.decode(long, len(rest) == 0); err != nil {
				t.Fatalf("%s: %v", raw, err)
			}
		}

		bodies := longBodies{memberPayload: long, memberBody: new(*long)}
		if got := bodies.asText(memberBody, nil); string(got.kept) != text {
			t.Fatalf("%s: got the text %q, want %q", raw, got.kept, text)
		}
		if got, valid := bodies.asBase64(memberPayload, nil); valid != (notBase64 == nil) || (valid && !bytes.Equal(got.kept, decoded)) {
			t.Fatalf("%s: got %q, valid %t, want %q, %v", raw, got.kept, valid, decoded, notBase64)
		}
	}
}
