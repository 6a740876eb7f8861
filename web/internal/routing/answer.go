package routing

// Answer is a fact that may be unknown, which is its zero value. The order makes min a logical and, max an or, and
// negation a not.
type Answer int8

// The answers.
const (
	No      Answer = -1
	Unknown Answer = 0
	Yes     Answer = 1
)

// AnswerOf converts a fact that is known.
func AnswerOf(fact bool) Answer {
	if fact {
		return Yes
	}
	return No
}

func (a Answer) String() string { return [...]string{"no", "unknown", "yes"}[a-No] }

func noIf(certain bool) Answer { return min(Unknown, AnswerOf(!certain)) }

func yesIf(certain bool) Answer { return max(Unknown, AnswerOf(certain)) }

// Agreed returns the answer that all possibilities give. It is unknown if they differ, or if there is none.
func Agreed[T any](possible []T, ask func(T) Answer) Answer {
	agreed := Unknown
	for i, one := range possible {
		answer := ask(one)
		if i > 0 && answer != agreed {
			return Unknown
		}
		agreed = answer
	}
	return agreed
}
