package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/action"
)

// The queues of every history. Messages fail in one of two work queues, and wait in dlq.
const (
	dlq   = "dlq"
	work  = "work"
	other = "other"
)

func queueNames() []string { return []string{dlq, work, other} }

// message is a message by its content. Twins are the same value.
type message int

func (m message) body() []byte { return fmt.Appendf(nil, "%06d", m) }

const bodyBytes = 6

// group is what filters select by.
func (m message) group() int { return int(m) * 7 % 5 }

func (m message) origin() string {
	if m%4 == 3 {
		return other
	}
	return work
}

// limit is the length limit of the queue work.
type limit struct {
	messages int // 0: none
	inBytes  bool
	overflow string
	hidden   bool // set by a policy that the action cannot see
}

// setup is the broker that a history begins with.
type setup struct {
	quorum bool
	limit  limit
}

// fault is what happens to an action, or beside it, at one of its operations.
type fault string

const (
	noFault       fault = ""
	killed        fault = "killed"
	powerLost     fault = "power lost"
	diskFull      fault = "disk full"
	interrupted   fault = "Ctrl-C"
	holdStalls    fault = "holding connection stalls"
	publishCut    fault = "publishing connection cut"
	brokerCrashes fault = "broker crashes"
	arrivals      fault = "dead letters arrive"
	competitor    fault = "somebody publishes to the target"
	colleague     fault = "another operator moves messages"
	declined      fault = "plan declined"
)

type stepKind string

const (
	fill     stepKind = "dead letters arrive"
	act      stepKind = "action"
	again    stepKind = "the last action again"
	comeBack stepKind = "messages fail again"
	consume  stepKind = "messages are consumed"
)

// step is one event of a history. It stays meaningful when others are removed, so that a history can shrink.
type step struct {
	kind     stepKind
	first, n int // the messages that arrive; for Restore, first counts actions back from the latest
	verb     action.Verb
	groups   int // the filter selects the groups below this; 0: there is no filter
	limit    int
	dryRun   bool
	fault    fault
	at       int // the operation at which the fault strikes
}

func (s step) selects(m message) bool { return s.groups == 0 || m.group() < s.groups }

func (s step) String() string {
	text := string(s.kind)
	switch s.kind {
	case fill:
		return fmt.Sprintf("dead letters %d to %d arrive", s.first, s.first+s.n-1)
	case again:
		text += fmt.Sprintf(" (dry run %v)", s.dryRun)
	case act:
		text = fmt.Sprintf("%s (groups %d, limit %d, dry run %v)", s.verb, s.groups, s.limit, s.dryRun)
		if s.verb == action.Restore {
			text = fmt.Sprintf("restore the action %d before the last (dry run %v)", s.first, s.dryRun)
		}
	}
	if s.fault != noFault {
		text += fmt.Sprintf(", %s at operation %d", s.fault, s.at)
	}
	return text
}

type history struct {
	seed  uint64
	setup setup
	steps []step
}

func (h history) String() string {
	lines := []string{fmt.Sprintf("seed %d: %+v", h.seed, h.setup)}
	for _, s := range h.steps {
		lines = append(lines, s.String())
	}
	return strings.Join(lines, "\n  ")
}

func seeded(seed, stream uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, stream)) // #nosec G404 -- it must be repeatable
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// newHistory returns the history of a seed. One in eight has more messages than may be in flight.
func newHistory(seed uint64) history {
	random := seeded(seed, 0)
	size := 10
	if seed%8 == 0 {
		size = 300
	}
	h := history{seed: seed, setup: setup{quorum: random.IntN(2) == 0}}
	if random.IntN(3) == 0 {
		h.setup.limit = limit{
			messages: 1 + random.IntN(size), inBytes: random.IntN(3) == 0, hidden: random.IntN(4) == 0,
			overflow: oneOf(random, "drop-head", "drop-head", "reject-publish", "reject-publish-dlx"),
		}
	}
	h.steps = []step{{kind: fill, n: size/2 + random.IntN(size/2)}}
	if random.IntN(5) == 0 { // every message has a twin
		h.steps[0].n /= 2
		h.steps = append(h.steps, h.steps[0])
	}
	for range 1 + random.IntN(4) {
		s := step{kind: oneOf(random, act, act, act, act, again, again, fill, comeBack, comeBack, consume)}
		switch s.kind {
		case fill:
			s.first, s.n = random.IntN(2*size), 1+random.IntN(size/3) // some are twins
		case act:
			s.verb = oneOf(random, action.Move, action.Move, action.Redrive, action.Redrive, action.Delete, action.Restore)
			s.first = oneOf(random, 0, 0, 1, 2)
			s.groups = random.IntN(5)
			s.dryRun = random.IntN(8) == 0
			if random.IntN(6) == 0 && s.verb != action.Restore {
				s.limit = 1 + random.IntN(size)
			}
		}
		if (s.kind == act || s.kind == again) && random.IntN(3) > 0 {
			s.at = 1 + random.IntN(20+size*3/2)
			s.fault = oneOf(random, killed, killed, killed, powerLost, diskFull, interrupted, holdStalls, holdStalls, publishCut,
				brokerCrashes, arrivals, competitor, colleague, declined)
		}
		h.steps = append(h.steps, s)
		if s.fault != noFault && random.IntN(2) == 0 { // what people do after an accident
			for _, next := range []step{{kind: comeBack}, {kind: again, dryRun: true}, {kind: again}} {
				if random.IntN(3) > 0 {
					h.steps = append(h.steps, next)
				}
			}
		}
	}
	return h
}

// shrink returns the shortest history that it can find which still fails.
func shrink(h history, fails func(history) bool) history {
	for smaller := true; smaller; {
		smaller = false
		for _, simpler := range h.simplifications() {
			if fails(simpler) {
				h, smaller = simpler, true
				break
			}
		}
	}
	return h
}

func (h history) simplifications() (all []history) {
	if h.setup.limit != (limit{}) {
		all = append(all, history{h.seed, setup{quorum: h.setup.quorum}, h.steps})
	}
	for i, s := range h.steps {
		all = append(all, history{h.seed, h.setup, slices.Delete(slices.Clone(h.steps), i, i+1)})
		for _, change := range []func(*step){
			func(s *step) { s.fault, s.at = noFault, 0 },
			func(s *step) { s.groups = 0 },
			func(s *step) { s.limit = 0 },
			func(s *step) { s.n /= 2 },
		} {
			steps := slices.Clone(h.steps)
			change(&steps[i])
			if steps[i] != s {
				all = append(all, history{h.seed, h.setup, steps})
			}
		}
	}
	return all
}
