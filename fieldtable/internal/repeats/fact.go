package repeats

import "strings"

// IsFact reports whether a text says where, when or why a message failed. It stays even if it repeats a redacted text,
// which it does by chance. Applications also write errors under the names of a reason and a time, so the text counts too.
func IsFact(name, text []byte) bool {
	word := lettersOf(name)
	return NamesAddress(name) || isBrokersReason(word, text) || (namesFailureTime(word) && mayBeTime(text))
}

// isBrokersReason leaves out the reasons that are too short to hold a secret.
func isBrokersReason(word string, text []byte) bool {
	isNamed := word == "reason" || word == "firstdeathreason" || word == "lastdeathreason"
	return isNamed && (string(text) == "rejected" || string(text) == "delivery_limit")
}

func namesFailureTime(word string) bool {
	if word == "nservicebustimeoffailure" || word == "redeliveredat" {
		return true
	}

	for _, format := range [...]string{"utc", "ms", "iso"} {
		word = strings.TrimSuffix(word, format)
	}
	for _, kind := range [...]string{"timestamp", "datetime", "time", "date", "at", "ts"} {
		if qualifier, ok := strings.CutSuffix(word, kind); ok {
			isEarlier := strings.Contains(qualifier, "orig") || strings.Contains(qualifier, "source")
			return qualifier == "" || (speaksOfFailure(qualifier) && !isEarlier)
		}
	}
	return false
}

func mayBeTime(text []byte) bool {
	const longest, fewestDigits = 64, 8
	if len(text) > longest {
		return false
	}

	digits := 0
	for _, c := range text {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	return digits >= fewestDigits
}
