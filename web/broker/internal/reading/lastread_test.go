package reading

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestLastRead(t *testing.T) { runScenarios(t, "lastread.txt", playLastRead) }

// playLastRead begins with a queue of 10 messages that has just been read.
func playLastRead(t *testing.T, events []scenarioEvent) string {
	var out transcript
	began := time.Unix(1e9, 0)
	read := LastRead{At: began, Depth: 10}
	check := QueueCheck{Counted: true, Ready: 10}
	var counters QueueCounters

	for _, event := range events {
		now := began.Add(event.at)
		switch event.name {
		case "check":
			assign(t, &check, event.arguments)
		case "counters":
			assign(t, &counters, event.arguments)
			check.Counters = new(counters)
		case "action":
			var action struct{ Taken uint64 }
			assign(t, &action, event.arguments)
			read.Acted(action.Taken, now)
			check.Ready -= action.Taken
		default:
			t.Fatalf("unknown event %s", event.name)
		}

		read.Compare(check, now)
		c := read.Change
		words := wordIf(c.Added > 0, fmt.Sprint(c.Added, " new ")) + wordIf(c.Removed > 0, fmt.Sprint(c.Removed, " gone ")) +
			wordIf(c.Replaced, "changed ") + wordIf(c.AtLimit, "at its limit ") + wordIf(c.Unknown, "unknown ") +
			wordIf(!c.Any(), "same ") + wordIf(!read.Unattended, "attended ") + wordIf(read.Empty, "empty")
		out.add(event.at, "%s", strings.TrimSpace(words))
	}
	return out.String()
}
