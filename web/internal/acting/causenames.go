package acting

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

// causeNamer puts the causes of the journal's actions into words.
type causeNamer struct {
	lookUp func(id string) string
	titles map[string]string // by id, since each lookup is a search
}

// name returns the causes of an action's messages, and what its filter says beside them. It prefers the stored
// messages to the journal, whose texts are not redacted.
func (n *causeNamer) name(r *action.Record, redacts bool) (causes []string, rest string) {
	if !redacts {
		causes = slices.Clone(r.Causes)
	}

	filter, err := query.Compile(r.Filter)
	if err != nil || filter.MatchesAll() {
		return causes, r.Filter
	}

	var others []string
	for _, condition := range filter.Conjuncts() {
		id, isCause := causeID(condition)
		if isCause && n.title(id) != "" {
			causes = []string{n.title(id)}
		}

		named := isCause && len(causes) > 0
		if !named && !strings.EqualFold(condition, sources.InQueue) {
			others = append(others, condition)
		}
	}
	return causes, strings.Join(others, " AND ")
}

func (n *causeNamer) title(id string) string {
	if _, asked := n.titles[id]; !asked {
		n.titles[id] = n.lookUp(id)
	}
	return n.titles[id]
}

// causeID is the inverse of sources.OfCause.
func causeID(condition string) (id string, ok bool) {
	_, value, _ := strings.Cut(condition, " = ")
	id = strings.Trim(value, "'")
	return id, id != "" && condition == sources.OfCause(id)
}
