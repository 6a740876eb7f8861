package query

import (
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"
)

// withoutJSONEscapes returns the value of a text that was copied from a JSON string, such as App\\Jobs or M\u00fcller.
func withoutJSONEscapes(copied string) (value string, ok bool) {
	if !strings.Contains(copied, `\`) {
		return "", false
	}

	err := json.Unmarshal([]byte(`"`+copied+`"`), &value)
	return value, err == nil
}

// unescapedTest writes a test with the value that its JSON escapes stand for. It returns "" if there are none.
func unescapedTest(test predicate) string {
	value, ok := withoutJSONEscapes(string(testedLiterals(test)[0].text))
	like, isLike := test.(*likePattern)

	switch {
	case !ok:
	case isLike && like.escape != `\`:
		return likeTest([]byte(value), like.escape)
	case isEquality(test):
		return equalTo(value)
	}
	return ""
}

// quotedAsShown quotes a value. One with backslashes gets single quotes, in which they are not doubled.
func quotedAsShown(value string) string {
	isPrintable := utf8.ValidString(value) && !strings.ContainsFunc(value, func(r rune) bool { return !unicode.IsPrint(r) })
	if isPrintable && strings.Contains(value, `\`) {
		return Text(value)
	}
	return string(appendQuoted(nil, value))
}
