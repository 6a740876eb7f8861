package repeats

import (
	"bytes"
	"slices"
	"strings"
)

// NamesAddress reports whether a header, a field or a member is where a failure's record has its queue, exchange or
// routing key. Those stay even if they repeat a redacted text, such as a tenant, because a message's own exchange and
// key do, and a dead letter without them has no origin.
//
// The package failure reads these records from stored messages, and so cannot be asked. Its tests compare the two.
func NamesAddress(name []byte) bool {
	word := lettersOf(name)
	switch word {
	case "nservicebusfailedq", "mtfaultinputaddress", "originaldestination", "topicpoisoned", "originalreceivername", "routedqueues",
		"headerglassdeaths", "headerglasstarget", "headerglasssource", "headerglassoverruled":
		return true
	}

	word = strings.TrimSuffix(strings.TrimSuffix(word, "name"), "s")
	if endsInRK(name) {
		word = strings.TrimSuffix(word, "rk") + "routingkey"
	}
	for _, kind := range [...]string{"queue", "exchange", "routingkey"} {
		if qualifier, ok := strings.CutSuffix(word, kind); ok {
			return qualifier == "" || speaksOfFailure(qualifier)
		}
	}
	return false
}

// lettersOf returns the letters of a name in lower case, without a leading x. It is empty for a very long one.
func lettersOf(name []byte) string {
	const longest = 64
	if len(name) > longest {
		return ""
	}

	letters := make([]byte, 0, longest)
	for _, c := range name {
		if c |= 'a' - 'A'; 'a' <= c && c <= 'z' {
			letters = append(letters, c)
		}
	}
	return strings.TrimPrefix(string(letters), "x")
}

// endsInRK tells the abbreviation from the end of a word such as network.
func endsInRK(name []byte) bool {
	return bytes.HasSuffix(name, []byte("-rk")) || bytes.HasSuffix(name, []byte("_rk")) || bytes.HasSuffix(name, []byte("Rk"))
}

func speaksOfFailure(qualifier string) bool {
	stems := [...]string{
		"orig", "source", "src", "from", "death", "dead", "fail", "fault", "error", "exception", "reject", "nack", "poison",
		"park", "quarantine",
	}
	return strings.HasPrefix(qualifier, "dl") ||
		slices.ContainsFunc(stems[:], func(stem string) bool { return strings.Contains(qualifier, stem) })
}
