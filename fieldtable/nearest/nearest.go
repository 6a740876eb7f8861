// Package nearest finds what was probably meant by a word that nothing is called.
package nearest

import "github.com/agnivade/levenshtein"

// To is the one of words that needs the fewest changes to become word; of equal ones the first.
// "" where there are none.
func To(word string, words []string) (best string) {
	least := -1
	for _, w := range words {
		if n := Distance(word, w); least < 0 || n < least {
			least, best = n, w
		}
	}
	return best
}

// Distance is the number of characters to insert, delete or replace to get from a to b (Levenshtein).
func Distance(a, b string) int { return levenshtein.ComputeDistance(a, b) }

// Within returns the [Distance] from a to b if it is at most limit.
func Within(a, b string, limit int) (distance int, ok bool) {
	if max(len(a)-len(b), len(b)-len(a)) > limit {
		return 0, false
	}

	distance = Distance(a, b)
	return distance, distance <= limit
}
