package main

import (
	"slices"
	"strings"
)

// maskSecrets returns a command line with an asterisk for each byte of a secret.
func maskSecrets(args []string) []string {
	masked := slices.Clone(args)
	eachValue(args, func(i int, flag, value string) {
		// The value ends the argument, which an earlier call may have masked in part.
		text := []byte(masked[i])
		tail := text[len(text)-len(value):]
		for _, span := range secretSpans(flag, value) {
			copy(tail[span[0]:], strings.Repeat("*", span[1]-span[0]))
		}
		masked[i] = string(text)
	})
	return masked
}

// secretSpans returns where the secrets in the value of a flag begin and end.
func secretSpans(flag, value string) (spans [][2]int) {
	if isWholeSecret(flag) && !strings.HasPrefix(value, "@") {
		return [][2]int{{0, len(value)}}
	}

	if _, login, found := strings.Cut(value, managementLogin); found {
		spans = append(spans, [2]int{len(value) - len(login), len(value)})
	}
	for _, match := range passwordSettings(flag, value) {
		spans = append(spans, [2]int{match[2], match[3]})
	}
	if _, password := loginIn(value); password != "" {
		end := strings.LastIndex(value, "@")
		spans = append(spans, [2]int{end - len(password), end})
	}
	return spans
}
