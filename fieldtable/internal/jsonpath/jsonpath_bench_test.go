package jsonpath

import (
	"bytes"
	"strings"
	"testing"

	"github.com/go-json-experiment/json/jsontext"
)

// BenchmarkMember is why this package exists beside jsontext: each failed message is asked for several members, on
// every scan. A Value has no place to keep a decoder, so jsontext would allocate one for each. With a decoder that is
// reused it is about as fast, but it still does not return the start of a string that is cut.
func BenchmarkMember(b *testing.B) {
	item := `{"sku": "A-1009", "count": 3, "note": "leave it at the \"back\" door"},`
	for name, items := range map[string]int{"header": 1, "body": 14} {
		text := []byte(`{"id": 7, "items": [` + strings.Repeat(item, items) + `null], "error": "timeout"}`)

		b.Run(name+"/jsonpath", func(b *testing.B) {
			for b.Loop() {
				if Value(text).Member("error") == nil {
					b.Fatal("no member")
				}
			}
		})
		b.Run(name+"/jsontext", func(b *testing.B) {
			for b.Loop() {
				in := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
				if !skipTo(in, `"error"`) {
					b.Fatal("no member")
				}
			}
		})
		b.Run(name+"/jsontext reused", func(b *testing.B) {
			var in jsontext.Decoder
			var buffer bytes.Buffer
			for b.Loop() {
				buffer = *bytes.NewBuffer(text)
				in.Reset(&buffer, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
				if !skipTo(&in, `"error"`) {
					b.Fatal("no member")
				}
			}
		})
	}
}

func skipTo(in *jsontext.Decoder, quotedName string) bool {
	_, err := in.ReadToken()
	for err == nil {
		var name jsontext.Value
		if name, err = in.ReadValue(); string(name) == quotedName {
			return true
		}
		if err == nil {
			_, err = in.ReadValue()
		}
	}
	return false
}
