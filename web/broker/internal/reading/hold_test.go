package reading

import (
	"testing"
	"time"
)

func TestHeldQueue(t *testing.T) { runScenarios(t, "hold.txt", playHold) }

// playHold counts twice a second. Plan.Messages is the depth that was last known.
func playHold(t *testing.T, events []scenarioEvent) string {
	var (
		out      transcript
		held     *HeldQueue
		count    PassCount
		began    = time.Unix(1e9, 0)
		plan     = Plan{Timeout: 30 * time.Second}
		progress = Progress{Count: &count}
		states   = map[string]any{"plan": &plan, "progress": &progress, "count": &count, "end": &struct{}{}}
		words    = map[InFlight]string{SomeInFlight: "some", NoneInFlight: "none", NoneUnlessStalled: "none, unless the channel has stalled"}
		shown    string
	)

	for at := time.Duration(0); at <= events[len(events)-1].at; at += CountEvery {
		for _, event := range events {
			if event.at == at {
				assign(t, states[event.name], event.arguments)
			}
		}
		if held == nil {
			held = NewHeldQueue(began, plan)
		}

		if found := words[held.Counted(began.Add(at), plan.Messages, progress)]; found != shown {
			out.add(at, "in flight: %s", found)
			shown = found
		}
	}
	return out.String()
}
