package kit

import "strings"

// Counts writes the counts in a sentence as [Num] does. The terminal gets the same sentences, and has no separators.
func Counts(sentence string) string {
	words := strings.Split(sentence, " ")
	quoted := false
	for i, word := range words {
		digits := strings.TrimPrefix(word, "(")
		if !quoted && i+1 < len(words) && isCount(digits) && isCounted(words[i+1]) {
			for at := len(word) - 3; at > len(word)-len(digits); at -= 3 {
				words[i] = words[i][:at] + "," + words[i][at:]
			}
		}
		quoted = quoted != ((strings.Count(word, `"`)-strings.Count(word, `\"`))%2 == 1)
	}
	return strings.Join(words, " ")
}

func isCount(word string) bool {
	return len(word) > 3 && word[0] != '0' && strings.Trim(word, "0123456789") == ""
}

func isCounted(next string) bool {
	switch strings.TrimRight(next, ".,:;)") {
	case "messages", "queues", "more", "of", "wait":
		return true
	}
	return false
}
