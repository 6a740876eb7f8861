package searchbox

import (
	"context"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// pageLabels has the folded labels that differ from their property's name by more than case and punctuation.
func pageLabels() map[string][]string {
	return map[string][]string{
		"attempts":    {"$failure.attempts"},
		"cause":       {"$failure.cause"},
		"consumer":    {"$consumer_tag"},
		"died":        {"x-death[0].time"},
		"exception":   {"$failure.type", "$failure.root_type", "$failure.root_message", "$failure.message"},
		"failed":      {"$failure.time"},
		"file":        {"$source"},
		"origin":      {"$failure.queue"},
		"originqueue": {"$failure.queue"},
		"queue":       {"$source", "$failure.queue"},
		"read":        {"$received"},
		"reason":      {"$failure.reason"},
		"routingkey":  {"$failure.routing_key"},
		"sentto":      {"$exchange"},
		"type":        {"$body.messageType[0]"},
	}
}

// folded makes "Routing key", routingKey and $routing_key the same.
func folded(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || strings.ContainsRune("$_-.", r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

func (b Box) properties() []query.Completion {
	properties, _ := b.View.Complete("$", 1, math.MaxInt)
	return properties
}

func (b Box) isHeader(name string) bool {
	return slices.ContainsFunc(b.View.Names(), func(k archive.KeyCount) bool { return k.Key == name })
}

// operandsLabelled returns what the page may show under a label, the likeliest first.
func (b Box) operandsLabelled(label string) (operands []string) {
	if b.isHeader(label) {
		operands = append(operands, query.Name([]byte(label)))
	}

	label = folded(label)
	for _, property := range b.properties() {
		if folded(property.Name) == label {
			operands = append(operands, property.Insert)
		}
	}
	return append(operands, pageLabels()[label]...)
}

// operators matches what can follow the name in a comparison.
const operators = `\s*(?:[=<>]|!=)|\s+(?:NOT\s+)?(?:IN|LIKE|BETWEEN|CONTAINS|MATCHES|IS)\b`

// IsComparison reports whether input has an operator that a sentence would not have.
func IsComparison(typed string) bool { return regexp.MustCompile(operators).MatchString(typed) }

// labelOffers is for a filter that names something as the page labels it, such as "routing key = x".
func (b Box) labelOffers(ctx context.Context, typed string) []query.Note {
	operator := regexp.MustCompile(`(?i)` + operators + `|:\s`)
	conditions, _ := splitConditions(typed)

	filter := typed
	for _, c := range slices.Backward(conditions) {
		text := typed[c.from:c.to]
		at := operator.FindStringIndex(text)
		if at == nil {
			continue
		}
		if meant := b.withOperand(ctx, text[:at[0]], text[at[0]:]); meant != "" {
			filter = filter[:c.from] + meant + filter[c.to:]
		}
	}

	if filter == typed {
		return nil
	}

	in := query.ReadInput(filter, b.View.Names())
	compiled, err := query.Compile(b.asFilter(ctx, &in))
	if err != nil {
		return nil
	}
	return []query.Note{{Text: "A filter spells this name differently.", Readings: []string{compiled.String()}}}
}

// withOperand returns the condition with an operand in place of its label, or "" if it needs none or has none.
func (b Box) withOperand(ctx context.Context, label, test string) string {
	if in := query.ReadInput(label, b.View.Names()); in.Known && in.Err == nil {
		return ""
	}

	tests := []string{test}
	if value, isEquality := strings.CutPrefix(strings.TrimSpace(test), "="); isEquality {
		tests = append(tests, " = "+asValue(strings.TrimSpace(value))) // for a value with spaces
	}

	var conditions []string
	for _, operand := range b.operandsLabelled(strings.Trim(label, `"`)) {
		if i := slices.IndexFunc(tests, func(test string) bool { return isValid(operand + test) }); i >= 0 {
			conditions = append(conditions, operand+tests[i])
		}
	}

	// "Exception: timeout" is more often a line of a log.
	found := b.firstFound(ctx, conditions)
	if found != "" || len(conditions) == 0 || !IsComparison(test) {
		return found
	}
	return conditions[0]
}

func isValid(filter string) bool {
	_, err := query.Compile(filter)
	return err == nil
}

// firstFound returns the first filter that a stored message matches, or "". Together they have one search's time.
func (b Box) firstFound(ctx context.Context, filters []string) string {
	for _, filter := range filters {
		if occurs, _ := b.occurs(ctx, filter, b.View.Budget()/time.Duration(len(filters))); occurs {
			return filter
		}
	}
	return ""
}
