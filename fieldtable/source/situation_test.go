package source

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// hello is followed without the management API, is empty, and has no worker.
func hello(changes ...func(*Status)) Status {
	s := Status{
		Name: "hello", Mode: Peek, State: Consuming, Adaptive: true, OfQueue: true, ObservedAt: time.Unix(1, 0),
		Product: RabbitMQ, Version: "4.2.5", QueueType: "classic",
		Following: &Following{ReadOffered: true}, Copying: &Copying{Queue: "hello", Unlisted: true},
	}
	for _, change := range changes {
		change(&s)
	}
	return s
}

func waiting(s *Status) { s.Unread, s.Depth = 3, 3 }

func withRows(s *Status) { s.Stored, s.Kept.Messages = 1, 1 }

func refusedFor(risks ...Risk) func(*Status) {
	return func(s *Status) {
		s.QueueType = "quorum"
		s.Following.ReadOffered = false
		s.Preflight = Preflight{Verdict: Refuse, Refusal: "Refused. Add --accept.", Remedy: "Add --accept."}
		for _, risk := range risks {
			finding := Finding{Risk: risk, Verdict: Refuse, Known: risk != RiskUnknownLimit, Text: "Refused."}
			s.Preflight.Findings = append(s.Preflight.Findings, finding)
		}
	}
}

func asking(s *Status) { s.Scan.Asking, s.State = true, AwaitingConsent }

func withWorker(s *Status) {
	s.Mode = Copy
	s.Consumers = 1
	s.Scan.SampleOffered = true
	s.Following.Worker = true
	s.Following.InUse = "a consumer has subscribed"
	s.Following.Tracing = &TraceOffer{On: []string{"on"}, Off: []string{"off"}, Switchable: true}
	s.Following.Relay = &RelayOffer{Command: "relay", Port: 5673}
}

func exchange(offer CopyOffer) Status {
	return Status{Name: "logs", Mode: Copy, State: Consuming, Copying: &Copying{LeftOut: &LeftOut{Text: "Nothing."}}, CopyOffer: &offer}
}

func missing(offer *CopyOffer) Status {
	return Status{Name: "logs", Mode: Peek, State: Connecting, OfQueue: true, Missing: true, Error: "it does not exist", CopyOffer: offer}
}

func labels(it Situation) string {
	var all []string
	for _, step := range it.Steps {
		all = append(all, nonEmpty(step.Label)...)
	}
	return strings.Join(all, ", ")
}

func TestSituation(t *testing.T) {
	owner := Rights{Open: true, Trace: true, UnknownLimit: true}
	viewer := Rights{CopyRefusal: "Copying is disabled."}
	quorum := refusedFor(RiskRedeliveryCount, RiskUnknownLimit)
	const workerSteps = "Switch tracing on, Use the relay, Take a sample"

	for name, c := range map[string]struct {
		status               Status
		rights               Rights
		kind                 SituationKind
		word, heading, steps string
		hasLine              bool
	}{
		"empty": {hello(), owner, AllWell, WordLive, "No messages yet", "", false},
		"rows":  {hello(withRows), owner, AllWell, WordLive, "Showing the messages of hello", "", false},
		"the first wait": {
			hello(waiting, func(s *Status) { s.Following.Waiting = true }),
			owner, BacklogDue, WordLive, "3 messages have arrived in hello", "Show now", true,
		},
		"an unknown limit": {
			hello(waiting, quorum, asking), owner, BacklogUnread, WordNotRead, "3 messages are waiting in hello", labelOfRead, true,
		},
		"an unknown limit, for a viewer": {
			hello(waiting, quorum, asking), viewer, BacklogUnread, WordNotRead, "3 messages are waiting in hello", "", true,
		},
		"a known limit, for a viewer": {
			hello(waiting, refusedFor(RiskRedeliveryCount), asking),
			viewer, BacklogUnread, WordNotRead, "3 messages are waiting in hello", labelOfRead, true,
		},
		"consent before the first message": {
			hello(refusedFor(RiskRedeliveryCount), func(s *Status) { s.Following.AsksAhead = true }),
			owner, BacklogUnread, WordNotRead, "Not reading hello yet", labelOfRead, false,
		},
		"holding has just begun": {
			hello(waiting, func(s *Status) { s.Following = nil }), owner, InProgress, WordReading, "Reading hello", "", false,
		},
		"a low limit": {
			hello(refusedFor(RiskRedeliveryCount, RiskLowLimit), func(s *Status) {
				s.Following = nil
				s.State = AwaitingConsent
				s.Error = s.Preflight.Refusal
			}),
			owner, Forbidden, "Awaiting consent", "Waiting for your consent", "", true,
		},
		"a worker has left": {
			hello(func(s *Status) { s.Following.InUse = "a consumer has subscribed" }),
			owner, BacklogUnread, WordNotRead, "Not reading hello yet", labelOfRead, false,
		},
		"a worker": {hello(withWorker), owner, WorkerTakes, WordBlind, "Your worker takes each message at once", workerSteps, false},
		"a worker, for a viewer": {
			hello(withWorker), viewer, WorkerTakes, WordBlind, "Your worker takes each message at once",
			"Copy the command, Use the relay, Take a sample", false,
		},
		"a worker and a backlog": {
			hello(withWorker, waiting), owner, BacklogUnread, WordBlind, "3 messages are waiting in hello", labelOfRead + ", " + workerSteps, true,
		},
		"a worker whose bindings are copied": {
			hello(withWorker, func(s *Status) { s.Copying = &Copying{Queue: "hello", Bindings: 1} }),
			owner, WorkerTakes, WordLive, "No messages yet", workerSteps, false,
		},
		"the same with rows": {
			hello(withWorker, withRows, func(s *Status) { s.Copying = &Copying{Queue: "hello", Bindings: 1} }),
			owner, AllWell, WordLive, "Showing the messages of hello", "", false,
		},
		"no queue yet":              {missing(nil), owner, NameMissing, WordWaiting, "Waiting for the queue logs", "", true},
		"an exchange has the name":  {missing(&CopyOffer{}), owner, NameMissing, WordWaiting, "logs is an exchange", "Copy everything", true},
		"the same without the list": {missing(&CopyOffer{}), viewer, NameMissing, WordWaiting, "logs is an exchange", "", true},
		"an exchange": {
			exchange(CopyOffer{}), owner, PartlyCopied, WordNotCopying, "Nothing is copied from logs yet", "Copy everything", true,
		},
		"a direct exchange": {
			exchange(CopyOffer{ByKey: true}), owner, PartlyCopied, WordNotCopying, "Which routing keys do you want to see?", "Copy these keys", true,
		},
		"a forbidden copy": {
			exchange(CopyOffer{Refusal: "No."}), owner, PartlyCopied, WordNotCopying, "Nothing is copied from logs yet", "", true,
		},
		"an exchange, for a viewer": {exchange(CopyOffer{}), viewer, PartlyCopied, WordNotCopying, "Nothing is copied from logs yet", "", true},
	} {
		it := c.status.Situation(c.rights)
		got := []string{string(it.Kind), it.Word, it.Heading, labels(it)}
		if want := []string{string(c.kind), c.word, c.heading, c.steps}; !slices.Equal(got, want) || (it.Line != "") != c.hasLine {
			t.Errorf("%s: got %q with the line %q, want %q with a line: %t", name, got, it.Line, want, c.hasLine)
		}
		if text := it.Sentence + strings.Join(it.Why, " "); c.steps != "" && strings.Contains(text, "--") {
			t.Errorf("%s: got a flag beside a button in %q", name, text)
		}
	}
}

