// Package routereport is the explained route of one message, and the fate of one that is sent. The routing model
// writes the route, and the page and the API show it. Its sentences have names between backticks, and no other backtick.
package routereport

// Verdict says whether a binding matches, or a queue is reached.
type Verdict string

// The verdicts.
const (
	Yes     Verdict = "yes"
	No      Verdict = "no"
	Unknown Verdict = "unknown"
)

// Report is the whole route, by today's bindings.
type Report struct {
	Legs []Leg // oldest first
	// Queues are those that any leg is known to reach, by name. Complete says that there are no others.
	Queues   []string
	Complete bool
	Notes    []string
}

// Leg is one pass through the exchanges: the publish, or what followed a failure.
type Leg struct {
	Keys []string
	Root Node
	// Taken has the bindings that match or may match, and Missed the others, nearest first.
	Taken, Missed []Binding
	Omitted       int // bindings that are in neither list
	Notes         []string
}

// Node is an exchange or a queue on the path.
type Node struct {
	Name       string
	IsExchange bool
	Kind       string  // such as "topic exchange"
	Via        Binding // zero at the root
	Event      string  // what is known to have happened in this queue
	Next       []Node
}

// Binding is a binding, or the step to an alternate exchange, with one reason for its verdict.
type Binding struct {
	Source, Destination, Key string
	ToExchange, Alternate    bool
	Matched                  Verdict
	Why                      string
}
