package archive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/tinylib/msgp/msgp"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

type object = map[string]any

// packed returns the MessagePack of a map with these keys and values, in order.
func packed(t testing.TB, pairs ...any) string {
	t.Helper()
	encoded := msgp.AppendMapHeader(nil, uint32(len(pairs)/2)) // #nosec G115 -- few
	for _, v := range pairs {
		var err error
		if encoded, err = msgp.AppendIntf(encoded, v); err != nil {
			t.Fatal(err)
		}
	}
	return string(encoded)
}

// gzipped does not compress, so that the text is there verbatim.
func gzipped(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.NoCompression) // the level is valid
	if _, err := w.Write([]byte(text)); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	return out.String()
}

// shownBody returns the body, with MessagePack as JSON.
func shownBody(m Message) string {
	if m.BodyRedacted() {
		return "(redacted)"
	}
	if body.ReadsAsJSON("", m.Body()) {
		converted, _ := body.AppendMessagePack(nil, m.Body(), 1<<20)
		return string(converted)
	}
	return string(m.Body())
}

func TestRedactionOfRepeatsInTheBody(t *testing.T) {
	const token = "Bearer abcdefgh"
	for name, c := range map[string]struct{ token, body, want string }{
		"a text":              {token, "no Bearer abcdefgh!", "no ***************!"},
		"without the scheme":  {token, "no abcdefgh!", "no ********!"},
		"basic credentials":   {"basic  YW5uOnB3", "no YW5uOnB3!", "no ********!"},
		"another scheme":      {"Digest abcdefgh", "no abcdefgh!", "no abcdefgh!"},
		"short credentials":   {"Basic plan", "a plan", "a plan"},
		"an envelope's error": {token, `{"error":"no abcdefgh","a":["Bearer abcdefgh"]}`, `{"error":"no ********","a":["***************"]}`},
		"a failure's queue":   {token, `{"Queue":"abcdefgh.q","abcdefgh":1}`, `{"Queue":"abcdefgh.q","********":1}`},
		"part of a number":    {"12345678", `{"a":-912345678.5,"b":1}`, `{"a":"**********","b":1}`},
		"after a backslash":   {"n2345678", `["a\n2345678b"]`, `["a*********b"]`},
		"inside an escape":    {"41234567", `["\u0041234567"]`, `["************"]`},
		"before a quote":      {`1234567\`, `["1234567\"a"]`, `["*********a"]`},
		"across values":       {`"b":1,"c":"d`, `{"a":2,"b":1,"c":"de"}`, `{"a":2,"*":0,"*":"*e"}`},
		"a wrapper's header":  {"", `{"headers":{"token":"Bearer abcdefgh"},"e":"abcdefgh"}`, `{"headers":{"token":"***************"},"e":"********"}`},
		"MessagePack":         {token, packed(t, "a", "no abcdefgh", "b", []byte("abcdefgh"), "n", 1), `{"a":"no ********","b":"2a2a2a2a2a2a2a2a","n":1}`},
		"across packed":       {"b\xa1c\x07\xa1d\xa2e", packed(t, "a", "b", "c", 7, "d", "ef"), `{"a":"*","*":0,"*":"*f"}`},
		"gzip stays readable": {token, gzipped(t, token), gzipped(t, token)},
	} {
		properties := object{"headers": object{"token": c.token}}
		m, lost := storeInChunks(t, redacting(t, "token", nil), properties, c.body)
		if got := shownBody(m); got != c.want || lost || m.BodyValuesRedacted() != (c.want != c.body) {
			t.Errorf("%s: got %q, lost %t, marked %t; want %q", name, got, lost, m.BodyValuesRedacted(), c.want)
		}
	}
}

func TestRedactionOfCredentialsInAHeader(t *testing.T) {
	properties := object{"headers": object{"token": "Bearer abcdefgh", "error": "no abcdefgh!"}}
	m, _ := storeInChunks(t, redacting(t, "token", nil), properties, "")
	if got := shownError(m); got != "no ********!" {
		t.Errorf("got %q", got)
	}
}

func TestRedactionOfMembers(t *testing.T) {
	const whole = "(redacted)"
	asJSON := object{"content_type": "application/json"}
	asPacked := object{"content_type": "application/x-msgpack"}
	card := packed(t, "card", "4111", "n", 1)
	asterisks := func(n int) string { return strings.Repeat("*", n) }

	for name, c := range map[string]struct {
		properties object
		body, want string
	}{
		"at any depth":     {nil, `{"a":[{"Card":"4111"}],"cards":1}`, `{"a":[{"Card":"****"}],"cards":1}`},
		"any value":        {nil, `[{"card":{"n":1}},{"card":41},{"card":null}]`, `[{"card":"*****"},{"card":0 },{"card":null}]`},
		"an escaped name":  {nil, "\ufeff" + `{"c\u0061rd":"4"}`, "\ufeff" + `{"c\u0061rd":"*"}`},
		"in a string":      {nil, `{"a":"{\"card\":\"41\"}"}`, `{"a":"{\"card\":\"**\"}"}`},
		"its repeat":       {nil, `{"card":"41111111","e":"no 41111111"}`, `{"card":"********","e":"no ********"}`},
		"no such member":   {asJSON, `{"a":1}`, `{"a":1}`},
		"MessagePack":      {nil, card, `{"card":"****","n":1}`},
		"packed and deep":  {asPacked, packed(t, "a", []any{object{"card": 4111}}, "card", true), `{"a":[{"card":"**"}],"card":0}`},
		"a packed map":     {nil, packed(t, "card", object{"card": "41111111"}, "e", "41111111"), `{"card":"**************","e":"********"}`},
		"packed bytes":     {nil, packed(t, "card", make([]byte, 300), "n", 1), `{"card":"` + asterisks(300) + `","n":1}`},
		"JSON in packed":   {nil, packed(t, "a", `{"card":"41"}`), `{"a":"{\"card\":\"**\"}"}`},
		"a text":           {nil, "[ERROR] card 4111", "[ERROR] card 4111"},
		"XML":              {object{"content_type": "application/vnd.masstransit+xml"}, "<a/>", "<a/>"},
		"an image":         {nil, "\x89PNG\r\n\x1a\n" + strings.Repeat("\x00", 20), "\x89PNG\r\n\x1a\n" + strings.Repeat("\x00", 20)},
		"gzip":             {nil, gzipped(t, "any"), whole},
		"by its encoding":  {object{"content_encoding": "br"}, "\x1b\x03\xff", whole},
		"by a header":      {object{"headers": object{"compression": "application/x-brotli"}}, "\x1b\x03\xff", whole},
		"base64":           {object{"content_encoding": "base64"}, base64.StdEncoding.EncodeToString([]byte(`{"card":1}`)), whole},
		"UTF-16":           {nil, "\xff\xfe{\x00}\x00", whole},
		"damaged JSON":     {nil, `{"a":"b " c","card":"4111"}`, whole},
		"JSON that ends":   {nil, `{"card":"41`, whole},
		"two JSON values":  {nil, `{} {"card":1}`, whole},
		"declared as JSON": {asJSON, `card=4111`, whole},
		"packed that ends": {nil, card[:len(card)-1], whole},
		"bytes after it":   {asPacked, card + "\x01", whole},
		"records":          {nil, "\xd4\x72\x40\x91\xa4card\xa44111", whole},
		"blocks of LZ4":    {nil, "\x92\xd4\x62\x05\xc4\x02ab", whole},
	} {
		m, lost := storeInChunks(t, redacting(t, "$body.card", nil), c.properties, c.body)
		edited := c.want != whole && c.want != c.body
		if got := shownBody(m); got != c.want || lost != (c.want == whole) || m.BodyValuesRedacted() != edited {
			t.Errorf("%s: got %q, lost %t, marked %t; want %q", name, got, lost, m.BodyValuesRedacted(), c.want)
		}
	}
}

func TestRedactionOfALargeUndeclaredMessagePack(t *testing.T) {
	m, _ := storeInChunks(t, redacting(t, "$body.card", nil), nil, packed(t, "card", "4111", "a", make([]byte, 100_000)))
	if !bytes.Contains(m.Body(), []byte("card\xa4****")) {
		t.Errorf("got %.20q", m.Body())
	}
}

func TestRedactionOfAMemberThatAHeaderQuotes(t *testing.T) {
	const long, short = `{"card":"41111111"}`, `{"card":"41"}`
	for name, c := range map[string]struct{ body, quote, want string }{
		"JSON":           {long, "no 41111111", "no ********"},
		"MessagePack":    {packed(t, "card", "41111111"), "no 41111111", "no ********"},
		"compressed":     {gzipped(t, long), "no 41111111", "no ********"},
		"damaged":        {long + ",", "no 41111111", "no ********"},
		"the whole body": {short, "no " + short, "no *************"},
	} {
		properties := object{"headers": object{"error": c.quote, "kwargsrepr": "{'card': '41'}"}}
		m, _ := storeInChunks(t, redacting(t, "$body.card", nil), properties, c.body)
		if got := shownError(m); got != c.want || bytes.Contains(m.Header().Payload(), []byte("'41'")) {
			t.Errorf("%s: got %q in %q, want %q", name, got, m.Header().Payload(), c.want)
		}
	}
}

// A relay and a file's reader pass on only the beginning of a large body, and a copy of a stored message has no more.
func TestRedactionOfABodyThatIsCut(t *testing.T) {
	for _, c := range []struct{ body, want string }{
		{`{"a":"no abcdefghij`, `{"a":"no **********`},
		{`no abcdefghXY`, `no abcdefghXY`},
		{`{"a":1,"card":"41`, `{"a":1,"card":"**`},
		{"\x82\xa1a\x01\xa4card\xa841", "\x82\xa1a\x01\xa4card\xa8**"},
		{"\x81\xa4card\x92\xa241", "\x81\xa4card\xdb***"},
	} {
		properties := encode.Properties(object{"headers": object{"token": "abcdefghijklmnop"}})
		d := wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 1000, properties...), BodySize: 1000}
		data := []byte(c.body)
		for pass := range 2 {
			_, marks := redacting(t, "token,$body.card", nil).Redactor().RedactMessage(&d, data)
			if string(data) != c.want || (len(marks) > 0 && marks[0] == BodySpan()) {
				t.Errorf("%q, pass %d: got %q with %v, want %q", c.body, pass+1, data, marks, c.want)
			}
		}
	}
}

