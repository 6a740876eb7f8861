package contract

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v4"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

const (
	// maxFileMiB limits each file of a contract.
	maxFileMiB = 16
	// maxReferences limits how often a reference leads to another.
	maxReferences = 16

	// A file has this prefix before its path in the contract's directory. A reference that climbs out of
	// the directory loses it.
	fileURL = "contract:///dir/"
	// A part of an AsyncAPI document is a schema of its own, with its place as the query. The compiler
	// takes time for the whole document at each schema that it finds inside one.
	partURL = "contract:///part?"
)

// documents reads a contract's file and those that it refers to.
type documents struct {
	dir  string
	read map[string]any // by URL
	text [][]byte       // of all that were read
}

var errElsewhere = errors.New("only files in the contract's own directory tree are read, never a URL")

// file returns the document at a URL without a fragment.
func (d *documents) file(address string) (any, error) {
	if document, ok := d.read[address]; ok {
		return document, nil
	}
	escaped, inside := strings.CutPrefix(address, fileURL)
	name, err := url.PathUnescape(escaped)
	if !inside || err != nil {
		return nil, errElsewhere
	}
	f, err := os.OpenInRoot(d.dir, filepath.FromSlash(name))
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	text, err := spelled.Read(f, maxFileMiB)
	if err != nil {
		return nil, err
	}
	return d.add(address, name, text)
}

func (d *documents) add(address, name string, text []byte) (any, error) {
	document, err := parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be parsed: %w", name, err)
	}
	d.read[address], d.text = document, append(d.text, text)
	return document, nil
}

// parse reads JSON as JSON, since YAML refuses some of it and rounds its numbers.
func parse(text []byte) (document any, err error) {
	if json.Valid(text) {
		return jsonschema.UnmarshalJSON(bytes.NewReader(text))
	}
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return nil, err
	}
	asJSON(&root)
	return document, root.Decode(&document)
}

// asJSON makes keys and unquoted dates text, which they are in JSON.
func asJSON(n *yaml.Node) {
	for i, child := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0 && child.ShortTag() != "!!merge"
		if child.Kind == yaml.ScalarNode && (isKey || child.ShortTag() == "!!timestamp") {
			child.Tag = "!!str"
		}
		asJSON(child)
	}
}

// node is a value, with the file that it is in and its JSON pointer there.
type node struct {
	file, pointer string
	value         any
}

func (n node) String() string { return strings.TrimPrefix(n.file, fileURL) + "#" + n.pointer }

func (n node) child(step string) node {
	child := node{file: n.file, pointer: n.pointer + "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(step)}
	switch of := n.value.(type) {
	case map[string]any:
		child.value = of[step]
	case []any:
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(of) {
			child.value = of[i]
		}
	}
	return child
}

// text returns the string at a path below n, or "".
func (n node) text(steps ...string) string {
	for _, step := range steps {
		n = n.child(step)
	}
	text, _ := n.value.(string)
	return text
}

// absolute resolves a reference in a file.
func absolute(file, reference string) (*url.URL, error) {
	base, err := url.Parse(file)
	if err != nil {
		return nil, err
	}
	return base.Parse(reference)
}

// resolve follows n while it is a reference.
func (d *documents) resolve(n node) (node, error) { return d.resolveWithin(n, maxReferences) }

func (d *documents) resolveWithin(n node, left int) (node, error) {
	reference := n.text("$ref")
	if reference == "" {
		return n, nil
	}
	fail := func(err error) (node, error) { return n, fmt.Errorf("the reference %s at %s: %w", reference, n, err) }
	u, err := absolute(n.file, reference)
	if err != nil {
		return fail(err)
	}
	if left == 0 {
		return fail(errors.New("it leads in a circle"))
	}
	steps := strings.Split(u.Fragment, "/")[1:]
	u.Fragment = ""
	to := node{file: u.String()}
	if to.value, err = d.file(to.file); err != nil {
		return fail(err)
	}
	for _, step := range steps {
		step = strings.NewReplacer("~1", "/", "~0", "~").Replace(step)
		if to.child(step).value == nil { // the path may lead through another reference
			if to, err = d.resolveWithin(to, left-1); err != nil {
				return n, err
			}
		}
		to = to.child(step)
	}
	if to.value == nil {
		return fail(errors.New("there is nothing at that place"))
	}
	return d.resolveWithin(to, left-1)
}

// standalone returns a copy of a schema in an AsyncAPI document whose references work from anywhere.
func standalone(file string, schema any) any {
	switch of := schema.(type) {
	case []any:
		items := make([]any, len(of))
		for i, item := range of {
			items[i] = standalone(file, item)
		}
		return items
	case map[string]any:
		members := make(map[string]any, len(of))
		for key, value := range of {
			if reference, ok := value.(string); ok && key == "$ref" {
				if u, err := absolute(file, reference); err == nil {
					value = partURL + url.QueryEscape(u.String())
				}
			}
			members[key] = standalone(file, value)
		}
		return members
	}
	return schema
}

// Load implements jsonschema.URLLoader.
func (d *documents) Load(address string) (any, error) {
	escaped, isPart := strings.CutPrefix(address, partURL)
	if !isPart {
		return d.file(address)
	}
	reference, err := url.QueryUnescape(escaped)
	if err != nil {
		return nil, err
	}
	return d.schema(node{file: fileURL, value: map[string]any{"$ref": reference}})
}

var errFormat = errors.New("only JSON Schema is read")

// schema returns the standalone schema at n, which may be a Multi Format Schema Object.
func (d *documents) schema(n node) (_ any, err error) {
	if n, err = d.resolve(n); err != nil {
		return nil, err
	}
	format := n.text("schemaFormat")
	if n.child("schema").value != nil {
		if !isJSONSchema(format) {
			return nil, fmt.Errorf("its schemaFormat is %s: %w", format, errFormat)
		}
		if n, err = d.resolve(n.child("schema")); err != nil {
			return nil, err
		}
	}
	return standalone(n.file, n.value), nil
}

func isJSONSchema(format string) bool {
	return format == "" || strings.HasPrefix(format, "application/schema+") || strings.HasPrefix(format, "application/vnd.aai.asyncapi")
}

// merge applies a JSON Merge Patch, as AsyncAPI does with traits. Both are standalone schemas.
func (d *documents) merge(target, patch any, depth int) any {
	into, isObject := d.inlined(target).(map[string]any)
	from, alsoObject := d.inlined(patch).(map[string]any)
	if !isObject || !alsoObject || depth > maxReferences {
		return patch
	}
	for key, value := range from {
		if value == nil {
			delete(into, key)
		} else {
			into[key] = d.merge(into[key], value, depth+1)
		}
	}
	return into
}

// inlined returns what a standalone schema refers to, or else the schema.
func (d *documents) inlined(schema any) any {
	if reference := (node{value: schema}).text("$ref"); reference != "" {
		if target, err := d.Load(reference); err == nil { // the compiler reports the error
			return target
		}
	}
	return schema
}
