package conversation

import (
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// A full filter still has this room, for one more call and for what a page adds, such as a time range.
const (
	spareBytes      = 1536
	spareConditions = 16
)

// filter is alternatives, which are joined by OR.
type filter struct {
	conditions             []string
	messages, correlations []string // ids that suffice
	// keyed has the correlation ids that need another condition, by that.
	keyed map[string][]string
}

// grow makes a change, unless the filter has no room for it. The conversation then says that it is cut.
func (f *filter) grow(change func(grown *filter)) {
	if isFull(f.String()) {
		return
	}

	grown := *f
	grown.keyed = map[string][]string{}
	maps.Copy(grown.keyed, f.keyed)
	change(&grown)
	if _, err := query.Compile(grown.String()); err == nil {
		*f = grown
	}
}

func isFull(text string) bool {
	_, err := query.Compile(anyOf([]string{text, "a" + strings.Repeat(" OR a", spareConditions)}))
	return err != nil || len(text) > query.MaxSource-spareBytes
}

func (f *filter) addCondition(condition string) {
	f.grow(func(grown *filter) { grown.conditions = append(grown.conditions, condition) })
}

func (f *filter) addMessageID(id string) {
	f.grow(func(grown *filter) { grown.messages = append(grown.messages, id) })
}

func (f *filter) addCorrelationID(id string) {
	f.grow(func(grown *filter) { grown.correlations = append(grown.correlations, id) })
}

func (f *filter) addKeyed(id, condition string) {
	f.grow(func(grown *filter) { grown.keyed[condition] = append(grown.keyed[condition], id) })
}

func (f *filter) String() string {
	alternatives := append(slices.Clip(f.conditions), oneOf("$message_id", f.messages), oneOf("$correlation_id", f.correlations))
	for _, condition := range slices.Sorted(maps.Keys(f.keyed)) {
		alternatives = append(alternatives, allOf(oneOf("$correlation_id", f.keyed[condition]), condition))
	}
	return anyOf(alternatives)
}

// isKeyOfReply writes the condition on the routing key of a reply to this address.
func isKeyOfReply(replyTo string) string {
	if replyTo == directReplyTo {
		return "$routing_key LIKE " + query.Text(directReplyTo+".%")
	}
	return oneOf("$routing_key", []string{replyTo})
}

// oneOf writes the condition that a property is one of the texts that are not empty, or "" if there is none.
func oneOf(property string, texts []string) string {
	texts = distinct(texts)
	for i, text := range texts {
		texts[i] = query.Literal(text)
	}

	switch len(texts) {
	case 0:
		return ""
	case 1:
		return property + " = " + texts[0]
	}
	return property + " IN (" + strings.Join(texts, ", ") + ")"
}

func anyOf(conditions []string) string { return strings.Join(distinct(conditions), " OR ") }

func allOf(conditions ...string) string {
	return "(" + strings.Join(distinct(conditions), " AND ") + ")"
}

// distinct returns the texts that are not empty, each once and in their order.
func distinct(texts []string) (kept []string) {
	seen := map[string]bool{"": true}
	for _, text := range texts {
		if !seen[text] {
			seen[text] = true
			kept = append(kept, text)
		}
	}
	return kept
}