func TestRedaction_Members(t *testing.T) {
	for _, c := range []struct {
		list, name     string
		member, header bool
	}{
		{"$body.card", "CARD", true, false},
		{"card", "card", false, true},
		{"$BODY.api*", "apiKey", true, false},
		{`$body.a\.b`, "a.b", true, false},
		{"$body.Api Key", "Api Key", true, false},
		{"$body.card user.id", "user.id", false, true},
	} {
		r := redacting(t, c.list, nil).Redaction()
		if member, header := r.RedactsMember([]byte(c.name)), r.RedactsHeader([]byte(c.name)); member != c.member || header != c.header {
			t.Errorf("%s on %s: member %t, header %t", c.list, c.name, member, header)
		}
	}

	for list, want := range map[string]bool{"a,$body.CARD": true, "$body": true, "card": false, "$body.other": false} {
		if got := redacting(t, "$body.card", nil).Redaction().CoveredBy(list); got != want {
			t.Errorf("covered by %s: got %t, want %t", list, got, want)
		}
	}
}

func FuzzRedactionKeepsABodyReadable(f *testing.F) {
	f.Add([]byte(`{"card":[1],"a":"\n2345678","b":12345678}`), "n2345678")
	f.Add([]byte(packed(f, "card", []any{1, "a"}, "b", "12345678", "c", 1.5)), "\xa812345678\xa1c\xcb")
	redactor := redacting(f, "token,$body.card", nil).Redactor()

	f.Fuzz(func(t *testing.T, original []byte, token string) {
		isPacked := func(data []byte) bool { return body.WalkMessagePack(data, func(body.Packed) {}) == nil }
		size := uint64(len(original))
		properties := encode.Properties(object{"headers": object{"token": token}})
		d := wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size, properties...), BodySize: size}

		data := bytes.Clone(original)
		if _, marks := redactor.RedactMessage(&d, data); len(marks) == 0 || marks[0] == BodySpan() {
			return
		}
		if (original[0] == '{' && !json.Valid(data)) || (msgp.NextType(original) == msgp.MapType && isPacked(original) && !isPacked(data)) {
			t.Errorf("%q became %q", original, data)
		}
	})
}
