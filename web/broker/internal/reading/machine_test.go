package reading

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestMachine(t *testing.T) { runScenarios(t, "machine/*.txt", playMachine) }

// machineRun stands in for the follower: it counts twice a second, asks for statistics every 5 seconds, and carries out
// the commands.
type machineRun struct {
	t *testing.T
	transcript
	began time.Time
	at    time.Duration

	machine    *Machine
	options    Options
	count      Count
	facts      Facts
	arrivals   Arrivals
	statistics Statistics
	result     Ended // of each read; a Read of -1 stands for all that were planned
	first      FirstMessage
	cutOff     bool
	backAt     time.Time // the end of the latest outage

	running Command
	stopped bool // by its first message
	endsAt  time.Duration
	shown   []string // the status
	watched []string // optional parts of it
}

func playMachine(t *testing.T, events []scenarioEvent) string {
	r := &machineRun{
		t: t, began: time.Unix(1e9, 0),
		options:    Options{SampleBudget: 1000, Cycle: time.Hour, SamplePause: 10 * time.Second},
		facts:      Facts{TTL: NoTTL},
		arrivals:   Arrivals{Queue: "private", Traceable: true},
		statistics: Statistics{Answered: true, Collected: true},
		result:     Ended{Read: -1, End: "whole"},
	}

	for end := events[len(events)-1].at; r.at <= end; r.at += CountEvery {
		for _, event := range events {
			if event.at == r.at {
				r.take(event)
			}
		}
		r.tick()
		r.showStatus()
	}
	return r.String()
}

func (r *machineRun) take(event scenarioEvent) {
	states := map[string]any{
		"options": &r.options, "count": &r.count, "facts": &r.facts, "arrivals": &r.arrivals,
		"statistics": &r.statistics, "result": &r.result, "first": &r.first,
	}
	argument := strings.Join(event.arguments, " ")
	n, _ := strconv.Atoi(argument)

	switch event.name {
	case "style":
		r.options.Style = map[string]Style{"hold": HoldAlone, "peek": Peek, "copy": CopyOnly}[argument]
	case "copy":
		r.arrivals.Copies += n
		r.arrivals.Copied += n
		r.arrivals.Stored += n
	case "trace":
		r.arrivals.Traces += n
		r.arrivals.Stored += n
	case "bind":
		r.arrivals.BoundAt = r.now()
	case "gap-ends":
		r.arrivals.GapEndedAt = r.now()
	case "dead-letter-queue":
		r.step(DeadLetterQueue(true))
	case "error-queue":
		r.step(ErrorQueue(true))
	case "request":
		r.step(Request(argument))
	case "action":
		r.step(Suspended(argument == "begins"))
	case "lost":
		r.cutOff = true
		r.step(Lost{Deleted: argument == "deleted"})
	case "back":
		r.cutOff = false
		r.backAt = r.now()
	case "late-statistics":
		late := r.statistics
		late.Asked = r.now().Add(-2 * time.Second)
		assign(r.t, &late, event.arguments)
		r.step(late)
	case "ended":
		var result Ended
		assign(r.t, &result, event.arguments)
		r.step(result)
	case "watch":
		r.watched = event.arguments
	case "end":
	default:
		if states[event.name] == nil {
			r.t.Fatalf("unknown event %s", event.name)
		}
		assign(r.t, states[event.name], event.arguments)
	}
}

func (r *machineRun) now() time.Time { return r.began.Add(r.at) }

func (r *machineRun) step(event Event) Command {
	if r.machine == nil {
		r.machine = New(r.options)
	}
	r.machine.Step(r.now(), r.arrivals)

	command := r.machine.Step(r.now(), event)
	if command.Verb == Interrupt {
		r.add(r.at, "> interrupt")
		r.endsAt = r.at
	}
	return command
}

func (r *machineRun) tick() {
	const statisticsEvery = 5 * time.Second

	r.step(r.facts)
	if r.at%statisticsEvery == 0 || r.machine.View(r.now()).WantsStatistics {
		if r.at%statisticsEvery != 0 {
			r.add(r.at, "> ask for statistics")
		}
		r.statistics.Asked = r.now()
		r.statistics.Queue = r.arrivals.Queue
		r.step(r.statistics)
	}

	yields := r.running.Verb == Hold && r.count.Consumers > 0
	if r.running.Verb != Wait && (r.at >= r.endsAt || yields) {
		r.finish()
	}
	if r.cutOff || r.running.Verb == Read || r.running.Verb == Hold {
		return
	}

	count := r.count
	count.Behind = false
	command := r.step(count)
	if command.Verb == CatchUp {
		count.Behind = r.count.Behind
		count.CaughtUp = !count.Behind
		command = r.step(count)
	}
	r.begin(command)
}

