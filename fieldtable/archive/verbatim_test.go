package archive

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// shownError returns the header "error", or "(redacted)".
func shownError(m Message) string {
	encoded, _ := m.HeaderTable()
	v, _ := fieldtable.View(encoded, fieldtable.Lenient()).Get("error")
	if m.ValueRemoved(&v) {
		return "(redacted)"
	}
	return string(v.Raw())
}

func TestRedactionOfQuotedTexts(t *testing.T) {
	type fields = map[string]any
	const hidden = "no ********!"

	for name, c := range map[string]struct {
		list    string
		headers fields
		body    string
		want    string
	}{
		"a header":        {"token", fields{"token": "12345678"}, "", hidden},
		"a byte array":    {"token", fields{"token": []byte("12345678")}, "", hidden},
		"in a table":      {"user", fields{"user": fields{"keys": []any{"12345678"}}}, "", hidden},
		"a property":      {"$user_id", fields{}, "", hidden},
		"in JSON":         {"token", fields{"originalHeaders": `{"token":"12345678"}`}, "", hidden},
		"in a wrapper":    {"token", fields{}, `{"headers":{"token":{"Type":14,"Value":"12345678"}}}`, hidden},
		"the body":        {"$body", fields{}, "12345678\n", hidden},
		"a task's input":  {"$body", fields{"kwargsrepr": "12345678"}, "", hidden},
		"all of a header": {"token", fields{"token": "no 12345678!"}, "", "(redacted)"},
		"its beginning":   {"token", fields{"token": "no 12345"}, "", "********678!"},
		"too short":       {"token,$body", fields{"token": "1234567"}, "2345678", "no 12345678!"},
		"other patterns":  {"other", fields{"token": "12345678", "argsrepr": "12345678"}, "12345678", "no 12345678!"},
	} {
		for _, quote := range []any{"no 12345678!", []byte("no 12345678!")} {
			c.headers["error"] = quote
			m, _ := storeInChunks(t, redacting(t, c.list, nil), fields{"user_id": "12345678", "headers": c.headers}, c.body)
			if got := shownError(m); got != c.want {
				t.Errorf("%s, quoted in a %T: got %q, want %q", name, quote, got, c.want)
			}

			// Histories and exports pass through redaction again.
			again := bytes.Clone(m.Header().Payload())
			removed := redacting(t, c.list, nil).Redactor().Redact(again)
			if !bytes.Equal(again, m.Header().Payload()) || !slices.Equal(unite(m.Removed(), removed, len(again)), m.Removed()) {
				t.Errorf("%s: a second redaction makes it %q, with %v", name, again, removed)
			}
		}
	}
}

func TestRedactionOfAQuotedBodyOfWhichOnlyTheBeginningIsRead(t *testing.T) {
	a := redacting(t, "$body", nil)
	body := strings.Repeat("0123456789", a.Redaction().NeededOfBody())
	size := uint64(len(body))
	headers := encode.Properties(map[string]any{"headers": map[string]any{"error": "no " + body + "!"}})

	w := a.Writer()
	w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size, headers...), BodySize: size}, epoch)
	w.Body([]byte(body[:a.Redaction().NeededOfBody()]))
	seq := w.Commit()
	m, err := a.Snapshot().Get(seq)
	if got := strings.ReplaceAll(shownError(m), "*", ""); err != nil || got != "no !" {
		t.Errorf("%d bytes are left: %v", len(got), err)
	}
}

func TestRedactionOfTheBodyLeavesWhatDoesNotQuoteIt(t *testing.T) {
	const record = `{:num_attempts=>2}`
	m, lost := storeInChunks(t, redacting(t, "$body", nil), map[string]any{"headers": map[string]any{"retry_info": record}}, "12345678")
	if lost || !bytes.Contains(m.Header().Payload(), []byte(record)) {
		t.Errorf("got %q, lost %t", m.Header().Payload(), lost)
	}
}

func TestRedactionOfAQuoteInADamagedTable(t *testing.T) {
	damaged := table(func(e *encode.Encoder) { e.Str("error", "no 12345678!") })
	damaged[bytes.IndexByte(damaged, 'S')] = 0xff
	d := wire.Delivery{Header: headerOf(damaged, 0), BodySize: 8}
	redacting(t, "$body", nil).Redactor().RedactMessage(&d, []byte("12345678"))
	if !bytes.Contains(d.Header, []byte("no ********!")) {
		t.Errorf("got %q", d.Header)
	}
}

func BenchmarkRedactionOfAStack(b *testing.B) {
	token := "Bearer " + strings.Repeat("eyJhbGciOi", 30)
	body := []byte(`{"card":"4111 1111 1111 1111","amount":12}`)
	frames := strings.Repeat("\tat org.springframework.amqp.rabbit.listener.Container.invoke(Container.java:1234)\n", 60)

	for name, stack := range map[string]string{"none": "", "plain": frames, "quoting": fmt.Sprintf("%s %s\n%s", token, body, frames)} {
		size := uint64(len(body))
		headers := map[string]any{"authorization": token, "tenant": "acme-north", "x-exception-stacktrace": stack}
		d := wire.Delivery{
			Header: wire.AppendContentHeaderPayload(nil, size, encode.Properties(map[string]any{"headers": headers})...), BodySize: size,
		}
		b.Run(name, func(b *testing.B) {
			w := redacting(b, "authorization,x-api-*,$user_id,$body", nil).Writer()
			for b.Loop() {
				w.Begin(&d, epoch)
				w.Body(body)
				w.Commit()
			}
		})
	}
}
