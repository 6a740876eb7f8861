package routing

import (
	"slices"
	"strings"
	"unicode"
)

// FailureNamePattern matches, ignoring case, at least every name that speaks for a dead-letter queue.
const FailureNamePattern = `dlq|dlx|dead|error|fail|poison|park|quarantine|skipped|(^|[^a-z])(dl|xq)|(dl|xq)($|[^a-z])`

// queueName is what the words of a queue's name suggest.
type queueName struct {
	role     Role
	retries  bool
	observes bool   // it collects for people to look at, as "audit" does
	stem     string // the other words, such as "orders" of "ordersDLQ"
}

func readName(text string) (name queueName) {
	var stem []string
	all := slices.DeleteFunc(nameWords(text), func(word string) bool {
		return slices.Contains([]string{"q", "queue", "letter", "letters", "lot", "messages"}, word)
	})

	for i, word := range all {
		role := wordRole(word, i == len(all)-1)
		name.role = max(name.role, role)

		switch word {
		case "retry", "retries", "delay", "delayed", "wait", "backoff", "scheduled":
			name.retries = true
			continue
		case "all", "catchall", "audit", "archive", "backup", "copy", "log", "logger", "monitor", "monitoring", "alerts":
			name.observes = true
		}
		if role == WorkQueue {
			stem = append(stem, word)
		}
	}

	name.stem = strings.Join(stem, ".")
	return name
}

func wordRole(word string, isLast bool) Role {
	switch word {
	case "dlx", "dl", "xq", "dead", "parkinglot":
		return DeadLetterQueue
	case "parking", "parked", "poison", "quarantine", "quarantined":
		if isLast { // unlike parking.tickets
			return DeadLetterQueue
		}
		return Ambiguous
	case "error", "errors", "errorqueue", "failed", "failure", "failures", "skipped":
		return Ambiguous
	}

	if strings.Contains(word, "dlq") || strings.Contains(word, "deadletter") {
		return DeadLetterQueue
	}
	return WorkQueue
}

// nameWords splits a name in any case style into lower-case words and numbers.
func nameWords(text string) []string {
	var spaced strings.Builder
	runes := []rune(" " + text + " ")
	for i := 1; i < len(runes)-1; i++ {
		previous, r := runes[i-1], runes[i]
		startsWord := unicode.IsUpper(r) && (unicode.IsLower(previous) || unicode.IsLower(runes[i+1]))
		if startsWord || unicode.IsDigit(r) != unicode.IsDigit(previous) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
