package contract

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// Load reads documents. An error names the file and the place in it.
func Load(files ...string) (*Contract, error) {
	c := &Contract{byName: map[string][]*jsonschema.Schema{}, byAddress: map[string][]*jsonschema.Schema{}, named: map[string]bool{}}
	for _, file := range files {
		text, err := spelled.ReadFile(file, maxFileMiB)
		if err == nil {
			err = c.add(file, text)
		}
		if err != nil {
			return nil, err
		}
	}
	return c, nil
}

// Notes lists each schema that was read, and each part that was skipped.
func (c *Contract) Notes() []string { return c.notes }

// Warnings names each key that is ignored, although it is nearly a keyword.
func (c *Contract) Warnings() []string { return c.warnings }

// add reads a document in YAML or JSON.
func (c *Contract) add(file string, text []byte) (err error) {
	d := &documents{dir: filepath.Dir(file), read: map[string]any{}}
	root := node{file: fileURL + url.PathEscape(filepath.Base(file))}
	if root.value, err = d.add(root.file, file, text); err != nil {
		return err
	}
	if _, ok := root.value.(map[string]any); !ok {
		return fmt.Errorf("%s is neither an AsyncAPI document nor a JSON Schema: it is not an object", file)
	}
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft7) // as in AsyncAPI
	compiler.UseLoader(d)
	before := len(c.strict)

	version := root.child("asyncapi").value
	f := finder{documents: d, traitsWin: fmt.Sprint(version) < "3", byPlace: map[string]*declared{}}
	if version != nil {
		if err = f.document(root); err != nil {
			return fmt.Errorf("%s: %s", file, sentence(err))
		}
		c.notes = append(c.notes, f.skipped...)
		for i, m := range f.found {
			if err = c.declare(compiler, root.file+"?message="+strconv.Itoa(i), m); err != nil {
				return fmt.Errorf("%s at %s is not a valid schema: %s", file, m.at[strings.IndexByte(m.at, '#'):]+"/headers", sentence(err))
			}
		}
	} else if err = c.declare(compiler, root.file, &declared{at: root.String(), headers: root.value}); err != nil {
		return fmt.Errorf("%s at # is not a valid schema: %s", file, sentence(err))
	}
	for _, text := range d.text {
		c.noteNamedHeaders(text)
	}

	// This comes last, because it may read files that no rule uses.
	var misspelled []string
	var ifEmpty string
	if version != nil {
		misspelled = d.misspelledInMessages(f.layers)
		ifEmpty = fmt.Sprintf("is AsyncAPI %v, but none of its messages has a headers schema that constrains anything; "+
			"such a schema lists the headers under properties", version)
	} else {
		misspelled = d.misspelledInSchema(root)
		ifEmpty = "constrains nothing; a JSON Schema lists the headers under properties"
	}
	if len(c.strict) == before {
		return fmt.Errorf("%s %s", file, strings.Join(append([]string{ifEmpty}, misspelled...), "; "))
	}
	c.warnings = append(c.warnings, misspelled...)
	return nil
}

// declare adds a message under its names and addresses. One without constraints has a nil schema there.
func (c *Contract) declare(compiler *jsonschema.Compiler, address string, m *declared) (err error) {
	var schema *jsonschema.Schema
	if m.headers != nil {
		if err = compiler.AddResource(address, m.headers); err == nil {
			schema, err = compiler.Compile(address)
		}
	}
	if err != nil {
		return err
	}
	note := "read " + m.at
	if constrains(m.headers) {
		c.strict = append(c.strict, schema)
	} else {
		schema, note = nil, note+", which allows any headers"
	}
	c.notes = append(c.notes, note)
	for _, name := range m.names {
		c.byName[name] = append(c.byName[name], schema)
	}
	for _, address := range m.addresses {
		c.byAddress[address] = append(c.byAddress[address], schema)
		if strings.Contains(address, "{") {
			c.patterns = append(c.patterns, patterned{addressPattern(address), schema})
		}
	}
	delete(c.byName, "")
	delete(c.byAddress, "")
	return nil
}

func sentence(err error) string {
	text := strings.NewReplacer(partURL, "", url.QueryEscape(fileURL), "", fileURL, "", "%23", "#", "%2F", "/").Replace(err.Error())
	return strings.Join(strings.Fields(text), " ")
}