func (r *machineRun) begin(command Command) {
	plan := command.Plan

	switch command.Verb {
	case Read:
		r.add(r.at, "> read %d%s%s", plan.Messages, wordIf(plan.Shared, " shared"), wordIf(plan.Brief, " brief"))
		r.endsAt = r.at + r.result.Took
	case Sample:
		r.add(r.at, "> sample %d", plan.Messages)
		r.endsAt = r.at + r.result.Took
	case Hold:
		r.add(r.at, "> hold")
		r.endsAt = NoTTL
		command.Plan.Messages = r.count.Ready
	default:
		return
	}

	r.running = command
	r.stopped = command.ChecksFirst && command.Plan.Messages > 0 && r.machine.Step(r.now(), r.first).Verb == Interrupt
	if r.stopped {
		r.add(r.at, "> stop after the first")
		r.endsAt = r.at
	}
	if r.endsAt == r.at {
		r.finish()
	}
}

func (r *machineRun) finish() {
	result := r.result
	planned := r.running.Plan.Messages
	if result.Read < 0 {
		result.Read = planned
	}
	if r.stopped {
		result.Read = 1
		result.End = "stopped"
	}
	if r.running.Verb != Sample {
		result.Read = min(result.Read, planned)
		result.Unread = planned - result.Read
	}

	stored := min(result.Read, r.machine.View(r.now()).Unread)
	if r.running.Verb == Sample {
		stored = result.Read
	}
	if !result.Postponed {
		r.arrivals.Stored += stored
	}
	r.running = Command{}
	r.step(result)
}

// showStatus prints the status whenever it has changed.
func (r *machineRun) showStatus() {
	v := r.machine.View(r.now())
	status := slices.DeleteFunc([]string{
		wordIf(v.InUse != "", "in use ("+abridged(v.InUse)+")"), wordIf(v.Worker, "worker"),
		wordIf(v.Unread > 0, fmt.Sprint(v.Unread, " unread")), wordIf(v.JustArrived, "just arrived"),
		wordIf(v.Waiting, "waiting"), wordIf(v.Reading, "reading"), wordIf(v.AtWindow, "at the window"),
		wordIf(v.Released, "released"), wordIf(v.Sampling != nil, "sampling"),
		wordIf(v.NoRepeat != "", "no repeat ("+v.NoRepeat+")"),
		wordIf(v.HeldElsewhere > 0, fmt.Sprint(v.HeldElsewhere, " held elsewhere")),
		wordIf(v.Change.Removed > 0, fmt.Sprint(v.Change.Removed, " gone")), wordIf(v.Change.Replaced, "changed"),
		wordIf(v.Change.AtLimit, "at its limit"),
		wordIf(v.Missed > 0, fmt.Sprint(v.Missed, " missed")), wordIf(v.Bypassed, "WARNING"),
		wordIf(v.Unverified != "", "unverified ("+abridged(v.Unverified)+")"),
	}, func(part string) bool { return part == "" })

	optional := map[string]bool{
		"backlog-read": v.BacklogRead, "wants-exchanges": v.WantsExchanges, "wants-role": v.WantsRole, "worked": v.Worked,
		"gaps-closed": v.GapsClosed.After(r.began) && !v.GapsClosed.Before(r.backAt), "sample-pending": v.SamplePending,
		"added": v.Added > 0, "counted": v.CountedAt.Equal(r.now()),
		"by-outage": v.Causes.Outage, "by-new-binding": v.Causes.NewBinding, "by-uncopied": v.Causes.Uncopied, "traced": v.Traced,
		"awaits-use": v.AwaitsUse, "awaits-delay": v.AwaitsDelay, "first-marked": v.FirstMarked,
		"sample-repeats": v.Sampling != nil && v.Sampling.Repeats,
	}
	for _, name := range r.watched {
		if optional[name] {
			status = append(status, name)
		}
	}

	if len(status) == 0 {
		status = []string{"complete"}
	}
	if !slices.Equal(status, r.shown) {
		r.add(r.at, "%s", strings.Join(status, ", "))
	}
	r.shown = status
}

func wordIf(applies bool, word string) string {
	if applies {
		return word
	}
	return ""
}

func abridged(sentence string) string {
	for _, phrase := range []string{
		"not yet confirmed", "counted more", "Without the broker's statistics", "neither copied nor traced",
		"left it unread", "left the queue unread", "grew when a worker left", "Another client", "copy is behind",
		"subscribed", "polls", "fetched", "unacked", "acknowledged", "keep leaving", "another headerglass", "briefly", "polled it before",
		"first message",
	} {
		if strings.Contains(sentence, phrase) {
			return strings.ToLower(phrase)
		}
	}
	return sentence
}
