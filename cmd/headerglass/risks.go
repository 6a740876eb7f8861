package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// checkRisks refuses a name in --accept that is not a risk.
func checkRisks(accepted []source.Risk) error {
	var valid []string
	for _, risk := range source.Risks() {
		valid = append(valid, string(risk))
	}
	for _, risk := range accepted {
		if !slices.Contains(valid, string(risk)) {
			return usageError{fmt.Sprintf("--accept %q is not a risk; valid: %s", risk, strings.Join(valid, ", "))}
		}
	}
	return nil
}
