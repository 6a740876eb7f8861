package simulation

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

var (
	simSeed      = flag.Uint64("seed", 0, "the first seed of TestSimulation")
	simHistories = flag.Uint64("histories", 0, "how many seeds TestSimulation runs (default 140, and fewer among the fast tests)")
)

// TestSimulation runs seeded histories. It checks the invariants ten times in each virtual second, and liveness at the end.
//
// A seed fixes the setup, the steps, their times and the reader's jitter. Go still chooses the order of goroutines within
// one instant, and which of several ready channels a select takes. If a failing seed passes, repeat it with -count.
//
// The real code that reads queues runs in virtual time, and a model of RabbitMQ 4.2 and 4.3 answers its AMQP and management
// API requests. Workers come and go, the broker restarts, and headerglass's machine sleeps. invariants_test.go and
// liveness_test.go check these rules:
//   - A result that is reported as complete has every message.
//   - No message is stored twice, and every message that was read is requeued.
//   - A queue that an application uses is not read without the user's consent.
//   - A minute after the last fault, every waiting message is stored, or the status tells the user how to see the rest.
//
// About one seed in 2,500 fails, each after an outage:
//   - 2002148: identical messages are taken for stored ones, so a warning outlasts trace_on.
//   - 3008020: a script leaves a message unread that came as its worker left. The result says so.
//   - 3008144, 3008947: a complete result is called stale.
//   - 3009210: a traced message is stored again after two restarts of the broker.
//
// Queues with a length limit are not covered. If you change the code that decides when to read a queue, also add a case
// to the files in ../reading/testdata.
func TestSimulation(t *testing.T) {
	for i := range cmp.Or(*simHistories, testtier.Pick[uint64](20, 100)) {
		simulateSeed(t, *simSeed+i)
	}
	if *simSeed == 0 && *simHistories == 0 {
		for i := range testtier.Pick[uint64](8, 40) {
			simulateSeed(t, simEventfulSeeds+i)
		}
	}
}

// simEventfulSeeds is the first seed whose history also has short visits, restarts and sleeps. Lower seeds draw no dice for
// those, so that the rare histories stay what they are.
const simEventfulSeeds = 1_000_000

// TestSimulation_RareHistories has seeds that have found a bug. A change to simDice gives them other histories.
func TestSimulation_RareHistories(t *testing.T) {
	for _, seed := range testtier.Sample(4, []uint64{
		40, 227, 239, 319, 425, 536, 622, 642, 653, 662, 866, 910, 1054, 1386, 1453, 1479, 1507, 1859, 1893, 1962, 2311, 2362, 2489, 2802,
		2919, 3210, 3280, 3584, 3745, 4035, 5767, 6367, 6626, 1_000_945, 1_003_615, 1_003_635, 1_004_215, 1_004_510, 1_005_657,
		1_001_692, 1_002_642, 1_002_998, 1_003_440, 1_004_474, 2_000_722, 3_002_921,
	}) {
		simulateSeed(t, seed)
	}
}

func simulateSeed(t *testing.T, seed uint64) {
	t.Run(fmt.Sprint(seed), func(t *testing.T) {
		dice := simDice{rand.New(rand.NewPCG(seed, 0)), seed >= simEventfulSeeds} // #nosec G404 -- seeded on purpose
		kind := simPick(dice, simAsking, simAsking, simAsking, simScripted, simScripted, simSnapshot)
		simulate(t, dice.setup(kind), kind, dice.history)
	})
}

type simDice struct {
	*rand.Rand
	eventful bool
}

func simPick[T any](dice simDice, choices ...T) T { return choices[dice.IntN(len(choices))] }

func (d simDice) oneIn(n int) bool { return d.IntN(n) == 0 }

// upTo is hardly ever a round time, so that a step does not race with one of the reader's timers.
func (d simDice) upTo(limit time.Duration) time.Duration {
	return 1 + time.Duration(d.Int64N(int64(limit)))
}

func (d simDice) setup(kind simReader) simSetup {
	setup := simSetup{
		Quorum: d.oneIn(3), Unbound: d.oneIn(4), DeadLetters: d.oneIn(3), Before43: d.oneIn(3),
		NoAPI: d.oneIn(8), NoStatistics: d.oneIn(8), NoRates: d.oneIn(8),
		PublishPhase: d.upTo(simStatisticsInterval), DeliverPhase: d.upTo(simStatisticsInterval),
	}
	setup.CountAccepted = setup.requeueCounts() && (kind == simSnapshot || d.oneIn(2))

	if d.oneIn(6) {
		setup.TTL = 15*time.Second + d.upTo(30*time.Second).Truncate(time.Millisecond)
	}
	if d.oneIn(2) {
		setup.ReplyTime = d.upTo(simPick(d, 2*time.Millisecond, 100*time.Millisecond))
		setup.ResponseTime = setup.ReplyTime + d.upTo(simPick(d, 10*time.Millisecond, 200*time.Millisecond))
	}
	return setup
}

