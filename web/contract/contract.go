// Package contract holds the headers of messages against what was agreed: the JSON Schema of the
// headers in an AsyncAPI document (version 2 or 3), or a schema by itself.
package contract

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v4"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Contract is the schemas of all documents that were read. It is safe for concurrent use.
type Contract struct {
	schemas          []named
	checked, violate atomic.Uint64
}

// Counts is how often headers were held against the contract, and how often they were not as
// agreed. A message counts each time.
func (c *Contract) Counts() (checked, violations uint64) { return c.checked.Load(), c.violate.Load() }

// named is the schema of a kind of messages. A message whose property type is the name is held
// against it; any other message has to fit one of all.
type named struct {
	name   string
	schema *jsonschema.Schema
}

// Load reads documents. An error names the file and the place in it.
func Load(files ...string) (*Contract, error) {
	c := new(Contract)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if err := c.add(file, text); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// add reads a document in YAML or JSON, which YAML contains.
func (c *Contract) add(file string, text []byte) error {
	var document any
	if err := yaml.Unmarshal(text, &document); err != nil {
		return fmt.Errorf("%s cannot be parsed: %w", file, err)
	}
	root, ok := document.(map[string]any)
	if !ok {
		return fmt.Errorf("%s is neither an AsyncAPI document nor a JSON Schema: it is not an object", file)
	}
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft7) // as in AsyncAPI
	compiler.UseLoader(nowhere{})
	url := "contract:///document"
	if err := compiler.AddResource(url, document); err != nil {
		return fmt.Errorf("%s cannot be parsed: %w", file, err)
	}
	places := []place{{"", ""}}
	if version, ok := root["asyncapi"]; ok {
		if places = placesIn(root); len(places) == 0 {
			return fmt.Errorf("%s is AsyncAPI %v, but none of its messages has a headers schema", file, version)
		}
	}
	for _, at := range places {
		schema, err := compiler.Compile(url + "#" + at.pointer)
		if err != nil {
			return fmt.Errorf("%s at %s is not a valid schema: %s", file, "#"+at.pointer, sentence(err))
		}
		c.schemas = append(c.schemas, named{at.name, schema})
	}
	return nil
}

// nowhere loads nothing: a contract asks neither the network nor other files.
type nowhere struct{}

var errElsewhere = errors.New("it refers to another document, which is not read")

func (nowhere) Load(string) (any, error) { return nil, errElsewhere }

func sentence(err error) string {
	text := strings.ReplaceAll(err.Error(), "contract:///document", "")
	return strings.Join(strings.Fields(text), " ")
}

// place is where the schema of a message's headers is, as a JSON pointer.
type place struct{ name, pointer string }

// placesIn lists the messages of an AsyncAPI document whose headers have a schema, each once.
func placesIn(root map[string]any) []place {
	f := finder{root: root}
	walk := func(pointer string) { f.messages(pointer, "") }
	walk("/components/messages")
	channels, _ := root["channels"].(map[string]any)
	for _, channel := range sorted(channels) {
		at := "/channels/" + escape(channel)
		walk(at + "/messages") // version 3
		for _, operation := range []string{"publish", "subscribe"} {
			f.message(at+"/"+operation+"/message", "", 0)
		}
	}
	return f.found
}

type finder struct {
	root  map[string]any
	found []place
}

func (f *finder) messages(pointer, name string) {
	_, value := f.at(pointer, 0)
	all, _ := value.(map[string]any)
	for _, name := range sorted(all) {
		f.message(pointer+"/"+escape(name), name, 0)
	}
}

// maxReferences bounds how often a reference leads to another.
const maxReferences = 16

