package query

// TimesOf says what the times of some failed messages are.
type TimesOf uint8

// Messages that differ have both bits. Without a bit, none records a time.
const (
	TimesOfFailure TimesOf = 1 << iota
	// TimesOfSending is for messages that record no time of failure.
	TimesOfSending
)

// String returns the word of the API.
func (t TimesOf) String() string { return [...]string{"", "failure", "sending", "both"}[t] }

// ParseTimesOf undoes String.
func ParseTimesOf(word string) TimesOf {
	for t := range (TimesOfFailure | TimesOfSending) + 1 {
		if t.String() == word {
			return t
		}
	}
	return 0
}
