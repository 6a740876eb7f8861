package main

import (
	"fmt"
	"regexp"
	"strings"
)

// failureMessages has one message for each failed top-level test. The summary repeats it, because a CI service
// may keep only the end of a long log, and a rare failure may not happen again.
type failureMessages map[failure]string

// loggedLine matches the first line of what a test has logged.
var loggedLine = regexp.MustCompile(`(?m)^ +(\w+\.go:\d+: .*)`)

// add keeps the last message of the first subtest that has failed.
func (m *failureMessages) add(pkg, test, output string) {
	topLevel, _, _ := strings.Cut(test, "/")
	key := failure{pkg, topLevel}
	lines := loggedLine.FindAllStringSubmatch(output, -1)
	if len(lines) == 0 || (*m)[key] != "" {
		return
	}

	if *m == nil {
		*m = failureMessages{}
	}
	(*m)[key] = lines[len(lines)-1][1]
}

// comment returns the message as a line that a shell ignores, or nothing.
func (m *failureMessages) comment(f failure) string {
	message := (*m)[f]
	if message == "" {
		return ""
	}
	return fmt.Sprintf("# %.400s\n", message)
}
