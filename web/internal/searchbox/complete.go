package searchbox

import (
	"math"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Complete returns the headers and properties whose name or label contains the word that ends at a byte of the input.
// Those that begin with it come first. They replace typed[start:at].
func (b Box) Complete(typed string, at, limit int) (items []query.Completion, start int) {
	items, start = b.View.Complete(typed, at, limit)
	word := typed[start:at]
	if folded(word) == "" {
		return items, start
	}

	properties := b.properties()
	if labelled, from := completeLabel(properties, typed[:at], start); len(labelled) > 0 {
		return labelled[:min(limit, len(labelled))], from
	}

	names, _ := b.View.Complete("", 0, math.MaxInt)
	switch word[0] {
	case '$':
		names = properties
	case '"':
		word = word[1:]
	default:
		names = append(names, properties...)
	}

	for _, has := range []func(name, part string) bool{strings.HasPrefix, strings.Contains} {
		for _, name := range matching(names, word, has) {
			isListed := slices.ContainsFunc(items, func(item query.Completion) bool { return item.Insert == name.Insert })
			if !isListed && len(items) < limit {
				items = append(items, name)
			}
		}
	}
	return items, start
}

// completeLabel completes two words, such as "routing k". Replacing only the second would leave the first in the box.
func completeLabel(properties []query.Completion, typed string, lastWord int) (items []query.Completion, start int) {
	before, hasSpace := strings.CutSuffix(typed[:lastWord], " ")
	start = strings.LastIndexAny(before, " (") + 1

	// "OR i" is not the start of "origin".
	if first := folded(before[start:]); !hasSpace || first == "" || first == "or" {
		return nil, 0
	}
	return matching(properties, typed[start:], strings.HasPrefix), start
}

// matching returns the names that have a part, and then those whose label has it.
func matching(names []query.Completion, part string, has func(name, part string) bool) (found []query.Completion) {
	part = folded(part)

	var labelled []string
	for label, operands := range pageLabels() {
		if has(label, part) {
			labelled = append(labelled, operands...)
		}
	}

	var byLabel []query.Completion
	for _, name := range names {
		if has(folded(name.Name), part) {
			found = append(found, name)
		} else if slices.Contains(labelled, name.Insert) {
			byLabel = append(byLabel, name)
		}
	}
	return append(found, byLabel...)
}
