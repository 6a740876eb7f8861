package preview

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/headerglass/headerglass/web/internal/stamps"
)

const (
	routingKeyPath     = "$routing_key"
	failureReasonPath  = "$failure.reason"
	failureMessagePath = "$failure.root_message"
	failureTypePath    = "$failure.root_type"

	// A field is sparse if fewer than one in sparseShare messages have it.
	sparseShare = 3
	// minIDLength is the length from which hexadecimal digits are taken for a generated id.
	minIDLength = 12
	// maxGroupLength excludes stack traces and serialized objects.
	maxGroupLength = 60
)

// tier says how well a field tells messages apart. Lower is better.
type tier int

const (
	tierType tier = iota
	tierFailure
	tierRoutingKey
	tierWords   // few values, such as tenants
	tierNumbers // few values, such as versions
	tierPartial // few values, which many messages lack
	tierUnique  // short values that differ in most messages
	tierSparse
	tierPlumbing
	tierUseless
)

func tierOf(f *field) tier {
	isSparse := sparseShare*f.rows < f.size

	switch {
	case f.rows == 0 || len(f.path) > maxPathBytes || repeatsBrokerFact(f.name):
		return tierUseless
	case f.path == routingKeyPath:
		return tierRoutingKey
	case namesType(f.name) && !isSparse:
		return tierType
	case (f.path == failureMessagePath || f.path == failureReasonPath) && !isSparse:
		return tierFailure
	case isOpaque(f.values[0]) || f.shownLength() > maxGroupLength:
		return tierUseless
	case !f.hasFewValues() && f.shownLength() > maxColumnWidth:
		return tierUseless
	case isPlumbing(f.name):
		return tierPlumbing
	case isSparse:
		return tierSparse
	case !f.hasFewValues():
		return tierUnique
	case len(f.values) == 1 || sparseShare*(f.size-f.rows) > f.size:
		return tierPartial
	case isWord(f.values[0]):
		return tierWords
	}
	return tierNumbers
}

// namesType reports whether a field holds the type or the task of a message, in a framework or by custom.
func namesType(name string) bool {
	if slices.Contains(typePaths(), name) {
		return true
	}

	words := strings.FieldsFunc(strings.TrimPrefix(strings.ToLower(name), "x-"), func(r rune) bool {
		return strings.ContainsRune(separators, r)
	})
	return slices.Contains([]string{
		"type", "task", "taskname", "event", "eventtype", "eventname", "messagetype", "messagename",
		"cetype", "cloudeventstype",
	}, strings.Join(words, ""))
}

// repeatsBrokerFact reports whether a header repeats the failure, or numbers the deliveries.
func repeatsBrokerFact(name string) bool {
	return stamps.Named(name) || hasAnyPrefix(name,
		"x-stream-offset", "x-dotnet-pub-seq-no", "x-first-death-", "x-last-death-",
		"x-exception-", "MT-Fault-", "NServiceBus.ExceptionInfo.")
}

// isPlumbing reports whether a header describes the host, the tracing or the encoding instead of the message.
func isPlumbing(name string) bool {
	return hasAnyPrefix(strings.ToLower(name),
		"mt-host-", "$.diagnostics.", "nservicebus.version", "nservicebus.replyto", "nservicebus.originatingmachine",
		"nservicebus.transport.", "tracestate", "baggage", "x-datadog-", "x-b3-", "argsrepr", "kwargsrepr")
}

func hasAnyPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// isOpaque reports whether a value is a generated id or a time, by which nobody recognizes a message.
// It also decides the columns of an export, which must not change. A narrow list asks field.obscurity.
func isOpaque(value string) bool {
	return isTime(value) || (len(value) >= minIDLength && strings.Trim(value, "0123456789abcdefABCDEF-") == "")
}

func isTime(value string) bool {
	if len(value) <= len(time.DateOnly) || value[len("2006")] != '-' {
		return false
	}

	_, err := time.Parse(time.DateOnly, value[:len(time.DateOnly)])
	return err == nil
}

func isWord(value string) bool {
	return strings.ContainsFunc(value, unicode.IsLetter) && !strings.EqualFold(value, "true") && !strings.EqualFold(value, "false")
}
