package main

import (
	"fmt"
	"regexp"
	"strings"
)

// failureMessages has the last messages of each failed top-level test. The summary repeats them, because a CI
// service may keep only the end of a long log, and a rare failure may not happen again.
type failureMessages map[failure][]string

// keptMessages leaves room for the state that cleanups log after the failure itself.
const keptMessages = 3

// loggedLine matches the first line of what a test has logged.
var loggedLine = regexp.MustCompile(`(?m)^ +(\w+\.go:\d+: .*)`)

// add keeps the last messages of the first subtest that has failed.
func (m *failureMessages) add(pkg, test, output string) {
	topLevel, _, _ := strings.Cut(test, "/")
	key := failure{pkg, topLevel}
	lines := loggedLine.FindAllStringSubmatch(output, -1)
	if len(lines) == 0 || len((*m)[key]) > 0 {
		return
	}

	if *m == nil {
		*m = failureMessages{}
	}
	for _, line := range lines[max(len(lines)-keptMessages, 0):] {
		(*m)[key] = append((*m)[key], line[1])
	}
}

// comment returns the messages as lines that a shell ignores.
func (m *failureMessages) comment(f failure) string {
	var lines strings.Builder
	for _, message := range (*m)[f] {
		fmt.Fprintf(&lines, "# %.400s\n", message)
	}
	return lines.String()
}
