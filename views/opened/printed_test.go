package opened

import "testing"

func TestIsPrintedObject(t *testing.T) {
	for text, want := range map[string]bool{
		"System.Byte[]": true, "[object Object]": true, "[B@1b6d3586": true, "<shop.Order object at 0x7f3a>": true,
		"System.Collections.Generic.List`1[System.String]": true,
		"ann@cafe": false, "System.TimeoutException": false, "[x]@": false,
	} {
		if isPrintedObject(text) != want {
			t.Errorf("%s: want %t", text, want)
		}
	}
}

func TestCloudEventsHeadersHaveAGroup(t *testing.T) {
	for _, name := range []string{"cloudEvents:id", "cloudEvents_id"} {
		if p := packOf([]byte(name), false); p.String() != "CloudEvents" || p >= PackOther {
			t.Errorf("%s is in %s", name, p)
		}
	}
}
