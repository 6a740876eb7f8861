package main

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// leftOver is the end of a run's messages that has to be sent again.
type leftOver struct {
	from int // the index of its first message, or the number of messages if there is none
	// doubtful of its messages have or may have arrived. They are sent again, since a duplicate is better than a loss.
	doubtful int
}

// leftOverOf takes the fates of the messages from the index first on. Only fitting of all messages had room.
func leftOverOf(fates []routereport.Fate, first, fitting int) leftOver {
	end := first + len(fates)
	left := leftOver{from: min(max(fitting, first), end)}
	if i := slices.IndexFunc(fates, func(f routereport.Fate) bool { return f == routereport.Unanswered || f == routereport.Unsent }); i >= 0 {
		left.from = min(left.from, first+i)
	}

	for _, fate := range fates[left.from-first:] {
		if fate == routereport.Unanswered || fate == routereport.Confirmed || fate == routereport.Unverified {
			left.doubtful++
		}
	}
	return left
}

// offerRest returns the lines that offer the command for what is left, or nil if that is nothing, or all of it.
func (c *publishCmd) offerRest(line commandLine, target *publishTarget, left leftOver, env environment) []string {
	n := len(target.parcels) - left.from
	if n == 0 || left == (leftOver{}) {
		return nil
	}

	// These come first, so that a line that was copied in part does not lose them.
	items := []argument{flagArgument("skip", strconv.Itoa(c.Skip+left.from))}
	if c.Count > 0 {
		items = append(items, flagArgument("count", strconv.Itoa(n)))
	}
	if target.savedFromIt && !c.accepts(source.RiskDuplicates) {
		items = append(items, flagArgument("accept", string(source.RiskDuplicates)))
	}
	replaced := func(item argument) bool { return item.flag == "skip" || item.flag == "count" }
	line.items = append(items, slices.DeleteFunc(slices.Clone(line.items), replaced)...)

	lines := []string{fmt.Sprintf("This command sends the rest, %s.", plural.Of(n, "message"))}
	if left.doubtful > 0 {
		lines[0] += fmt.Sprintf(" Up to %d of them have arrived already, and would arrive twice.", left.doubtful)
	}
	if slices.Contains(c.Files, "-") {
		lines = append(lines, "Give it the same standard input.")
	}
	return append(lines, line.offerToRun(env)...)
}
