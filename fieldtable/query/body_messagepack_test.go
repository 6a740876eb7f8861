package query

import (
	"compress/gzip"
	"math"
	"strings"
	"testing"

	"github.com/tinylib/msgp/msgp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// sensorReading has its battery after everything that JSON has no form for.
func sensorReading(note string) string {
	b := msgp.AppendMapHeader(nil, 5)
	b = msgp.AppendFloat64(msgp.AppendString(b, "drift"), math.NaN())
	b = msgp.AppendBytes(msgp.AppendInt(b, 7), []byte{1, 0xff})
	b = msgp.AppendNil(msgp.AppendArrayHeader(b, 0))
	b = msgp.AppendString(msgp.AppendString(b, "note"), note)
	return string(msgp.AppendInt(msgp.AppendString(b, "battery"), 9))
}

func storedAs(t *testing.T, cfg archive.Config, contentType, body string, missing uint64) archive.Message {
	t.Helper()

	cfg.BodyLimit = 4 * MaxBodyLayerBytes
	a := archive.New(cfg)
	declared := []wire.Property{{Name: "content_type", Raw: []byte(contentType)}}
	appendWithBody(a.Writer(), &testMessage{props: declared, bodySize: uint64(len(body)) + missing}, []byte(body))

	m, err := a.Snapshot().Get(1)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestFiltersReadMessagePackAsTheListShowsIt(t *testing.T) {
	reading := sensorReading("low")

	for name, tt := range map[string]struct{ contentType, body string }{
		"declared":   {"application/x-msgpack", reading},
		"undeclared": {"", reading},
		"in gzip":    {"application/msgpack", packed(reading, gzip.NewWriter)},
		"in base64":  {"", inBase64(reading)},
	} {
		t.Run(name, func(t *testing.T) {
			checkVerdicts(t, storedAs(t, archive.Config{}, tt.contentType, tt.body, 0), []verdictCase{
				{"$body.battery < 10", Yes},
				{"$body.battery < 9", No},
				{"$body.absent IS NULL", Yes},
				{`$body."7" = '01ff'`, Yes},
				{"$body.drift = 'NaN'", Yes},
				{`$body CONTAINS '"battery":9'`, Yes},
				{"NOT $body CONTAINS 'high'", Yes},
				{"malformed($body.battery)", No},
			})
		})
	}
}

func TestAPartOfMessagePackDecidesOnlyWhatItHas(t *testing.T) {
	const declared = "application/msgpack"
	reading := sensorReading("low")

	for name, tt := range map[string]struct {
		m       archive.Message
		isLimit bool
	}{
		"cut":      {storedAs(t, archive.Config{}, declared, reading[:len(reading)-12], 12), true},
		"too long": {storedAs(t, archive.Config{}, declared, sensorReading(strings.Repeat("x", 2*MaxBodyLayerBytes)), 0), true},
		"damaged":  {storedAs(t, archive.Config{}, declared, reading[:len(reading)-12], 0), false},
	} {
		t.Run(name, func(t *testing.T) {
			checkVerdicts(t, tt.m, []verdictCase{
				{"$body.drift = 'NaN'", Yes},
				{"$body.battery < 10", Damaged},
				{"$body.note LIKE '%x'", Damaged},
			})

			if got := compile(t, "$body.battery < 10").StopsAtLimit(tt.m, nil, new(Scratch)); got != tt.isLimit {
				t.Errorf("stops at a limit: %v, want %v", got, tt.isLimit)
			}
		})
	}
}

func TestMessagePackThatIsDeclaredAsJSONStaysMalformed(t *testing.T) {
	checkVerdicts(t, storedAs(t, archive.Config{}, "application/json", sensorReading("low"), 0), []verdictCase{{"malformed($body)", Yes}})
}

func TestRedactedMessagePackIsNotConverted(t *testing.T) {
	redaction, err := archive.ParseRedaction("$body")
	if err != nil {
		t.Fatal(err)
	}
	m := storedAs(t, archive.Config{Redact: redaction}, "application/msgpack", sensorReading("secret"), 0)

	for _, filter := range []string{"$body.battery < 10", "$body.battery >= 10", "$body CONTAINS secret", "search(secret)"} {
		if got := compile(t, filter).Match(m, nil, new(Scratch)); got == Yes {
			t.Errorf("%s matches a redacted body", filter)
		}
	}
	if text, _, _ := new(Scratch).ShownBody(m); len(text) > 0 || len(DocumentOf(m, 10).Fields) > 0 {
		t.Errorf("a redacted body shows %q", text)
	}
}
