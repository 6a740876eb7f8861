package contract

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const needsTenant = "{type: object, required: [tenant]}"

func loadBeside(tb testing.TB, document string) (*Contract, error) {
	outside := tb.TempDir()
	for name, text := range map[string]string{
		"api/contract.yaml": document, "api/parts/headers.yaml": needsTenant, "secret.yaml": needsTenant,
		"api/parts/messages.yaml": "Placed: {headers: {$ref: headers.yaml}}",
	} {
		name = filepath.Join(outside, name)
		if os.MkdirAll(filepath.Dir(name), 0o700) != nil || os.WriteFile(name, []byte(text), 0o600) != nil {
			tb.Fatal("cannot write", name)
		}
	}
	return Load(filepath.Join(outside, "api", "contract.yaml"))
}

// refuses validates a message that is written as "type routing-key header…".
func refuses(c *Contract, message string) bool {
	words := strings.Fields(message)
	table := encode.Table(func(e *encode.Encoder) {
		for _, name := range words[2:] {
			e.Str(name, "2026-12-25")
		}
	})
	a := archive.New(archive.Config{})
	w := a.Writer()
	w.Begin(&wire.Delivery{RoutingKey: []byte(words[1]), Header: wire.AppendContentHeaderPayload(nil, 0,
		wire.Property{Name: "type", Raw: []byte(words[0])}, wire.Property{Name: "headers", Raw: table})}, time.Now())
	seq := w.Commit()
	m, _ := a.Snapshot().Get(seq)
	violates, _ := c.Violates(m, fieldtable.Lenient())
	return violates
}

func TestAsyncAPIForms(t *testing.T) {
	v3 := func(messages string) string { return "asyncapi: 3.0.0\ncomponents: {messages: {" + messages + "}}" }
	for name, tt := range map[string]struct{ document, valid, invalid string }{
		"trait":              {v3("A: {traits: [{headers: " + needsTenant + "}]}"), "A k tenant", "A k"},
		"trait and own":      {v3("A: {headers: {additionalProperties: false, properties: {a: {}}}, traits: [{headers: {properties: {b: {}}}}]}"), "A k a b", "A k c"},
		"own wins in 3":      {v3("A: {headers: {required: [a]}, traits: [{headers: {required: [b]}}]}"), "A k a", "A k b"},
		"trait wins in 2":    {"asyncapi: 2.6.0\nchannels: {k: {publish: {message: {headers: {required: [a]}, traits: [{headers: {required: [b]}}]}}}}", "- k b", "- k a"},
		"multi format":       {v3("A: {headers: {schemaFormat: application/schema+yaml;version=draft-07, schema: " + needsTenant + "}}"), "A k tenant", "A k"},
		"without headers":    {v3("A: {headers: " + needsTenant + "}, Ping: {payload: {}}"), "Ping k", "- k"},
		"a loose other":      {v3("A: {headers: " + needsTenant + "}, B: {headers: {type: object}}"), "B k", "- k"},
		"message type":       {v3("A: {headers: " + needsTenant + "}, B: {bindings: {amqp: {messageType: b.v1}}}"), "b.v1 k", "A k"},
		"other files":        {v3("A: {$ref: 'parts/messages.yaml#/Placed'}"), "A k tenant", "A k"},
		"a date":             {v3("A: {headers: {required: [day], properties: {day: {const: 2026-12-25}}}}"), "A k day", "A k"},
		"recursion":          {v3("A: {headers: {required: [a], properties: {b: {$ref: '#/components/messages/A/headers'}}}}"), "A k a", "A k"},
		"closed":             {"additionalProperties: false", "- k x-death x-delivery-count", "- k tenant"},
		"broker header used": {"required: [x-death]", "- k x-death", "- k"},
		"JSON with tabs":     {"\ufeff{\r\n\t\"required\": [\"a\\/b\"]\r\n}", "- k a/b", "- k"},
		"closed, and redriven": {
			"additionalProperties: false",
			"- k x-headerglass-redrives x-headerglass-target x-headerglass-source x-headerglass-overruled x-headerglass-deaths x-headerglass-routing-key",
			"- k tenant",
		},
		"any header of a redrive": {"additionalProperties: false", "- k x-headerglass-later", "- k x-headerglass"},
		"a redrive's header is named": {
			"additionalProperties: false\nproperties: {x-headerglass-later: false}", "- k x-headerglass-late", "- k x-headerglass-later",
		},
		"address": {
			"asyncapi: 3.0.0\nchannels: {a: {$ref: '#/x'}, b: {address: ping, messages: {B: {headers: {properties: {n: {}}}}}}}\n" +
				"x: {address: 'order.{id}', messages: {A: {headers: " + needsTenant + "}}}", "- ping", "- order.7",
		},
	} {
		if c, err := loadBeside(t, tt.document); err != nil || refuses(c, tt.valid) || !refuses(c, tt.invalid) {
			t.Errorf("%s: wrong verdict, or %v", name, err)
		}
	}
	for document, want := range map[string]string{
		v3("A: {headers: {tenant: {type: string}}}"):     "constrains anything",
		"tenant: {type: string}":                         "constrains nothing",
		v3("A: {headers: {$ref: '../secret.yaml'}}"):     "own directory tree",
		v3("A: {$ref: 'https://example.invalid/a.yml'}"): "never a URL",
		v3("A: {$ref: '#/components/messages/A'}"):       "circle",
		v3("A: {$ref: '#/nowhere'}"):                     "nothing at that place",
	} {
		if _, err := loadBeside(t, document); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", document, err)
		}
	}
}

func BenchmarkLoad(b *testing.B) {
	for _, n := range []int{200, 2000} {
		document := "asyncapi: 3.0.0\ncomponents:\n  messages:\n"
		for i := range n {
			document += fmt.Sprintf("    M%d: {headers: %s}\n", i, needsTenant)
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				if _, err := loadBeside(b, document); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// Any document is read or refused, and the same way each time.
func FuzzLoad(f *testing.F) {
	f.Add("asyncapi: 3.0.0\ncomponents:\n  messages:\n    M: {traits: [{$ref: '#/components/messages/M'}], headers: " + needsTenant + "}\n")
	f.Add(`{"asyncapi":"2.6.0","channels":{"a.{b}":{"publish":{"message":{"oneOf":[{"headers":{"required":["a"]}}]}}}}}`)
	f.Fuzz(func(t *testing.T, document string) {
		_, once := loadBeside(t, document)
		if _, twice := loadBeside(t, document); (once == nil) != (twice == nil) {
			t.Errorf("%v, and then %v", once, twice)
		}
	})
}
