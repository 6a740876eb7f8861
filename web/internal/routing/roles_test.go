package routing

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// wired builds a model from statements: "queue", "queue > exchange [key]" for dead-lettering, with >> for a TTL, and
// "queue < exchange key" for a binding. Every exchange is a topic exchange, and "-" is the default one.
func wired(statements string) *Model {
	facts := Facts{Broker: rabbit("4.2.5"), Exchanges: []Exchange{}, Bindings: []Binding{}}
	for statement := range strings.SplitSeq(statements, ";") {
		w := append(strings.Fields(statement), "", "", "")
		at := slices.IndexFunc(facts.Queues, func(q Queue) bool { return q.Name == w[0] })
		if at < 0 {
			at = len(facts.Queues)
			facts.Queues = append(facts.Queues, Queue{Name: w[0], DeadLettering: []DeadLettering{{}}})
		}

		switch w[1] {
		case "<":
			facts.Exchanges = append(facts.Exchanges, plainExchange(w[2], Topic))
			facts.Bindings = append(facts.Bindings, Binding{Source: w[2], Destination: w[0], Key: w[3]})
		case ">", ">>":
			exchange := Name{true, strings.Trim(w[2], "-")}
			facts.Queues[at].DeadLettering[0] = DeadLettering{Exchange: exchange, Key: Name{w[3] != "", w[3]}, HasTTL: w[1] == ">>"}
		}
	}
	return New(facts)
}

func TestRoles(t *testing.T) {
	const retryLoop = "bill < events #; bill > again; later < again #; later >> events; "
	listed := regexp.MustCompile("(?i)" + FailureNamePattern)

	for statements, want := range map[string]string{
		"ordersDLQ; errorQueue; quarantine; DeadLetters; DLQOrders":       "ordersDLQ errorQueue quarantine DeadLetters DLQOrders",
		"terror; deadline; handler":                                       "",
		"payment; payment.failed; logs.error; parking.tickets":            "payment.failed? logs.error? parking.tickets?",
		"billing; billing_error < billing_error #":                        "billing_error",
		"errors < logs *.error":                                           "errors?",
		"work > x; work.failed < x #":                                     "work.failed",
		"work >> x; rest < x #":                                           "rest",
		"work > x; a > x; b > x; a < x #; b < x #":                        "a b",
		"work >> x; rest >> x; rest < x #":                                "rest",
		"work > x; mail.retry > x; rest < x #":                            "rest",
		"work > x work; rest < x other":                                   "",
		"work > x; both < x #; both < events #":                           "both?",
		retryLoop + "audit < events #; payment.failed < events #":         "",
		retryLoop + "rest < again #":                                      "rest",
		"a < e a; a > x; b < x #; b >> e; a.error < e a.error; tap < e #": "a.error?",
		"a < e a; aRetry < x #; aRetry >> e; pay.errors < e error.#":      "pay.errors?",
		"a < e #; a > x; b < x #; b > e; audit < e #":                     "",
		"bill < e #; audit < e #; bill.5s >> e":                           "",
		"bill < e #; audit < e #; billRetry > e":                          "",
		"later >> - work; work > - rest; rest":                            "rest",
		"work > - work.dlq; work.dlq >> - work":                           "",
		"work > - work.dlq; work.dlq > - work":                            "work.dlq",
		"work > - work.dlq; work.dlq >> - rest; rest":                     "work.dlq rest",
	} {
		m := wired(statements)
		roles := m.Roles()

		var got []string
		for _, q := range m.facts.Queues {
			switch roles.Of(q.Name) {
			case DeadLetterQueue:
				got = append(got, q.Name)
			case Ambiguous:
				got = append(got, q.Name+"?")
			}
			if NamedForFailures(q.Name) && !listed.MatchString(q.Name) {
				t.Errorf("the pattern misses %s", q.Name)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", statements, got, want)
		}
	}
}

func TestEveryCopyNamesTheSameHome(t *testing.T) {
	for statements, want := range map[string]string{
		"all.dlq < x #; pay.dlq < x pay":                   "pay.dlq",
		"all.dlq < x #; ship.dlq < x ship":                 "all.dlq",
		"a.dlq < x #; payDLQ < x #; z.dlq < x #":           "payDLQ",
		"dlq < x #; rest < x pay":                          "rest",
		"audit < x #; rest < x #":                          "rest",
		"b < x #; a < x #":                                 "a",
		"dlq < x #; pay.retry < x pay; pay.retry >> - pay": "pay.retry",
	} {
		m := wired("pay > x; " + statements)
		route := m.DeadLetter("pay", Rejected, Message{Key: "pay"})
		if route.Reaches(want) != Yes {
			t.Fatalf("%s: got %v", statements, route.Queues)
		}

		for _, q := range route.Queues {
			if got := m.Roles().Home(q.Name, "pay", route); got != want {
				t.Errorf("%s: got %s in %s, want %s", statements, got, q.Name, want)
			}
		}
		if got := m.Roles().Home("parking", "pay", route); got != "parking" {
			t.Errorf("%s: a moved message has its home in %s", statements, got)
		}
	}
}

func TestKeepsFailures(t *testing.T) {
	for statements, want := range map[string]bool{
		"work > - rest; rest":                       true,
		"work >> - rest; rest":                      true,
		"rest":                                      false,
		"work > x; mail.retry > x; rest < x #":      false,
		"work > x; rest < x #; rest < events #":     false,
		"work > - rest; rest >> - work":             false,
		"later >> - work; work > - other; other; x": false,
	} {
		if got := wired(statements).KeepsFailures("rest"); got != want {
			t.Errorf("%s: got %t, want %t", statements, got, want)
		}
	}
}

func TestMessagesExpireIntoTheDeadLetterTargets(t *testing.T) {
	for statements, want := range map[string]string{
		"q >> - q.dlq; q.dlq":               "q: q.dlq",
		"q >> e; bill < e #; audit < e #":   "q: audit bill",
		"q >> nowhere":                      "",
		"q > - q.dlq; q.dlq":                "",
		"q > - q.retry; q.retry > - q":      "q.retry: q",
		"q >> - q.retry; q.retry >> - q":    "q: q.retry, q.retry: q",
		"q > - q.dlq; q.dlq >> - q":         "q.dlq: q",
		"two >> - one; one >> - bill; bill": "two: one, one: bill",
	} {
		m := wired(statements)

		var got []string
		for _, q := range m.facts.Queues {
			if into := m.Roles().ExpiresInto(q.Name); into != nil {
				got = append(got, q.Name+": "+strings.Join(into, " "))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", statements, got, want)
		}
	}
}
