package contrast

import (
	"regexp"
	"slices"
	"strings"
)

// looks recognizes processes, releases and serial numbers by their names and spelling. Their behaviour is no help:
// one host after another looks just like one currency after another.
type looks struct {
	word, digits, process, numbered, version, dotted *regexp.Regexp
}

func newLooks() *looks {
	processes := []string{
		`^[\w.-]+@[\w-]+$`, `^(gen)?\d+@`, // a process at a host, but no e-mail address
		`^\d+\.\d+\.\d+\.\d+(:\d+)?$`, `^ip(-\d+){4}`, `\.(internal|local|lan|svc)\b`,
		`^[a-z][\w.-]*:\d{2,7}$`,       // with a port or a process id
		`-[0-9a-z]{8,10}-[0-9a-z]{5}$`, // a Kubernetes pod
	}
	return &looks{
		word:     regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+`),
		digits:   regexp.MustCompile(`\d+`),
		process:  regexp.MustCompile(strings.Join(processes, "|")),
		numbered: regexp.MustCompile(`^(?i:[a-z][a-z_-]{2,}\d+(\.[a-z][\w-]*)*|[0-9a-f]{12}|[0-9a-f-]{32,36})$`),
		dotted:   regexp.MustCompile(`^\d+\.\d+$`),
		version:  regexp.MustCompile(`\d\.\d+\.\d|^v\d|/v?\d+\.\d`),
	}
}

func (l *looks) namesProcess(col *column) bool {
	if namesRelease(col.path) { // such as MT-Host-AssemblyVersion
		return false
	}

	return slices.ContainsFunc(l.word.FindAllString(col.path, -1), func(word string) bool {
		switch strings.ToLower(word) {
		case "host", "hostname", "machine", "server", "node", "nodename", "pod", "container", "instance", "replica", "dyno",
			"process", "pid", "thread", "worker":
			return true
		case "origin", "sender", "ip", "connection", "boot": // in a body, these are usually the application's data
			return col.section == Header
		}
		return false
	})
}

func namesRelease(path string) bool {
	path = strings.ToLower(path)
	return slices.ContainsFunc([]string{"version", "release", "build", "commit", "revision", "deploy"}, func(word string) bool {
		return strings.Contains(path, word)
	})
}

// isProcess reports whether some values of a column name a process or a host. A name such as web-3 could be
// anything, so it counts only in a header that is constant in live traffic.
func (l *looks) isProcess(col *column, values []cell, constant bool) bool {
	switch {
	case namesRelease(col.path):
		return false
	case l.namesProcess(col), nearlyAllOf(values, l.process.MatchString):
		return true
	case col.path == PublisherPath:
		return nearlyAllOf(values, hasDigit)
	}
	return constant && col.section == Header && nearlyAllOf(values, l.numbered.MatchString)
}

func (l *looks) isRelease(col *column, values []cell) bool {
	dotted := col.section == Header && nearlyAllOf(values, l.dotted.MatchString) // in a body, 2.3 is usually an amount
	return dotted || namesRelease(col.path) || nearlyAllOf(values, l.version.MatchString)
}

// isSerial reports whether the live values count up, as ORD-10001 and ORD-10002 do, and the older ones differ from
// them only in their digits.
func (l *looks) isSerial(then, now []cell) bool {
	patterns := map[string]bool{}
	numbers := make([]cell, len(now))
	for i, v := range now {
		patterns[l.digits.ReplaceAllString(v.value, "0")] = true
		numbers[i] = cell{form: Number, value: strings.Join(l.digits.FindAllString(v.value, -1), "")}
	}

	return trends(numbers, trendOfCounter) && nearlyAllOf(then, func(value string) bool {
		return hasDigit(value) && patterns[l.digits.ReplaceAllString(value, "0")]
	})
}

func hasDigit(value string) bool { return charactersOf(value)&(1<<digitBit) != 0 }

func nearlyAllOf(cells []cell, holds func(value string) bool) bool {
	n := 0
	for value, count := range countValues(cells) {
		if holds(value) {
			n += count
		}
	}
	return n > 0 && float64(n) >= nearlyAll*float64(len(cells))
}
