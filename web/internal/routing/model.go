// Package routing predicts where RabbitMQ sends a message, from the exchanges, bindings and queues of one virtual
// host. It does no I/O: package broker lists the Facts.
//
// Every answer is yes, no or unknown. A list that could not be fetched, an exchange type of a plugin, a policy that
// may or may not apply and a hidden header all give unknown, and never no.
package routing

import (
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// The exchange types whose rules are known.
const (
	Direct  = "direct"
	Fanout  = "fanout"
	Topic   = "topic"
	Headers = "headers"
)

// Facts is a virtual host at one moment. A nil list could not be fetched, which differs from an empty one.
type Facts struct {
	Broker    source.Broker
	Exchanges []Exchange
	Bindings  []Binding // those of the default exchange are implied
	Queues    []Queue
}

// Name is a setting whose empty value differs from its absence, since "" names the default exchange.
type Name struct {
	Set   bool
	Value string
}

// Exchange is an exchange with its policy applied.
type Exchange struct {
	Name, Type string
	// Alternates has the alternate exchange under each policy that may apply. It is nil if that is unknown.
	Alternates []Name
	// AutoDelete marks an exchange that the broker deletes with its last binding.
	AutoDelete bool
	// ForRedrives marks an exchange of headerglass's own, which brings its queue no new routing keys.
	ForRedrives bool
	// Delays marks a delayed-message exchange, which confirms a message before it routes it.
	Delays bool
}

// Binding leads from an exchange to a queue or to another exchange.
type Binding struct {
	Source, Destination string
	ToExchange          bool
	Key                 string
	// Arguments is an encoded field table. Only a headers exchange needs it.
	Arguments        []byte
	ArgumentsUnknown bool
}

// Queue is a queue with its policy applied.
type Queue struct {
	Name, Type string
	// DeadLettering has an entry for each policy that may apply. It is nil if that is unknown.
	DeadLettering []DeadLettering
	// Copy marks the temporary queue of a headerglass copy.
	Copy bool
	// Temporary marks an exclusive or auto-delete queue.
	Temporary bool
	// HasLengthLimit is set if an argument or a policy that may apply limits its messages or bytes.
	HasLengthLimit bool
}

// DeadLettering is when and where a queue dead-letters.
type DeadLettering struct {
	Exchange, Key Name
	HasTTL        bool
	TTL           time.Duration
	AtLeastOnce   bool
}

// Model answers questions about Facts. It never changes, and is safe for concurrent use.
type Model struct {
	facts     Facts
	exchanges map[string]*indexedExchange
	queues    map[string]*Queue
	into      map[destination][]*Binding
	hasCopies bool
	roles     func() *Roles
	deadIndex func() *deadLetterIndex
	deadEnds  func() []Queue
}

type destination struct {
	name       string
	isExchange bool
}

// indexedExchange builds its index at the first message, since most exchanges are never asked about.
type indexedExchange struct {
	Exchange
	bindings []*Binding
	copied   bool // one of them leads to a Queue that is a Copy
	byKey    func() *keyNode
	byHeader func() *headerIndex
}

// New returns the model of facts, which the caller must not change afterwards. The zero Facts know nothing.
func New(facts Facts) *Model {
	m := &Model{
		facts:     facts,
		exchanges: make(map[string]*indexedExchange, len(facts.Exchanges)),
		queues:    make(map[string]*Queue, len(facts.Queues)),
		into:      make(map[destination][]*Binding, len(facts.Queues)),
	}
	m.deadIndex = sync.OnceValue(m.indexDeadLetters)
	m.deadEnds = sync.OnceValue(m.findDeadEnds)
	m.roles = sync.OnceValue(m.classifyQueues)

	for _, x := range facts.Exchanges {
		m.addExchange(x)
	}
	for i, q := range facts.Queues {
		m.queues[q.Name] = &facts.Queues[i]
		m.hasCopies = m.hasCopies || q.Copy
	}
	for i := range facts.Bindings {
		m.addBinding(&facts.Bindings[i])
	}
	return m
}

func (m *Model) addExchange(listed Exchange) {
	x := &indexedExchange{Exchange: listed}
	x.byKey = sync.OnceValue(func() *keyNode { return indexKeys(x.bindings, x.Type == Topic) })
	x.byHeader = sync.OnceValue(func() *headerIndex { return indexHeaders(x.bindings, m.rules()) })
	m.exchanges[x.Name] = x
}

func (m *Model) addBinding(b *Binding) {
	if b.Source == "" {
		return
	}
	if m.exchanges[b.Source] == nil { // declared between two listings, so its type is unknown
		m.addExchange(Exchange{Name: b.Source})
	}

	x := m.exchanges[b.Source]
	x.bindings = append(x.bindings, b)
	x.copied = x.copied || m.leadsToCopy(b)

	to := destination{b.Destination, b.ToExchange}
	m.into[to] = append(m.into[to], b)
}

// Complete reports whether all three lists were fetched.
func (m *Model) Complete() bool {
	return m.facts.Exchanges != nil && m.facts.Bindings != nil && m.facts.Queues != nil
}

// HasCopies reports whether any queue is a Copy.
func (m *Model) HasCopies() bool { return m.hasCopies }

// Size is the number of exchanges, bindings and queues.
func (m *Model) Size() int {
	return len(m.facts.Exchanges) + len(m.facts.Bindings) + len(m.facts.Queues)
}

// Exchange returns an exchange, and whether it exists.
func (m *Model) Exchange(name string) (Exchange, Answer) {
	if x := m.exchanges[name]; x != nil {
		return x.Exchange, Yes
	}
	return Exchange{}, noIf(m.facts.Exchanges != nil)
}

// Queue returns a queue, and whether it exists.
func (m *Model) Queue(name string) (Queue, Answer) {
	if q := m.queues[name]; q != nil {
		return *q, Yes
	}
	return Queue{}, noIf(m.facts.Queues != nil)
}

// BindingsOf returns the bindings that lead to a queue. The caller must not change them.
func (m *Model) BindingsOf(queue string) []*Binding { return m.into[destination{name: queue}] }

// Broker is the product and version, as far as they are known.
func (m *Model) Broker() source.Broker { return m.facts.Broker }
