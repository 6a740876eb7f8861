package query

import "regexp"

// UseSourceNames lets hints offer the name under which a queue is a source, and is recorded in exports. nameOf returns
// that name without the suffix that tells two sources apart.
func (s *ValueSample) UseSourceNames(nameOf func(queue string) string) {
	for _, c := range s.conditions {
		if c.operand != "$queue" && c.operand != "$source" {
			continue
		}

		for _, t := range c.terms {
			queue := string(t.literals[0].text)
			if name := nameOf(queue); isEquality(t.test) && name != queue {
				t.resembles = orSourceName(name, resemblance(t.test))
			}
		}
	}
}

func orSourceName(name string, other func(string) (nearValue, bool)) func(string) (nearValue, bool) {
	suffixed := regexp.MustCompile(`^` + regexp.QuoteMeta(name) + `(-[0-9a-f]{8})?$`)
	return func(text string) (nearValue, bool) {
		if suffixed.MatchString(text) {
			return nearValue{slip: slipSpelling, test: equalTo(text)}, true
		}
		return other(text)
	}
}
