package reading

import (
	"strconv"
	"testing"
)

func TestTwins(t *testing.T) { runScenarios(t, "twins.txt", playTwins) }

func playTwins(t *testing.T, events []scenarioEvent) string {
	var out transcript
	var twins Twins
	deliver := func(n uint64, route Route, first bool) {
		for range n {
			twins.Add(route, first)
		}
	}

	for _, event := range events {
		n, err := strconv.ParseUint(event.arguments[0], 10, 32)
		if err != nil {
			t.Fatal(err)
		}

		switch event.name {
		case "copy":
			deliver(n, ByCopy, true)
		case "trace":
			deliver(n, ByTrace, true)
		case "pass", "reread":
			twins.InPass = 0
			deliver(n, ByPass, event.name == "pass")
			twins.Settle()
		case "lost":
			twins.DoubtMarks(uint32(n))
		case "gone":
			twins.Delivered(uint32(n))
		case "forget":
			for range n {
				twins.DropOldest()
			}
		default:
			t.Fatalf("unknown event %s", event.name)
		}
		out.add(event.at, "%d stored", twins.Stored)
	}
	return out.String()
}
