package archive

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxName is the longest header name, in bytes.
const maxName = 255

// commaList rewrites a list of patterns so that only commas separate them, and drops its comments.
// A list that is in that form already is returned unchanged.
func commaList(list string) (string, error) {
	lines := strings.FieldsFunc(strings.NewReplacer("\\\r", "\r", "\\\n", "\n", `\\`, `\\`).Replace(list), isLineEnd)
	var items []string
	for _, line := range lines {
		line, err := withoutComment(line, len(lines) == 1)
		if err != nil {
			return "", err
		}
		for _, item := range splitUnescaped(line, func(r rune) bool { return r == ',' }) {
			patterns, err := splitItem(item)
			if err != nil {
				return "", err
			}
			items = append(items, patterns...)
		}
	}
	return strings.Join(items, ","), nil
}

func isLineEnd(r rune) bool { return r == '\n' || r == '\r' }

// isSeparator reports whether people write r between patterns in place of a comma.
func isSeparator(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune(";|，；\ufeff", r)
}

// withoutComment cuts a line at a # that begins a word. In a list of one line, a # that begins a
// comma-separated item and is followed by a name is part of that name.
func withoutComment(line string, only bool) (string, error) {
	previous, itemStart := ',', true
	for i, r := range unescaped(line) {
		if r == '#' && (previous == ',' || isSeparator(previous)) {
			comment := line[i:]
			next, size := utf8.DecodeRuneInString(comment[1:])
			switch {
			case only && itemStart && size > 0 && !unicode.IsSpace(next):
			case only && strings.Contains(comment, ","):
				return "", fmt.Errorf("%q is a comment, so what follows its comma would not be redacted; "+
					"put the comment after the last pattern, without commas", comment)
			default:
				return line[:i], nil
			}
		}
		previous, itemStart = r, r == ',' || (itemStart && r == ' ')
	}
	return line, nil
}

// splitItem splits one comma-separated item at other separators. "api key" may mean two headers or
// one with a space in its name, and a wrong guess leaks a value, so both readings are returned.
func splitItem(item string) ([]string, error) {
	words := slices.DeleteFunc(splitUnescaped(item, isSeparator), func(w string) bool { return w == "" })
	switch {
	case len(words) == 0 && strings.Trim(item, " ") == "", len(words) == 1 && words[0] == strings.Trim(item, " "):
		return []string{item}, nil
	case len(words) < 2:
		return words, nil
	}
	headers := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return w[0] == '$' })
	if len(headers) > 1 && slices.Contains(headers, "*") {
		return nil, fmt.Errorf(`%q would redact every header; write * alone for that, `+
			`or \ before a separator that is part of a name`, item)
	}
	whole := strings.TrimFunc(item, isSeparator)
	isMember := isMemberPattern(whole) && checkMemberPattern(whole) == nil && len(headers) == len(words)-1
	if (words[0][0] == '$' && !isMember) || len(whole) > maxName || !strings.HasSuffix(whole, words[len(words)-1]) {
		return words, nil
	}
	var escaped strings.Builder
	from := 0
	for i, r := range unescaped(whole) {
		if isSeparator(r) {
			escaped.WriteString(whole[from:i] + `\`)
			from = i
		}
	}
	return append(words, escaped.String()+whole[from:]), nil
}

// memberPrefix begins a pattern for the members of a body.
const memberPrefix = "$body."

func isMemberPattern(pattern string) bool {
	return len(pattern) >= len(memberPrefix) && strings.EqualFold(pattern[:len(memberPrefix)], memberPrefix)
}

// checkMemberPattern refuses a filter's path, which would match no name and so leave the value.
func checkMemberPattern(pattern string) error {
	name := pattern[len(memberPrefix):]
	if name == "" {
		return fmt.Errorf("%s lacks a name: write $body.NAME for a member, or $body for the whole body", pattern)
	}

	for _, r := range unescaped(name) {
		if r == '.' || r == '[' {
			return fmt.Errorf(`%s is a path: write only the member's name, as in $body.password, which matches at any depth, `+
				`or \ before a %c that is part of the name`, pattern, r)
		}
	}
	return nil
}

// unescaped yields the characters of text with their offsets. A backslash is yielded, and the
// character that it escapes is skipped.
func unescaped(text string) func(yield func(int, rune) bool) {
	return func(yield func(int, rune) bool) {
		skip := false
		for i, r := range text {
			if !skip && !yield(i, r) {
				return
			}
			skip = !skip && r == '\\'
		}
	}
}

func splitUnescaped(text string, isCut func(rune) bool) (parts []string) {
	from := 0
	for i, r := range unescaped(text) {
		if isCut(r) {
			parts = append(parts, text[from:i])
			from = i + utf8.RuneLen(r)
		}
	}
	return append(parts, text[from:])
}

// strayCharacter returns an error if a pattern holds the remains of another syntax, such as the
// quotes that an env file does not strip or the brackets of a YAML list. It would match nothing.
func strayCharacter(pattern string) error {
	for i, r := range unescaped(pattern) {
		first, last := i == 0, i+utf8.RuneLen(r) == len(pattern)
		if unicode.IsControl(r) || unicode.Is(unicode.Cf, r) ||
			((first || last) && strings.ContainsRune("'`‘’“”„", r)) ||
			(first && strings.ContainsRune("[{(^=", r)) || (last && r == ':') {
			return fmt.Errorf(`%q is not a valid pattern: remove %q, or write \ before it if it is part of the name`,
				pattern, r)
		}
	}
	return nil
}
