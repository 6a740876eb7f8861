package body

import (
	"strings"
	"testing"
)

func TestAppendMessagePack(t *testing.T) {
	for packed, want := range map[string]string{
		"\x82\xa1a\x93\xc0\xc3\xd0\xfb\x07\xc4\x02\x01\xff": `{"a":[null,true,-5],"7":"01ff"}`,
		"\x91\xcb\x3f\xf8\x00\x00\x00\x00\x00\x00":          `[1.5]`,
		"\x91\xd6\xff\x00\x00\x00\x3c":                      `["1970-01-01T00:01:00Z"]`,
		"\x91\xc7\x0c\x05" + strings.Repeat("\x00", 12):     `["c70c05` + strings.Repeat("00", 12) + `"]`,
		"\xdd\xff\xff\xff\xff\x01":                          `[1,`,
		"\x91\xdb\xff\xff\xff\xffshort":                     `[`,
		strings.Repeat("\x91", 1000):                        strings.Repeat("[", maxMessagePackDepth+1),
		"\x92\xd9\xc8" + strings.Repeat("x", 200) + "\x01":  `["` + strings.Repeat("x", 103),
	} {
		if got, _ := AppendMessagePack(nil, []byte(packed), 100); string(got) != want {
			t.Errorf("%q: got %s, want %s", packed, got, want)
		}
	}
}
