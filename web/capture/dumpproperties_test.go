package capture

import (
	"fmt"
	"strings"
	"testing"
)

// readDump returns the content header of a file's last message, with the warnings.
func readDump(t *testing.T, text string) (string, error) {
	t.Helper()
	f, err := New("dump.json", strings.NewReader(text), int64(len(text)))
	if err != nil {
		return "", err
	}

	a := newArchive()
	report, err := f.Read(t.Context(), Config{Archive: a})
	var header []byte
	for m := range a.Snapshot().Forward(0) {
		header = m.Header().Payload()
	}
	return fmt.Sprintf("%x %s", header, report.Notes()), err
}

func managementDump(properties string) string {
	return `{"payload":"","payload_encoding":"string","properties":` + properties + "}"
}

func TestDumpProperties_AreReadInOtherTypes(t *testing.T) {
	for written, meant := range map[string]string{
		`{"delivery_mode":"2","priority":5.0}`: `{"delivery_mode":2,"priority":5}`,
		`{"expiration":60000,"message_id":17}`: `{"expiration":"60000","message_id":"17"}`,
		`{"timestamp":"1796115600"}`:           `{"timestamp":1796115600}`,
		`{"timestamp":"2026-12-01 09:00:00"}`:  `{"timestamp":1796115600}`,
		`{"timestamp":"0001-01-01T00:00:00Z"}`: `{}`,
		`{"headers":[],"type":null}`:           `[]`,
	} {
		got, err := readDump(t, managementDump(written))
		if want, _ := readDump(t, managementDump(meant)); err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", written, got, err, want)
		}
	}
}

func TestAnExportWithTooLongAnAddressIsRefused(t *testing.T) {
	text := `{"received":"2026-12-01T09:00:00Z","content_header_base64":"ADwAAAAAAAAAAAAAAAA=","exchange":"` + strings.Repeat("e", 256) + `"}`
	if _, err := readDump(t, text); !strings.Contains(fmt.Sprint(err), "exchange must have at most 255 bytes") {
		t.Errorf("got %v, want the exchange named", err)
	}
}

func TestDumpProperties_AreNamedIfTheyCannotBeRead(t *testing.T) {
	long := strings.Repeat("n", 300)
	for text, want := range map[string]string{
		managementDump(`{"delivery_mode":"persistent"}`):         "delivery_mode must be a whole number",
		managementDump(`{"priority":256}`):                       "priority must be a whole number",
		managementDump(`{"app_id":true}`):                        "app_id must be a string",
		managementDump(`{"reply_to":"` + long + `"}`):            "reply_to must be a string of at most 255 bytes",
		managementDump(`{"headers":"a=b"}`):                      "headers must be an object",
		managementDump(`{"headers":{"` + long + `":1}}`):         "of 300 bytes",
		managementDump(`{"headers":{"a":[{"` + long + `":1}]}}`): "of 300 bytes",
		managementDump(`"none"`):                                 "properties must be an object",
		managementDump(`{"tenant":"acme"}`):                      `"tenant" is no AMQP property`,
		`{"RoutingKey":"k","Body":"","DeliveryMode":[2]}`:        "DeliveryMode must be a whole number",
		`{"RoutingKey":"` + long + `","Body":""}`:                "routing_key must have at most 255 bytes",
		`{"tenant":"acme","retries":3}`:                          `{"properties": {"headers": {…}}`,
	} {
		if got, err := readDump(t, text); !strings.Contains(fmt.Sprint(got, err), want) {
			t.Errorf("%.80s: got %s, %v, want %q", text, got, err, want)
		}
	}
}
