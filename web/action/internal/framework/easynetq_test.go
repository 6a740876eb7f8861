package framework

import (
	"bytes"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestEasyNetQ_HeaderForms(t *testing.T) {
	want := encode.Table(func(e *encode.Encoder) {
		e.Timestamp("at", 5)
		e.Array("list", func(e *encode.Encoder) { e.Bool("", true) })
		e.Int32("n", 7)
		e.Nested("table", func(e *encode.Encoder) { e.Void("none") })
		e.Str("tenant", "acme")
	})
	for headers, known := range map[string]bool{
		`{"at":{"Type":12,"Value":5},"list":{"Type":15,"Value":[{"Type":2,"Value":true}]},"n":{"Type":6,"Value":7},` +
			`"table":{"Type":16,"Value":{"none":{"Type":1,"Value":null}}},"tenant":{"Type":14,"Value":"YWNtZQ=="}}`: true,
		`{"$type":"System.Collections.Generic.Dictionary` + "`" + `2","at":{"$type":"RabbitMQ.Client.AmqpTimestamp, RabbitMQ.Client","UnixTime":5},` +
			`"list":{"$type":"System.Collections.Generic.List","$values":[true]},"n":7,` +
			`"table":{"$type":"System.Collections.Generic.Dictionary` + "`" + `2","none":null},` +
			`"tenant":{"$type":"System.Byte[], mscorlib","$value":"YWNtZQ=="}}`: true,
		`{"n":{"Type":99,"Value":7}}`:                    false,
		`{"n":{"Type":6,"Value":"seven"}}`:               false,
		`{"n":{"Type":14,"Value":"not base64"}}`:         false,
		`{"n":{"$type":"Shop.Money, Shop","Cents":700}}`: false,
		`{"n":{"Kind":6}}`:                               false,
	} {
		out := Content{Body: []byte(`{"Message":"{}","BasicProperties":{"Headers":` + headers + `}}`)}
		err := unwrapEasyNetQ(&out)
		got, _ := wire.ViewContentHeader(out.Header).HeaderTable()
		if (err == nil) != known || (known && !bytes.Equal(got, want)) {
			t.Errorf("%s: got %q, %v", headers, got, err)
		}
	}
}

func TestEasyNetQ_BodyForms(t *testing.T) {
	for text, want := range map[string]string{
		`{"Id":1}`: `{"Id":1}`, "eyJJZCI6MX0=": `{"Id":1}`, "true": "true", "plain text": "plain text",
		"AAECAwQFBgcICQoLDA==": "\x00\x01\x02\x03\x04\x05\x06\a\b\t\n\v\f", "ping": "", "\ufffd\x08": "",
	} {
		if got, err := easyNetQBody(text); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
}