func TestAButtonAcceptsTheRisksThatItNames(t *testing.T) {
	rights := Rights{UnknownLimit: true}
	known := hello(waiting, refusedFor(RiskRedeliveryCount), asking, func(s *Status) { s.DeliveryLimit = 15 })
	if step := known.Situation(rights).Steps[0]; step.Action != AcceptCount || !strings.Contains(step.Cost, "limit of 15") {
		t.Errorf("got %+v, want AcceptCount and the limit", step)
	}

	unknown := hello(waiting, refusedFor(RiskRedeliveryCount, RiskUnknownLimit), asking)
	if step := unknown.Situation(rights).Steps[0]; step.Action != AcceptUnknownLimit || !strings.Contains(step.Cost, "cannot check") {
		t.Errorf("got %+v, want AcceptUnknownLimit and that the limit is unknown", step)
	}
}

func TestOnlyMessagesThatWillAppearArePromised(t *testing.T) {
	for want, change := range map[string]func(*Status){
		"Messages that arrive in hello appear here.": func(*Status) {},
		"New messages of hello are not read now.":    func(s *Status) { s.Following.NoRepeat = "messages expire within a second" },
		"Messages that reach hello through its bindings appear here.": func(s *Status) {
			refusedFor(RiskRedeliveryCount)(s)
			s.Copying.Bindings = 1
		},
	} {
		if got := hello(change).Situation(Rights{}).Sentence; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUncheckedRisksAreOneSentence(t *testing.T) {
	s := Status{Name: "logs", Mode: Copy, State: Consuming, Kept: Kept{Messages: 1}}
	for _, risk := range []Risk{RiskExchangeType, RiskAtLeastOnce, RiskAutoDelete} {
		s.Preflight.Findings = append(s.Preflight.Findings, Finding{Risk: risk, Verdict: Warn, Text: "Could not check " + string(risk) + "."})
	}
	s.Notes = append(s.Preflight.Warnings(), "The copy fell behind.")

	it := s.Situation(Rights{})
	const want = "headerglass could not check for an exchange that picks one queue, at-least-once dead letters or the auto-delete flag, " +
		"with which messages could be lost or diverted."
	if it.Line != want || len(it.Why) != 3 || !slices.Equal(it.Warnings, []string{"The copy fell behind."}) {
		t.Errorf("got %+v, want the line %q, each risk under Why, and the other warning", it, want)
	}
}

func TestSituationSaysWhyAnExchangeNeedsKeys(t *testing.T) {
	it := missing(&CopyOffer{ByKey: true}).Situation(Rights{Open: true})
	if want := "has no wildcard"; !strings.Contains(it.Sentence, want) {
		t.Errorf("got %q, want %q", it.Sentence, want)
	}
}
