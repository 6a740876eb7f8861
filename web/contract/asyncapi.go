package contract

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// declared is a message of an AsyncAPI document.
type declared struct {
	at string // its place, for the user
	// names are what the property type may call it. addresses are the routing keys and queues of its channels.
	names     []string
	addresses []string
	headers   any // a standalone schema; nil: it has none
}

// finder collects the messages of an AsyncAPI document, each once.
type finder struct {
	*documents
	// traitsWin says that a trait overrides its message, as before AsyncAPI 3.
	traitsWin bool
	byPlace   map[string]*declared
	found     []*declared
	skipped   []string
	layers    []node // the messages and their traits
}

// children returns the members of an object by name, or the items of an array, with references resolved.
func (f *finder) children(n node) (names []string, all []node, err error) {
	if n, err = f.resolve(n); err != nil {
		return nil, nil, err
	}
	switch of := n.value.(type) {
	case map[string]any:
		names = slices.Sorted(maps.Keys(of))
	case []any:
		for i := range of {
			names = append(names, strconv.Itoa(i))
		}
	}
	all = make([]node, len(names))
	for i := 0; i < len(names) && err == nil; i++ {
		all[i], err = f.resolve(n.child(names[i]))
	}
	return names, all, err
}

func (f *finder) document(root node) error {
	err := f.messages(root.child("components").child("messages"), nil)
	for _, channels := range []node{root.child("channels"), root.child("components").child("channels")} {
		names, all, unreadable := f.children(channels)
		err = errors.Join(err, unreadable)
		for i := 0; i < len(all) && err == nil; i++ {
			addresses := []string{all[i].text("address"), all[i].text("bindings", "amqp", "queue", "name")}
			if f.traitsWin {
				addresses[0] = names[i]
			}
			err = errors.Join(f.messages(all[i].child("messages"), addresses),
				f.message(all[i].child("publish").child("message"), "", addresses, 0),
				f.message(all[i].child("subscribe").child("message"), "", addresses, 0))
		}
	}
	return err
}

func (f *finder) messages(n node, addresses []string) error {
	names, all, err := f.children(n)
	for i := 0; i < len(all) && err == nil; i++ {
		err = f.message(all[i], names[i], addresses, 0)
	}
	return err
}

func (f *finder) message(n node, key string, addresses []string, depth int) (err error) {
	if n, err = f.resolve(n); err != nil || n.value == nil || depth > maxReferences {
		return err
	}
	if n.child("oneOf").value != nil {
		_, choices, err := f.children(n.child("oneOf"))
		for i := 0; i < len(choices) && err == nil; i++ {
			err = f.message(choices[i], "", addresses, depth+1)
		}
		return err
	}
	m := f.byPlace[n.String()]
	if m == nil {
		m = &declared{at: n.String()}
		f.byPlace[m.at], f.found = m, append(f.found, m)
		err = f.read(n, m)
	}
	m.names, m.addresses = append(m.names, key), append(m.addresses, addresses...)
	return err
}

// read merges a message with its traits.
func (f *finder) read(n node, m *declared) error {
	_, layers, err := f.children(n.child("traits"))
	if err != nil {
		return err
	}
	if f.traitsWin {
		layers = append([]node{n}, layers...)
	} else {
		layers = append(layers, n)
	}
	f.layers = append(f.layers, layers...)
	for _, layer := range layers {
		bindings, _ := f.resolve(layer.child("bindings")) // without them, it has one name fewer
		m.names = append(m.names, layer.text("name"), layer.text("messageId"), bindings.text("amqp", "messageType"))
		if layer.child("headers").value == nil {
			continue
		}
		switch schema, err := f.schema(layer.child("headers")); {
		case errors.Is(err, errFormat):
			f.skipped = append(f.skipped, fmt.Sprintf("skipped %s: %v", layer.child("headers"), err))
		case err != nil:
			return err
		default:
			m.headers = f.merge(m.headers, schema, 0)
		}
	}
	return nil
}

// addressPattern returns what matches an address with parameters, such as order.{id}.placed, or nil.
func addressPattern(address string) *regexp.Regexp {
	literal := regexp.MustCompile(`\{[^}]*\}`).Split(address, -1)
	if len(literal) == 1 {
		return nil
	}
	for i := range literal {
		literal[i] = regexp.QuoteMeta(literal[i])
	}
	pattern, _ := regexp.Compile("^" + strings.Join(literal, "[^./]+") + "$") // nil if it is not UTF-8
	return pattern
}

// constrains reports whether a schema can refuse any header table.
func constrains(schema any) bool {
	members, isObject := schema.(map[string]any)
	if !isObject {
		return schema != nil && schema != true
	}
	for key, value := range members {
		switch key {
		case "type":
			if value != "object" {
				return true
			}
		case "properties", "patternProperties":
			if each, _ := value.(map[string]any); len(each) > 0 {
				return true
			}
		case "additionalProperties", "unevaluatedProperties", "propertyNames":
			if inner, _ := value.(map[string]any); value == false || len(inner) > 0 {
				return true
			}
		case "required", "$ref", "$dynamicRef", "$recursiveRef", "allOf", "anyOf", "oneOf", "not", "if", "enum", "const",
			"minProperties", "maxProperties", "dependencies", "dependentRequired", "dependentSchemas":
			return true
		}
	}
	return false
}