func (f *finder) message(pointer, name string, deep int) {
	pointer, value := f.at(pointer, 0)
	of, ok := value.(map[string]any)
	if !ok || deep > maxReferences {
		return
	}
	if choices, ok := of["oneOf"].([]any); ok {
		for i := range choices {
			f.message(fmt.Sprint(pointer, "/oneOf/", i), name, deep+1)
		}
		return
	}
	if _, ok := of["headers"].(map[string]any); !ok {
		return
	}
	for _, key := range []string{"messageId", "name"} {
		if text, ok := of[key].(string); ok {
			name = text
		}
	}
	one := place{name, pointer + "/headers"}
	if !slices.ContainsFunc(f.found, func(p place) bool { return p.pointer == one.pointer }) {
		f.found = append(f.found, one)
	}
}

// at follows a pointer and the references that it leads to within the document.
func (f *finder) at(pointer string, references int) (string, any) {
	var value any = f.root
	for _, step := range strings.Split(pointer, "/")[1:] {
		step = strings.NewReplacer("~1", "/", "~0", "~").Replace(step)
		switch of := value.(type) {
		case map[string]any:
			value = of[step]
		case []any:
			var i int
			if _, err := fmt.Sscan(step, &i); err != nil || i < 0 || i >= len(of) {
				return pointer, nil
			}
			value = of[i]
		default:
			return pointer, nil
		}
	}
	if of, ok := value.(map[string]any); ok {
		if to, ok := of["$ref"].(string); ok && strings.HasPrefix(to, "#/") && references < maxReferences {
			return f.at(to[1:], references+1)
		}
	}
	return pointer, value
}

func escape(step string) string { return strings.NewReplacer("~", "~0", "/", "~1").Replace(step) }

func sorted(m map[string]any) []string {
	var keys []string
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// Violation is what a header table has that was not agreed.
type Violation struct {
	Path string // of the header, as it is read: tenant, x-death[0].reason; "": the table as a whole
	Text string // the schema's words
}

// Violates reports whether the headers of a message are not as agreed. known is false where damage
// hides that.
func (c *Contract) Violates(m archive.Message, d *fieldtable.Dialect) (violates, known bool) {
	all, known := c.Violations(m, d)
	if c.checked.Add(1); len(all) > 0 {
		c.violate.Add(1)
	}
	return len(all) > 0, known
}

// Violations says what is not as agreed in the headers of a message, by the schema that fits best.
// Values that were removed before the message was stored are not held against it.
func (c *Contract) Violations(m archive.Message, d *fieldtable.Dialect) (all []Violation, known bool) {
	value, removed, ok := headers(m, d)
	if !ok {
		return nil, false
	}
	schemas := c.schemas
	if kind := kindOf(m); kind != "" {
		named := slices.DeleteFunc(slices.Clone(schemas), func(n named) bool { return n.name != kind })
		if len(named) > 0 {
			schemas = named
		}
	}
	for i, s := range schemas {
		var found []Violation
		err := s.schema.Validate(value)
		if wrong, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
			found = leaves(wrong, removed, nil)
		}
		if len(found) == 0 {
			return nil, true
		}
		if i == 0 || len(found) < len(all) {
			all = found
		}
	}
	return all, true
}

// leaves are the errors that have no further cause.
func leaves(e *jsonschema.ValidationError, removed map[string]bool, all []Violation) []Violation {
	for _, cause := range e.Causes {
		all = leaves(cause, removed, all)
	}
	if len(e.Causes) > 0 {
		return all
	}
	if len(e.InstanceLocation) > 0 && removed[e.InstanceLocation[0]] {
		return all
	}
	text := e.ErrorKind.LocalizedString(message.NewPrinter(language.English))
	return append(all, Violation{Path: path(e.InstanceLocation), Text: text})
}

func path(location []string) string {
	var b strings.Builder
	for i, step := range location {
		switch {
		case i > 0 && step != "" && strings.Trim(step, "0123456789") == "":
			b.WriteString("[" + step + "]")
		case i > 0:
			b.WriteString("." + step)
		default:
			b.WriteString(step)
		}
	}
	return b.String()
}
