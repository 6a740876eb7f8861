package reading

import (
	"testing"
	"time"
)

func TestPass(t *testing.T) { runScenarios(t, "pass/*.txt", playPass) }

// playPass answers each count at once.
func playPass(t *testing.T, events []scenarioEvent) string {
	const tick = 50 * time.Millisecond
	var (
		out      transcript
		pass     *Pass
		count    PassCount
		began    = time.Unix(1e9, 0)
		plan     = Plan{Timeout: 30 * time.Second}
		progress = Progress{TTL: NoTTL}
		states   = map[string]any{"plan": &plan, "progress": &progress, "count": &count, "end": &struct{}{}}
		counts   int
	)

	for at := time.Duration(0); at <= events[len(events)-1].at; at += tick {
		for _, event := range events {
			if event.at == at {
				assign(t, states[event.name], event.arguments)
			}
		}
		if pass == nil {
			pass = NewPass(began, plan)
		}

		target := pass.Target()
		next := pass.Step(began.Add(at), progress)
		if next.Count {
			counts++
			answer, counted := count, progress
			answer.Before += progress.Messages
			counted.Count = &answer
			next = pass.Step(began.Add(at), counted)
		}

		if pass.Target() != target {
			out.add(at, "target %d", pass.Target())
		}
		if next.End != "" {
			result := pass.Result(next.End, progress.Messages)
			out.add(at, "%s: %d read, %d unread (counts: %d)", result.End, result.Read, result.Unread, counts)
			break
		}
	}
	return out.String()
}
