package contract

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const schema = `{"type":"object","required":["tenant"],"properties":{"tenant":{"type":"string"},"retries":{"type":"integer"}}}`

const version2 = `
asyncapi: 2.6.0
channels:
  orders:
    publish:
      message:
        oneOf:
          - $ref: '#/components/messages/placed'
          - name: cancelled
            headers: {type: object, required: [reason]}
components:
  messages:
    placed:
      headers:
        $ref: '#/components/schemas/base'
    bare:
      payload: {}
  schemas:
    base: ` + schema

const version3 = `
asyncapi: 3.0.0
channels:
  a/b:
    messages:
      placed: {$ref: '#/components/messages/placed'}
      cancelled:
        headers: {type: object, required: [reason]}
components:
  messages:
    placed:
      headers: ` + schema

func load(t *testing.T, document string) (*Contract, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "contract.yaml")
	if err := os.WriteFile(file, []byte(document), 0o600); err != nil {
		t.Fatal(err)
	}
	return Load(file)
}

// stored archives a message of a type; table nil is no headers property.
func stored(t *testing.T, cfg archive.Config, kind string, table []byte) archive.Message {
	t.Helper()
	a := archive.New(cfg)
	var props []wire.Property
	if table != nil {
		props = append(props, wire.Property{Name: "headers", Raw: table})
	}
	if kind != "" {
		props = append(props, wire.Property{Name: "type", Raw: []byte(kind)})
	}
	w := a.Writer()
	w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, props...)}, time.Unix(1, 0))
	w.Commit()
	m, err := a.Snapshot().Get(1)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func words(all []Violation) (list []string) {
	for _, v := range all {
		list = append(list, v.Path+": "+v.Text)
	}
	return list
}

func TestViolations(t *testing.T) {
	for name, document := range map[string]string{"2": version2, "3": version3} {
		t.Run(name, func(t *testing.T) {
			c, err := load(t, document)
			if err != nil {
				t.Fatal(err)
			}
			for _, tt := range []struct {
				name, kind string
				table      func(*encode.Encoder)
				want       []string
			}{
				{"as agreed", "placed", func(e *encode.Encoder) { e.Str("tenant", "acme"); e.Int64("retries", 1<<62) }, nil},
				{"a type", "placed", func(e *encode.Encoder) { e.Str("tenant", "acme"); e.Str("retries", "3") },
					[]string{"retries: got string, want integer"}},
				{"missing", "placed", func(e *encode.Encoder) {}, []string{": missing property 'tenant'"}},
				{"another message", "cancelled", func(e *encode.Encoder) { e.Str("tenant", "acme") },
					[]string{": missing property 'reason'"}},
				{"no type: any message", "", func(e *encode.Encoder) { e.Str("reason", "late") }, nil},
				{"a type of none: any message", "other", func(e *encode.Encoder) { e.Str("tenant", "acme") }, nil},
				{"the first of two counts", "placed", func(e *encode.Encoder) { e.Int32("tenant", 1); e.Str("tenant", "acme") },
					[]string{"tenant: got number, want string"}},
			} {
				t.Run(tt.name, func(t *testing.T) {
					m := stored(t, archive.Config{}, tt.kind, encode.Table(tt.table))
					all, known := c.Violations(m, fieldtable.Lenient())
					if got := words(all); !known || !slices.Equal(got, tt.want) {
						t.Errorf("%q, known %t, want %q", got, known, tt.want)
					}
				})
			}
		})
	}
}

func TestABareSchema(t *testing.T) {
	c, err := load(t, schema)
	if err != nil {
		t.Fatal(err)
	}
	if bad, known := c.Violates(stored(t, archive.Config{}, "any", nil), fieldtable.Lenient()); !bad || !known {
		t.Error("no headers are as agreed")
	}
	damaged := stored(t, archive.Config{}, "", []byte{0, 0, 0, 3, 1, 'a', 'Q'})
	if _, known := c.Violates(damaged, fieldtable.Lenient()); known {
		t.Error("a damaged table is told")
	}
}

// What redaction removed is not held against a message.
func TestRemovedValues(t *testing.T) {
	c, err := load(t, `{"properties":{"token":{"type":"string","minLength":3},"n":{"type":"string"}}}`)
	if err != nil {
		t.Fatal(err)
	}
	redact, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}
	m := stored(t, archive.Config{Redact: redact}, "", encode.Table(func(e *encode.Encoder) {
		e.Int32("token", 7)
		e.Int32("n", 7)
	}))
	all, _ := c.Violations(m, fieldtable.Lenient())
	if got := words(all); !slices.Equal(got, []string{"n: got number, want string"}) {
		t.Errorf("%q", got)
	}
}

// Each error names the file and the place.
func TestBadDocuments(t *testing.T) {
	for _, tt := range []struct{ name, document, want string }{
		{"no YAML", "a: [1", "line 2"},
		{"no object", "[1, 2]", "it is not an object"},
		{"no headers", "asyncapi: 3.0.0\nchannels: {}", "none of its messages has a headers schema"},
		{"no schema", "asyncapi: 3.0.0\ncomponents: {messages: {a: {headers: {type: 7}}}}", "#/components/messages/a/headers"},
		{"elsewhere", `{"$ref": "http://example.org/schema.json"}`, "never a URL"},
		{"a circle", "asyncapi: 3.0.0\ncomponents: {messages: {a: {$ref: '#/components/messages/a'}}}", "in a circle"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := load(t, tt.document)
			if err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), "contract.yaml") {
				t.Errorf("%v, want %q", err, tt.want)
			}
		})
	}
}
