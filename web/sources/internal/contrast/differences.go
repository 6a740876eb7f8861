package contrast

import "slices"

// Differences compares any two sets of rows. For each field it returns the condition that is most clearly more
// frequent in the first, the clearest first. decoys has the paths whose values follow the clock.
func Differences(rows, against []Row, most int) (found []Condition, decoys []string) {
	c := newComparison(rows, against)
	c.list(leastSupport)
	required := requiredEvidence(c.tests, chanceOfFinding)

	for _, k := range c.candidates {
		if k.evidence < required || len(found) == most {
			break
		}

		named := slices.ContainsFunc(found, func(f Condition) bool { return covers(f, k.Path) })
		if !named && c.admits(k) && !c.onlyDrifts(k) {
			found = append(found, k.Condition)
		}
	}

	if slices.ContainsFunc(found, func(f Condition) bool { return f.Section == Body }) { // that is why the size differs
		found = slices.DeleteFunc(found, func(f Condition) bool { return f.Path == sizePath })
	}

	for _, col := range c.table.columns {
		if col.section == Header && c.isClock(col) {
			decoys = append(decoys, col.path)
		}
	}
	return found, decoys
}
