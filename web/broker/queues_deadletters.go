package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// addDeadLetterQueues marks the dead-letter queues of a list. If the list is only the first page, it adds
// those of the later pages that are named like one.
func (l *Lister) addDeadLetterQueues(ctx context.Context, list *source.Queues, filtered bool) {
	if len(list.List) == 0 {
		return
	}
	if !filtered && len(list.List) < list.Matching {
		more, _ := l.list(ctx, url.Values{"name": {routing.FailureNamePattern}, "use_regex": {"true"}}) // the list is useful without
		list.List = append(list.List, more.List...)
		slices.SortStableFunc(list.List, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		list.List = slices.CompactFunc(list.List, func(a, b source.Queue) bool { return a.Name == b.Name })
	}

	wired := l.wiring(ctx, l.vhost, management.Listing{})
	wired.SetRoles(list.List)
	for i := len(list.List) - 1; len(list.List) > MostQueues; i-- {
		if !list.List[i].HoldsDeadLetters || i < len(list.List)-MostQueues {
			list.List = slices.Delete(list.List, i, i+1)
		}
	}
}

func (l *Lister) wiring(ctx context.Context, vhost string, known management.Listing) deadletters.Wiring {
	if vhost == l.vhost {
		known = l.host.api.Recent(known)
	}
	model, err := l.api().RoutingModel(ctx, vhost, known)
	if err != nil {
		err = fmt.Errorf("dead-letter queues may be missing, because the routing of vhost %q is unknown: %w", vhost, err)
	}

	wired := deadletters.Wiring{Model: model, Roles: model.Roles(), Incomplete: err}
	if vhost != l.vhost || l.cfg.VHost != "" {
		wired.OtherVHost = vhost
	}
	return wired
}

// FoundDeadLetters is what to read in order to see each failure once.
type FoundDeadLetters struct {
	// Queues hold messages now. Their Ready and Consumers come from the queues themselves where the user may ask: the
	// statistics can miss the latest messages, and still show a consumer that has left.
	Queues []FoundQueue
	// All names every dead-letter queue, also the empty ones and those that are not to be read.
	All []string
	// Unread hold only copies, and are not among them.
	Unread []UnreadCopies
	// Notes are sentences about the queues with messages that are not among them.
	Notes []string
	// Incomplete says why queues may be missing, or is nil.
	Incomplete error
	// None is set if the virtual host is closed to the user, or has no dead-letter queue at all, not even an empty one.
	None bool
}

// UnreadCopies is a queue of copies that has Surplus more messages than its home queues together.
type UnreadCopies struct {
	VHost, Queue string
	Homes        []string
	Surplus      int
	Depth        int
}

// Since returns u without the surplus that the failures after an earlier count can explain. While a home queue is
// held, only the statistics show its new messages, and they lag.
func (u UnreadCopies) Since(earlier UnreadCopies) UnreadCopies {
	arrivals := max(0, u.Depth-earlier.Depth)
	u.Surplus = max(u.Surplus-arrivals, min(u.Surplus, earlier.Surplus))
	return u
}

// FoundQueue is a dead-letter queue, with the rule for its messages.
type FoundQueue struct {
	source.DeadLetterQueue
	Rule *DeadLetterRule
	// Backlog is for Twins.SetBacklog.
	Backlog action.Backlog
}

// FindDeadLetters returns the dead-letter queues that hold messages. Its errors are as those of List.
func (l *Lister) FindDeadLetters(ctx context.Context, everyVHost bool) (found FoundDeadLetters, err error) {
	hosts, err := l.survey(ctx, everyVHost)
	found.None = management.IsRefusal(err) || (err == nil && !slices.ContainsFunc(hosts, deadletters.MayHaveAny))

	var others, held []string
	for _, host := range hosts {
		found.Incomplete = cmp.Or(found.Incomplete, host.Incomplete)
		found.addDeadEnds(&host, len(hosts) > 1)
		host.Queues = slices.DeleteFunc(host.Queues, func(q source.Queue) bool {
			return q.Exclusive || (host.Roles.Of(q.Name) == routing.WorkQueue && !deadletters.Unattended(q))
		})
		if len(host.Queues) == 0 {
			continue
		}

		counter, end := l.openDepthCounter(ctx, host.Name)
		listed := slices.Clone(host.Queues)
		for i := range host.Queues {
			counter.countBacklog(&host, i)
		}
		var heldHere map[string]bool
		if l.cfg.AwaitIdle && counter.ch != nil {
			heldHere = l.awaitIdle(ctx, counter, &host, listed)
		}
		counter.recountEmpty(&host)
		l.doubtZeros(ctx, counter, &host, listed)

		for _, q := range host.Queues {
			q.HoldsDeadLetters = host.HoldsDeadLetters(q) || heldHere[q.Name]
			if q.HoldsDeadLetters {
				found.All = append(found.All, q.Name)
			}
			if q.HoldsDeadLetters && (q.Depth() > 0 || q.DepthUnknown || q.Hidden.Count() > 0) {
				if found.add(&host, q, counter, l.cfg.Remedies) && heldHere[q.Name] {
					held = append(held, q.Name)
				}
			} else if deadletters.Unattended(q) {
				others = append(others, q.Name)
			}
		}
		end()
	}

	if len(held) > 0 {
		found.Incomplete = errors.Join(found.Incomplete, errHeldByHeaderglass(held))
	}
	if len(others) > 0 {
		found.Notes = append(found.Notes, "Other queues that hold messages and have no consumer: "+quoteFirst(others)+".")
	}
	return found, err
}

// addDeadEnds names the dead letters that reach none of the queues. Those that an at-least-once queue keeps
// meanwhile are missing from the answer. Beside a route that works, they are only on their way.
func (f *FoundDeadLetters) addDeadEnds(host *deadletters.VHost, several bool) {
	ends := source.DeadEnds{}
	for _, q := range host.Queues {
		name := strconv.Quote(q.Name)
		if several {
			name += " in " + strconv.Quote(host.Name)
		}

		if host.Model.DropsDeadLetters(q.Name) != routing.Yes {
			continue
		}
		ends.Add(q.DeadLetterExchange, name)

		wired, _ := host.Model.Queue(q.Name)
		keepsThem := slices.ContainsFunc(wired.DeadLettering, func(d routing.DeadLettering) bool { return d.AtLeastOnce })
		if keepsThem && q.Hidden.Count() > 0 {
			f.Incomplete = errors.Join(f.Incomplete, fmt.Errorf("queue %s keeps %s, which no client can read", name, q.Hidden))
		}
	}
	f.Notes = append(f.Notes, ends.Sentences()...)
}

func (f *FoundDeadLetters) add(host *deadletters.VHost, q source.Queue, counter *depthCounter, remedies Remedies) (toRead bool) {
	// Copies stay for good, so reading them in every run would use up their deliveries.
	copies := host.Roles.CopiesIn(q.Name)
	if len(copies.Homes) > 0 && !copies.Own && (readCosts(q, host.Model.Broker()) || q.Type == "stream" || q.AutoDelete) {
		note := fmt.Sprintf("Queue %q receives only twins of the dead letters in %s, so it is skipped", q.Name, quoteFirst(copies.Homes))
		if q.Type != "stream" {
			note = remedied(note, remedies.forCopies(host.OtherVHost, q.Name, ""))
			f.Unread = append(f.Unread, counter.compareWithHomes(host, q, copies.Homes))
		}
		f.Notes = append(f.Notes, note)
		return false
	}

	rule := newRule(host.Wiring, q.Name, remedies)
	rule.failuresOnly = host.Roles.Of(q.Name) == routing.Ambiguous
	f.Queues = append(f.Queues, FoundQueue{source.DeadLetterQueue{Queue: q, VHost: host.Name}, rule, counter.backlogs[q.Name]})
	return true
}

// readCosts reports whether reading a queue uses up deliveries, or needs consent for another reason.
func readCosts(q source.Queue, b source.Broker) bool {
	facts := preflight.Queue{Type: q.Type}
	facts.Complete(b)
	return q.Counts() && (!facts.FreeRequeue || q.Obstacle.Reason != "")
}

func quoteFirst(names []string) string {
	const most = 20

	var quoted []string
	for _, name := range names[:min(len(names), most)] {
		quoted = append(quoted, strconv.Quote(name))
	}

	text := strings.Join(quoted, ", ")
	if len(names) > most {
		text += fmt.Sprintf(" and %d more", len(names)-most)
	}
	return text
}

// DeadLetterRule tells which messages of one queue to leave out, so that each failure is counted once and sent once.
// It is safe for concurrent use.
type DeadLetterRule struct {
	wiring       deadletters.Wiring
	queue        string
	remedies     Remedies
	failuresOnly bool
	homeUnknown  bool

	mu      sync.Mutex
	reasons map[deathAddress]string
}

// mostCachedReasons bounds the cache of a rule, since routing keys may all differ.
const mostCachedReasons = 1024

// copiesReason starts the reason for a message whose home is another queue.
const copiesReason = "twins of the dead letters in "

// deathAddress is how a dead letter was delivered, and the queue and key of its latest x-death entry.
type deathAddress struct{ exchange, key, origin, originKey string }

func newRule(w deadletters.Wiring, queue string, remedies Remedies) *DeadLetterRule {
	return &DeadLetterRule{
		wiring:      w,
		queue:       queue,
		remedies:    remedies,
		homeUnknown: w.Incomplete != nil && w.Roles.MayHaveRival(queue),
		reasons:     map[deathAddress]string{},
	}
}

// CopyRule returns a rule that leaves out only copies, or nil if the queue is not known to be a dead-letter queue.
func (l *Lister) CopyRule(ctx context.Context, queue string) *DeadLetterRule {
	if l.Management(ctx) != nil {
		return nil
	}

	wired := l.wiring(ctx, l.vhost, management.Listing{})
	if wired.Incomplete != nil || wired.Roles.Of(queue) == routing.WorkQueue {
		return nil
	}
	return newRule(wired, queue, l.cfg.Remedies)
}

// Skip returns why a message does not count, or "".
func (r *DeadLetterRule) Skip(m archive.Message) (why string) {
	if why := r.whyNoFailure(m); why != "" {
		return why
	}
	return r.whyCopy(m)
}

// whyNoFailure returns "" for a message that counts as failed.
func (r *DeadLetterRule) whyNoFailure(m archive.Message) string {
	if r.failuresOnly {
		switch failure := query.FailureOf(m, nil); {
		case failure == nil:
			return "no failure is recorded, and the queue may be a work queue"
		case failure.Queue == r.queue:
			return "waiting for another attempt in the queue of the failure"
		}
	}
	return ""
}

// whyCopy returns "" unless the message's home is another queue.
func (r *DeadLetterRule) whyCopy(m archive.Message) (why string) {
	encoded, _ := m.HeaderTable()
	headers := fieldtable.View(encoded, fieldtable.Lenient())
	address := deathAddress{exchange: string(m.Exchange()), key: string(m.RoutingKey())}
	address.origin, address.originKey = latestDeath(headers)
	_, hasCC := headers.Get("CC")

	r.mu.Lock()
	defer r.mu.Unlock()
	if why, cached := r.reasons[address]; cached && !hasCC {
		return why
	}

	route := r.route(address, routing.Message{Headers: encoded, Hidden: func(name string) bool {
		value, present := headers.Get(name)
		return present && m.Redacted() && m.ValueRemoved(&value)
	}})
	why = r.explainCopy(address.origin, route)
	if !hasCC && len(r.reasons) < mostCachedReasons && !slices.ContainsFunc(route.Exchanges, r.readsHeaders) {
		r.reasons[address] = why
	}
	return why
}

// Leave returns why a message must not be sent, or "". Beyond Skip, it leaves what may be a copy: one run during an
// outage of the management API would otherwise send every copy that has piled up.
func (r *DeadLetterRule) Leave(m archive.Message) (why string) {
	why = r.Skip(m)
	if why == "" && r.homeUnknown && len(m.Exchange()) > 0 {
		return "the routing is unknown, so another queue may hold the same failure; try again, or name the queue alone"
	}
	if why == "" && r.failuresOnly && r.onlyGuessedToHaveFailed(m) {
		return OnlyGuessed
	}
	return why
}

// OnlyGuessed is the reason of [DeadLetterRule.Leave] for a message that counts as a dead letter, and that only the
// user can decide to send.
const OnlyGuessed = "only names suggest that it has failed, so it may be an event that waits for its consumer; " +
	"a redrive of this queue alone sends it"

// onlyGuessedToHaveFailed reports whether neither a framework, nor the broker, nor an earlier redrive has recorded a failure.
func (r *DeadLetterRule) onlyGuessedToHaveFailed(m archive.Message) bool {
	encoded, _ := m.HeaderTable()
	headers := fieldtable.View(encoded, fieldtable.Lenient())
	_, died := headers.Get("x-death")
	target, redriven := headers.Get("x-headerglass-target")
	redriven = redriven && string(target.Raw()) != r.queue // else it waits where it was sent
	if source, recorded := headers.Get("x-headerglass-source"); recorded && string(source.Raw()) != r.queue && len(m.Exchange()) > 0 {
		redriven = false // an event, which has come through an exchange, may have inherited the headers of a redriven message
	}

	failure := query.FailureOf(m, nil)
	guessed := failure != nil && guessedFromNames(failure)
	return guessed && !died && !redriven && !r.parkedByNamesake(m, failure.Queue)
}

func guessedFromNames(f *query.Failure) bool {
	return f.Convention == "custom" || f.Convention == "envelope"
}

// parkedByNamesake reports whether this queue is named after the message's origin, and the message was addressed by
// the name of either. An event is addressed by its topic, or has a queue that is named like one, such as payment.failed.
func (r *DeadLetterRule) parkedByNamesake(m archive.Message, origin string) bool {
	byQueueName := len(m.Exchange()) == 0 || string(m.RoutingKey()) == origin
	likeAnEvent := strings.HasSuffix(strings.ToLower(r.queue), "failed")
	return byQueueName && !likeAnEvent && origin != "" && origin == routing.Namesake(r.queue)
}

// AddTo records a message of the queue as at home, or as a copy whose twin is still to be seen.
func (r *DeadLetterRule) AddTo(twins *action.Twins, m archive.Message) {
	switch {
	case r.whyNoFailure(m) != "":
	case r.whyCopy(m) == "":
		twins.AddAtHome(m)
	case !m.Left():
		twins.AddCopy(r.queue, m, cmp.Or(query.FailureOf(m, nil), new(query.Failure)).Time)
	}
}

// route prefers the delivery's own exchange and key, which also cover what a framework has republished. A message
// that was restored has lost them, and only x-death tells how it first came.
func (r *DeadLetterRule) route(address deathAddress, message routing.Message) routing.Route {
	if address.origin != "" && (address.exchange == "" || strings.HasPrefix(address.exchange, management.OwnExchangePrefix)) {
		message.Key = address.originKey
		return r.wiring.Model.DeadLetter(address.origin, routing.Rejected, message)
	}

	message.Exchange = address.exchange
	message.Key = address.key
	return r.wiring.Model.Route(message)
}

func (r *DeadLetterRule) readsHeaders(exchange routing.Reached) bool {
	x, _ := r.wiring.Model.Exchange(exchange.Name)
	return x.Type == routing.Headers
}

func (r *DeadLetterRule) explainCopy(origin string, route routing.Route) string {
	home := r.wiring.Roles.Home(r.queue, origin, route)
	if home == r.queue {
		return ""
	}

	if _, exists := r.wiring.Model.Queue(origin); exists != routing.Yes { // a publisher can write anything there
		origin = ""
	}
	return remedied(copiesReason+strconv.Quote(home), r.remedies.forCopies(r.wiring.OtherVHost, r.queue, origin))
}

func (r Remedies) forCopies(vhost, queue, origin string) string {
	remedy := r.SomeCopies
	if origin == "" {
		remedy = r.AllCopies
	}

	place := shellword.Arg(queue)
	if vhost != "" && r.OtherVHost != "" {
		place += " " + strings.ReplaceAll(r.OtherVHost, "NAME", shellword.Arg(vhost))
	}

	filter := "x-death[0].queue = '" + strings.ReplaceAll(origin, "'", "''") + "'"
	command := strings.NewReplacer("QUEUE", place, "FILTER", shellword.Arg(filter)).Replace(remedy)
	if remedy != "" && shellword.Encodes(filter) { // before the command, so that it is not copied with it
		return fmt.Sprintf("their filter is %q; %s", filter, command)
	}
	return command
}

func latestDeath(headers fieldtable.Table) (queue, key string) {
	const longestName = 255

	latest := firstElement(headers, "x-death")
	death, ok := latest.Table()
	if !ok {
		return "", ""
	}

	name, _ := death.Get("queue")
	first := firstElement(death, "routing-keys")
	if len(name.Raw()) > longestName || len(first.Raw()) > longestName {
		return "", ""
	}
	return string(name.Raw()), string(first.Raw())
}

func firstElement(table fieldtable.Table, name string) fieldtable.Value {
	value, _ := table.Get(name)
	if list, ok := value.Array(); ok {
		for element, err := range list.All() {
			if err == nil {
				return element
			}
		}
	}
	return fieldtable.Value{}
}