func (d simDice) faults() simFaults {
	return simFaults{
		Transit: simPick(d, 0, d.upTo(50*time.Millisecond), d.upTo(simLongestTransit)), CopyTransit: simPick(d, 0, d.upTo(400*time.Millisecond)),
		Stall: simPick(d, 0, 0, d.upTo(4*time.Second)), StallAfter: 30 + d.IntN(50),
		Requeue: simPick(d, 0, d.upTo(400*time.Millisecond)),
	}
}

func (d simDice) history(s *simulation) {
	const steps = 10
	used := d.oneIn(2)
	operated := d.oneIn(2)
	exchanges := simPick(d, []string{simExchange}, []string{""}, []string{simExchange, ""})
	switch {
	case s.broker.Unbound:
		exchanges = []string{""}
	case s.broker.DeadLetters:
		exchanges = []string{simExchange}
	}

	s.slow(d.faults())
	s.trace(d.oneIn(3))
	s.useAMQP10(d.oneIn(8))
	s.publishTwins(d.oneIn(8))
	if used && d.oneIn(2) {
		d.openAmidTraffic(s, exchanges[0])
	} else {
		d.openBacklog(s, simPick(d, exchanges...), used && d.oneIn(2))
	}

	for range steps {
		s.wait(d.upTo(simPick(d, 100*time.Millisecond, 2*time.Second, 15*time.Second)))
		switch {
		case d.eventful && d.oneIn(4):
			d.outageOrVisit(s, simPick(d, exchanges...), used)
		case used && d.oneIn(3):
			d.use(s)
		case operated && d.oneIn(3):
			d.operate(s)
		default:
			d.disturb(s, simPick(d, exchanges...))
		}
	}

	if s.kind == simSnapshot {
		s.wait(simSettle)
		return
	}
	s.expectLive(simPick(d, exchanges...))
	if !used && !operated && s.broker.TTL == 0 && !s.readsAreCostly() {
		s.expectComplete()
	}
}

// openAmidTraffic usually leads to a complete answer, which the next steps can then prove wrong.
func (d simDice) openAmidTraffic(s *simulation, exchange string) {
	s.subscribe(10, d.upTo(10*time.Millisecond))
	pace := d.upTo(time.Second)
	s.trickle(exchange, d.IntN(30), pace)
	s.open()
	s.trickle(exchange, d.IntN(50), pace)
}

func (d simDice) openBacklog(s *simulation, exchange string, worked bool) {
	s.publish(exchange, simPick(d, 0, 1, d.IntN(100)))
	if worked {
		d.startWorker(s)
	}
	s.wait(d.upTo(20 * time.Second))
	s.open()
}

func (d simDice) startWorker(s *simulation) {
	job := simPick(d, d.upTo(10*time.Millisecond), d.upTo(time.Second), simStuck)
	if d.oneIn(3) {
		s.poll(simPick(d, 1, 1, 20), job)
	} else {
		s.subscribe(simPick(d, 1, 10, 250), job)
	}
}

// use is a step that only a queue in use has.
func (d simDice) use(s *simulation) {
	switch {
	case d.oneIn(4):
		s.consent()
	case s.worker != nil:
		s.stopWorker()
	default:
		d.startWorker(s)
	}
}

func (d simDice) operate(s *simulation) {
	removes := simPick(d, 0, 1+d.IntN(5), 1000)
	takes := d.upTo(simPick(d, 300*time.Millisecond, 8*time.Second))
	switch d.IntN(5) {
	case 0:
		s.get(1+d.IntN(3), d.oneIn(2))
	case 1:
		s.redrive(removes, takes)
	case 2:
		if s.kind != simSnapshot {
			s.act(removes, takes)
		}
	default:
		s.purge()
	}
}

func (d simDice) disturb(s *simulation, exchange string) {
	switch n := simPick(d, 1, 1+d.IntN(20)); d.IntN(12) {
	case 0:
		s.disconnect(d.upTo(5 * time.Second))
	case 1:
		s.trace(d.oneIn(2))
	case 2:
		s.slow(d.faults())
	case 3, 4:
		s.publishDuringCount(exchange, n)
	case 5, 6, 7:
		s.trickle(exchange, n, d.upTo(500*time.Millisecond))
	default:
		s.publish(exchange, n)
	}
}
