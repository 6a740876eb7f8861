package main

import (
	"cmp"
	"reflect"
	"regexp"
	"testing"
)

// TestRemediesNameFlags: what a sentence of the consumer advises can be done.
func TestRemediesNameFlags(t *testing.T) {
	t.Parallel()
	parser, err := newParser(&cli{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	flags := map[string]bool{}
	for _, command := range parser.Model.Children {
		for _, flag := range command.Flags {
			flags[command.Name+" --"+flag.Name] = true
		}
	}
	commands := map[string]string{"SomeCopies": "redrive", "AllCopies": "redrive", "OtherVHost": "redrive", "Channels": "redrive"}
	remedies := reflect.ValueOf(brokerRemedies())
	for i := range remedies.NumField() {
		name, remedy := remedies.Type().Field(i).Name, remedies.Field(i).String()
		named := regexp.MustCompile(`--[a-z-]+`).FindAllString(remedy, -1)
		if len(named) == 0 && name != "Consent" { // only a plan on the page has that, beside its button
			t.Errorf("%s names no flag: %q", name, remedy)
		}
		command := cmp.Or(commands[name], "serve")
		for _, flag := range named {
			if !flags[command+" "+flag] {
				t.Errorf("%s: %s has no flag %s", name, command, flag)
			}
		}
	}
}
