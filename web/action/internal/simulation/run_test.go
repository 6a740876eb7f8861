package simulation

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/web/action"
)

// world is a broker with the queues of a history: the model, or a real node.
type world interface {
	publish(queue string, messages []message)
	// take empties a queue.
	take(queue string) []message
	// contents returns the queues once the broker has dealt with the connections that have ended.
	contents() queues
	connect(p *process) connection
}

// connection is an action's access to the world.
type connection interface {
	action.Broker
	// suffer breaks it in the way of a fault.
	suffer(fault)
}

type queues map[string][]message

// tally counts messages by content.
type tally map[message]int

func (t tally) add(messages []message, n int) {
	for _, m := range messages {
		t[m] += n
	}
}

func (t tally) sum() (n int) {
	for _, count := range t {
		n += count
	}
	return n
}

func (q queues) tally(names ...string) tally {
	all := tally{}
	for _, name := range names {
		all.add(q[name], 1)
	}
	return all
}

// process is one run of the program.
type process struct {
	operations, faultAt int
	strike              func()
	dead, diskFull      bool
}

// operate is called before each operation of the process that has an effect.
func (p *process) operate() {
	p.operations++
	if p.operations == p.faultAt {
		p.strike()
	}
}

func (p *process) write() error {
	p.operate()
	if p.dead || p.diskFull {
		return errors.New("the disk takes nothing")
	}
	return nil
}

// counting makes each publish an operation.
type counting struct {
	connection
	p *process
}

func (c counting) Send(ctx context.Context, route action.Route, messages iter.Seq[action.Message], tell func(routereport.Outcome)) error {
	return c.connection.Send(ctx, route, func(yield func(action.Message) bool) {
		messages(func(m action.Message) bool {
			c.p.operate()
			return yield(m)
		})
	}, tell)
}

// outcome is what was seen of one action.
type outcome struct {
	step
	before, after queues
	report        action.Report
	err           error
	plan          []string
	struck        fault // noFault if the action ended first
	// added are the messages that others have published meanwhile.
	added queues
}

func (o *outcome) said() string { return strings.Join(slices.Concat(o.plan, o.report.Lines), "\n") }

// simulation runs one history.
type simulation struct {
	history
	world world
	root  *inode
	now   queues
	// owed is how many messages of each content must be in the queues: those that were published, and neither
	// consumed nor deleted by a confirmed plan.
	owed    tally
	actions []*pastAction
	last    step
}

// pastAction is what a restore has to undo.
type pastAction struct {
	id string
	// removed is what has left the queue and was not restored, and forgiven the part of owed that a delete took.
	removed, forgiven tally
	// slack is how many messages the journal may call taken that are not.
	slack int
}

// run returns the first broken promise.
func run(ctx context.Context, h history, w world) error {
	s := &simulation{history: h, world: w, root: newDirectory(), now: queues{}, owed: tally{}}
	for i, next := range h.steps {
		if err := s.do(ctx, next); err != nil {
			return fmt.Errorf("step %d, %s: %w", i+1, next, err)
		}
	}
	return nil
}

func sequence(first, n int) (messages []message) {
	for i := range n {
		messages = append(messages, message(first+i))
	}
	return messages
}

func (s *simulation) do(ctx context.Context, next step) error {
	switch next.kind {
	case fill:
		s.world.publish(dlq, sequence(next.first, next.n))
		s.owed.add(sequence(next.first, next.n), 1)
	case comeBack:
		s.world.publish(dlq, slices.Concat(s.world.take(work), s.world.take(other)))
	case consume:
		for _, m := range s.world.take(work) {
			s.owed[m] = max(s.owed[m]-1, 0)
		}
	case again:
		s.last.fault = next.fault
		s.last.at = next.at
		s.last.dryRun = next.dryRun
		next = s.last
	}
	if next.kind != act || (next.verb == action.Restore && len(s.actions) <= next.first) {
		s.now = s.world.contents()
		return nil
	}
	s.last = next
	o := s.act(ctx, next)
	o.before, s.now = s.now, s.world.contents()
	o.after = s.now
	if err := s.check(o); err != nil {
		return fmt.Errorf("%w\nit returned %v, and said:\n%.3000s", err, o.err, o.said())
	}
	return nil
}

func (s *simulation) act(ctx context.Context, st step) *outcome {
	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	o, p := &outcome{step: st, added: queues{}}, &process{faultAt: st.at}
	conn := s.world.connect(p)
	p.strike = func() {
		o.struck = st.fault
		switch st.fault {
		case killed, powerLost:
			p.dead = true
			conn.suffer(killed)
			interrupt()
		case diskFull:
			p.diskFull = true
		case interrupted:
			interrupt()
		case holdStalls, publishCut, brokerCrashes:
			conn.suffer(st.fault)
		case arrivals:
			s.add(o, dlq, sequence(9000, 3))
		case competitor:
			// What pushes messages out by itself is not the action's doing, so this publisher heeds the limit.
			s.add(o, work, s.fitting(sequence(9100, 3)))
		case colleague:
			s.add(o, dlq, sequence(9200, 2))
			s.act(ctx, step{verb: action.Move, fault: colleague})
		}
	}
	r := action.Request{Verb: st.verb, Queue: dlq, Journal: "journal", Limit: st.limit, DryRun: st.dryRun}
	r.Broker = counting{conn, p}
	r.Disk = disk{s.root, p}
	switch {
	case st.verb == action.Restore:
		r.ID = s.actions[len(s.actions)-1-st.first].id
	case st.verb == action.Move && st.fault == colleague && st.at == 0:
		r.To = other
	case st.verb == action.Move:
		r.To = work
	}
	if st.groups > 0 && st.verb != action.Restore {
		r.Filter, o.err = query.Compile(fmt.Sprint("g < ", st.groups))
	}
	r.Confirm = func(_ context.Context, plan *action.Plan) error {
		o.plan = plan.Lines
		if st.fault == declined && plan.Count > 0 && !st.dryRun {
			o.struck = declined
			return errors.New("declined")
		}
		return nil
	}
	if o.err == nil {
		o.report, o.err = action.Run(ctx, r)
	}
	if o.struck == powerLost {
		s.root.losePower(seeded(s.seed, 2))
	}
	return o
}

func (s *simulation) add(o *outcome, queue string, messages []message) {
	s.world.publish(queue, messages)
	s.owed.add(messages, 1)
	o.added[queue] = append(o.added[queue], messages...)
}

// fitting returns as many of the messages as work has room for.
func (s *simulation) fitting(messages []message) []message {
	if s.setup.limit.messages == 0 {
		return messages
	}
	conn := s.world.connect(new(process))
	defer conn.Close()
	depth, _ := conn.Depth(context.Background(), work)
	// The action looks again after half of the room, so the other half is what it can leave to others.
	return messages[:min(len(messages), max(s.setup.limit.messages-int(depth.Ready), 0)/2)]
}
