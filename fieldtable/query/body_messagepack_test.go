package query

import (
	"compress/gzip"
	"encoding/hex"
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
		"too long": {storedAs(t, archive.Config{}, declared, packed(sensorReading(strings.Repeat("x", 2*MaxBodyLayerBytes)), gzip.NewWriter), 0), true},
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

// The bodies in hexadecimal digits are what msgpackr 2.1.6 writes for {customer: "acme", n: 7}, alone or inside others.
func TestMessagePackInALibrarysOwnFormatIsUndecided(t *testing.T) {
	for name, tt := range map[string]struct {
		digits   string
		notFound Verdict
	}{
		"a record":             {"d4724092a8637573746f6d6572a16ea461636d6507", Damaged},
		"an array of records":  {"92d4724092a8637573746f6d6572a16ea461636d650740a461636d6507", Damaged},
		"bundled strings":      {"d4724092d6620000000bc108a16ec10407a0ac637573746f6d657261636d65", Damaged},
		"a record in an array": {"9201d4724092a8637573746f6d6572a16ea461636d6507", No},
		"a record in a map":    {"82a56f72646572d4724092a8637573746f6d6572a16ea461636d6507a8637573746f6d6572a461636d65", No},
		"shared structures":    {"40a461636d6507", No},

		// The extensions 99 and 98 of MessagePack for C#, around an LZ4 block of literals.
		"an LZ4 block":       {"c70d63d200000007708100a461636d65", Damaged},
		"an array of blocks": {"92d46207c408708100a461636d65", Damaged},
	} {
		t.Run(name, func(t *testing.T) {
			content, err := hex.DecodeString(tt.digits)
			if err != nil {
				t.Fatal(err)
			}
			m := storedAs(t, archive.Config{}, "application/x-msgpack", string(content), 0)

			checkVerdicts(t, m, []verdictCase{
				{"$body.customer IS NULL", Damaged},
				{"$body.customer <> acme", Damaged},
				{"$body[0].customer IS NULL", Damaged},
				{"search(acme)", Yes},
				{"search(globex)", tt.notFound},
			})
			if compile(t, "search(globex) OR $body.n = 7").StopsAtLimit(m, nil, new(Scratch)) {
				t.Error("no limit keeps it from being read")
			}
		})
	}
}

func TestMessagePackThatBeginsWithATimeIsRead(t *testing.T) {
	m := storedAs(t, archive.Config{}, "application/x-msgpack", "\x92\xd6\xff\x00\x00\x00\x3c\x07", 0)
	checkVerdicts(t, m, []verdictCase{{"$body[1] = 7", Yes}, {"$body[0] = '1970-01-01T00:01:00Z'", Yes}, {"search(globex)", No}})
}

func TestASearchReadsAllOfALargeMessagePackBody(t *testing.T) {
	for _, size := range []int{140 << 10, 900 << 10} {
		b := msgp.AppendBytes(msgp.AppendString(msgp.AppendMapHeader(nil, 2), "scan"), make([]byte, size))
		b = msgp.AppendInt(msgp.AppendString(b, "order"), 4711)

		m := storedAs(t, archive.Config{}, "application/msgpack", string(b), 0)
		checkVerdicts(t, m, []verdictCase{{"search(globex)", No}, {"search(4711)", Yes}, {"$body.order = 4711", Yes}})
	}
}
