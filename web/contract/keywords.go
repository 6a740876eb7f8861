package contract

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// The keywords of all drafts of JSON Schema, and those that AsyncAPI and OpenAPI add, by what their values are.
const (
	// A schema, or an array of them.
	schemaKeywords = "additionalItems additionalProperties allOf anyOf contains contentSchema else if items not oneOf prefixItems " +
		"propertyNames then unevaluatedItems unevaluatedProperties"
	// Schemas by names that the author chooses.
	namedSchemaKeywords = "properties patternProperties definitions $defs dependencies dependentSchemas"
	dataKeywords        = "required type enum const pattern format minimum maximum exclusiveMinimum exclusiveMaximum multipleOf " +
		"minLength maxLength minItems maxItems uniqueItems minContains maxContains minProperties maxProperties dependentRequired " +
		"$ref $schema $id id $anchor $dynamicRef $dynamicAnchor $recursiveRef $recursiveAnchor $vocabulary $comment " +
		"title description default examples example deprecated readOnly writeOnly contentEncoding contentMediaType " +
		"discriminator externalDocs nullable xml"

	// messageKeywords are the fields of a message or a trait in AsyncAPI.
	messageKeywords = "headers traits name messageId bindings payload correlationId schemaFormat contentType title summary " +
		"description tags externalDocs examples deprecated oneOf $ref"
)

// keywordCheck finds misspelled keywords. JSON Schema ignores a keyword that it does not know, so a contract with
// "requried" would report no violation.
type keywordCheck struct {
	*documents
	visited  map[string]bool
	warnings []string
}

// misspelledInSchema returns a warning for each near miss in a JSON Schema, and in what it refers to.
func (d *documents) misspelledInSchema(root node) []string {
	check := keywordCheck{documents: d, visited: map[string]bool{}}
	check.schema(root)
	return check.warnings
}

// misspelledInMessages is misspelledInSchema for the messages and traits of an AsyncAPI document.
func (d *documents) misspelledInMessages(messages []node) []string {
	check := keywordCheck{documents: d, visited: map[string]bool{}}
	for _, message := range messages {
		check.members(message, messageKeywords)

		headers, err := d.resolve(message.child("headers"))
		if err != nil {
			continue
		}
		if headers.child("schema").value == nil {
			check.schema(headers)
		} else if isJSONSchema(headers.text("schemaFormat")) {
			check.schema(headers.child("schema"))
		}
	}
	return check.warnings
}

func (c *keywordCheck) schema(n node) {
	if items, isArray := n.value.([]any); isArray {
		for i := range items {
			c.schema(n.child(strconv.Itoa(i)))
		}
		return
	}

	for _, key := range c.members(n, schemaKeywords+" "+namedSchemaKeywords+" "+dataKeywords) {
		switch child := n.child(key); {
		case key == "$ref":
			if target, err := c.resolve(n); err == nil { // the compiler reports the error
				c.schema(target)
			}
		case slices.Contains(strings.Fields(schemaKeywords), key):
			c.schema(child)
		case slices.Contains(strings.Fields(namedSchemaKeywords), key):
			for _, name := range keysOf(child) {
				c.schema(child.child(name))
			}
		}
	}
}

// members checks the keys of an object, and returns them. It returns none at a second visit.
func (c *keywordCheck) members(n node, keywords string) []string {
	if c.visited[n.String()] {
		return nil
	}
	c.visited[n.String()] = true

	keys := keysOf(n)
	known := strings.Fields(keywords)
	for _, key := range keys {
		if meant := nearMiss(key, known); meant != "" {
			c.warnings = append(c.warnings, fmt.Sprintf("%q at %s is not a keyword, and is ignored; did you mean %q?", key, n, meant))
		}
	}
	return keys
}

func keysOf(n node) []string {
	object, _ := n.value.(map[string]any)
	return slices.Sorted(maps.Keys(object))
}

// nearMiss returns the keyword that key was probably meant to be, or "".
func nearMiss(key string, keywords []string) (meant string) {
	if slices.Contains(keywords, key) || strings.HasPrefix(key, "x-") {
		return ""
	}

	word := folded(key)
	least := 0
	for _, keyword := range keywords {
		if typos, near := typosBetween(word, folded(keyword)); near && (meant == "" || typos < least) {
			meant = keyword
			least = typos
		}
	}
	return meant
}

// folded makes min_length, MinLength and minLength equal.
func folded(word string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("$_- ", r) {
			return -1
		}
		return r
	}, strings.ToLower(word))
}

// typosBetween allows more typos in a longer keyword, since one changed letter turns a short one into another word.
func typosBetween(word, keyword string) (typos int, near bool) {
	const (
		lettersForOneTypo  = 4
		lettersForTwoTypos = 7
		lettersForEnding   = 10 // as in "property" for "properties"
	)

	allowed := 0
	switch {
	case len(keyword) >= lettersForEnding:
		allowed = 3
	case len(keyword) >= lettersForTwoTypos:
		allowed = 2
	case len(keyword) >= lettersForOneTypo:
		allowed = 1
	}

	for i := 1; i < len(keyword); i++ {
		swapped := keyword[:i-1] + keyword[i:i+1] + keyword[i-1:i] + keyword[i+1:]
		if word == swapped && word != keyword {
			return 1, true
		}
	}
	return nearest.Within(word, keyword, allowed)
}
