package acting

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// ExportCommand returns the command that reads the matches again, with their whole bodies, from the sources that have
// cut some. It leaves out those that cannot be read again, such as an exchange or a drained queue.
func ExportCommand(
	ctx context.Context, req *params.Request, bodies sources.BodyCount, undecided sources.UndecidedCount,
) (command listing.ExportCommand) {
	names := slices.Concat(bodies.CutIn, undecided.CutIn)
	slices.Sort(names)

	var lines []string
	for _, name := range slices.Compact(names) {
		v, err := req.View.Alone(name)
		if err != nil {
			continue
		}

		status := v.Status()
		var line string
		switch {
		case status.Mode == source.Stream:
			line = exportFromBroker(status, "--stream")
			command.OfStream = true
		case readsQueue(status) || (status.Mode == source.Copy && status.OfQueue):
			line = exportFromBroker(status, "--queue")
			command.OfQueue = true
			command.Held = command.Held || status.Held > 0
		case status.Mode == source.Replay && status.History == nil && slices.Contains(undecided.CutIn, name):
			line = exportFromFile(max(bodies.Largest, undecided.Largest))
			command.OfFile = true
		default:
			continue
		}

		line += " -o headerglass-" + cmp.Or(name, "export") + ".jsonl"
		if d := req.Query.Dialect; d != nil && d != sources.DialectAt(status.Product) {
			line += " --dialect " + d.Name()
		}
		filter, obstacle := exportFilter(ctx, v, req.Query)
		if filter != "" {
			line += " -q " + shellword.Arg(filter)
		}

		lines = append(lines, line)
		command.Unfiltered = command.Unfiltered || obstacle != ""
		command.Unredacted = command.Unredacted || v.Archives()[0].Redaction() != nil
		command.Risky = command.Risky || slices.ContainsFunc(status.Preflight.Findings, needsConsent)
	}

	command.Line = strings.Join(lines, "; ")
	return command
}

// exportFilter leaves out a filter that names what the messages have only here, such as the cause of a redacted error.
func exportFilter(ctx context.Context, v sources.View, q sources.Query) (filter, obstacle string) {
	if q.FilterWithRange().MayNamePlaceholder() {
		if withheld, err := v.ReadsWithheld(ctx, q, false); withheld || err != nil {
			return "", "a redacted value"
		}
	}
	return v.PortableFilter(q)
}

// needsConsent is true even if the page has that consent. A line to paste must not pass it on unread.
func needsConsent(f source.Finding) bool { return f.Accepted || f.Verdict == source.Refuse }

func exportFromBroker(s source.Status, flag string) string {
	line := "headerglass export"
	if vhost := chosenVHost(s); vhost != "" && vhost != "/" {
		line += " --vhost " + shellword.Arg(vhost)
	}
	return line + " " + flag + " " + shellword.Arg(s.Name)
}

// exportFromFile has a placeholder, because a page does not show the server's paths.
func exportFromFile(largestBody uint64) string {
	const mebibyte = 1 << 20
	return fmt.Sprintf("headerglass export FILE --body-limit %dMiB", largestBody/mebibyte+1)
}
