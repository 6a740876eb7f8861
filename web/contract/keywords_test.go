package contract

import (
	"fmt"
	"strings"
	"testing"
)

func TestNearMissesOfKeywordsAreWarnedOf(t *testing.T) {
	t.Parallel()
	places := map[string]string{
		"#":                          `{"minProperties": 1, %s}`,
		"#/properties/tenant":        `{"properties": {"tenant": {%s}}}`,
		"#/allOf/1/not":              `{"allOf": [{}, {"not": {%s}}]}`,
		"#/definitions/base":         `{"$ref": "#/definitions/base", "definitions": {"base": {%s}}}`,
		"#/components/schemas/base":  inAsyncAPI(`"headers": {"$ref": "#/components/schemas/base"}`, `"base": {"minProperties": 1, %s}`),
		"messages/m/headers/schema":  inAsyncAPI(`"headers": {"schemaFormat": "application/schema+json", "schema": {"minProperties": 1, %s}}`, ""),
		"messages/m/traits/0/header": inAsyncAPI(`"headers": {"minProperties": 1}, "traits": [{"headers": {%s}}]`, ""),
	}

	for key, meant := range map[string]string{
		"Required": "required", "requried": "required", "require": "required", "REQUIRED": "required", "tpye": "type",
		"min_length": "minLength", "maxlength": "maxLength", "enums": "enum", "patern": "pattern", "ref": "$ref",
		"property": "properties", "additonalProperties": "additionalProperties", "Not": "not", "oneof": "oneOf",
	} {
		for place, document := range places {
			c, err := load(t, fmt.Sprintf(document, `"`+key+`": ["tenant"]`))
			if err != nil {
				t.Fatalf("%s at %s: %v", key, place, err)
			}

			got := c.Warnings()
			if len(got) != 1 || !strings.Contains(got[0], place) || !strings.HasSuffix(got[0], `did you mean "`+meant+`"?`) {
				t.Errorf("%s at %s: got %q, want one warning that offers %s", key, place, got, meant)
			}
		}
	}
}

func inAsyncAPI(message, schemas string) string {
	return `{"asyncapi": "3.0.0", "components": {"messages": {"m": {` + message + `}}, "schemas": {` + schemas + `}}}`
}

func TestNamesDataAndExtensionsAreNoNearMisses(t *testing.T) {
	t.Parallel()
	for _, document := range []string{
		schema, version2, version3,
		`{"properties": {"Required": {}, "Type": {"enum": [{"Type": 1}], "default": {"requried": 1}}}}`,
		`{"required": ["a"], "x-type": 1, "owner": "billing", "version": 2, "note": "", "name": "", "nullable": true, "example": {}}`,
		`{"properties": {"next": {"$ref": "#"}}, "dependencies": {"Type": ["a"]}}`,
	} {
		c, err := load(t, document)
		if err != nil {
			t.Fatalf("%s: %v", document, err)
		}
		if got := c.Warnings(); len(got) > 0 {
			t.Errorf("%s: got %q, want no warning", document, got)
		}
	}
}

func TestAnEmptyContractsRefusalNamesTheNearMiss(t *testing.T) {
	t.Parallel()
	for document, want := range map[string]string{
		"Required: [tenant]":                          `did you mean "required"?`,
		inAsyncAPI(`"header": {"required": []}`, ""):  `did you mean "headers"?`,
		inAsyncAPI(`"headers": {"requried": []}`, ""): `did you mean "required"?`,
	} {
		if _, err := load(t, document); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", document, err, want)
		}
	}
}
