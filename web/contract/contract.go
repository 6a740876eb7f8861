// Package contract holds the headers of messages against what was agreed: the JSON Schema of the
// headers in an AsyncAPI document (version 2 or 3), or a schema by itself.
package contract

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Contract is the schemas of all documents that were read. It is safe for concurrent use.
type Contract struct {
	// A nil schema allows any headers. strict has all others.
	byName, byAddress map[string][]*jsonschema.Schema
	patterns          []patterned
	strict            []*jsonschema.Schema
	named             map[string]bool // the headers added in transit that a document names
	notes, warnings   []string

	checked, violate atomic.Uint64
}

// Counts is how often headers were held against the contract, and how often they were not as
// agreed. A message counts each time.
func (c *Contract) Counts() (checked, violations uint64) { return c.checked.Load(), c.violate.Load() }

// patterned is the schema of a message whose channel's address has parameters.
type patterned struct {
	address *regexp.Regexp
	schema  *jsonschema.Schema
}

// schemasFor returns the schemas of which a message has to fit one: those of its type, else those of its
// routing key or queue, else all that constrain anything. A dead letter counts where it failed.
func (c *Contract) schemasFor(m archive.Message, d *fieldtable.Dialect) []*jsonschema.Schema {
	if schemas := c.byName[kindOf(m)]; schemas != nil {
		return schemas
	}
	if len(c.byAddress) == 0 {
		return c.strict
	}
	addresses := []string{string(m.RoutingKey()), m.Origin().Queue}
	if f := query.FailureOf(m, d); f != nil {
		addresses = append([]string{f.RoutingKey, f.Queue}, addresses...)
	}
	for _, address := range addresses {
		schemas := slices.Clip(c.byAddress[address])
		for _, p := range c.patterns {
			if p.address != nil && p.address.MatchString(address) {
				schemas = append(schemas, p.schema)
			}
		}
		if schemas != nil {
			return schemas
		}
	}
	return c.strict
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
	value, removed, ok := headers(m.Unwrapped(), d)
	if !ok {
		return nil, false
	}
	for name := range value {
		if addedInTransit(name) && !c.named[name] {
			delete(value, name)
		}
	}
	for i, s := range c.schemasFor(m, d) {
		if s == nil {
			return nil, true
		}
		var found []Violation
		err := s.Validate(value)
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
