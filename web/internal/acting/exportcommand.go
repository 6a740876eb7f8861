package acting

import (
	"cmp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// ExportCommand returns the command that reads the matches again from the broker, with their whole bodies. It leaves out
// the named sources that cannot be read again, such as a file, an exchange or a drained queue.
func ExportCommand(req *params.Request, names []string) (command listing.ExportCommand) {
	var lines []string
	for _, name := range names {
		v, err := req.View.Alone(name)
		if err != nil {
			continue
		}
		status := v.Status()
		line := exportOf(status)
		if line == "" {
			continue
		}

		line += " -o headerglass-" + cmp.Or(name, "export") + ".jsonl"
		if d := req.Query.Dialect; d != nil && d != sources.DialectAt(status.Product) {
			line += " --dialect " + d.Name()
		}
		filter, obstacle := v.PortableFilter(req.Query)
		if filter != "" {
			line += " -q " + shellword.Arg(filter)
		}

		lines = append(lines, line)
		command.Unfiltered = command.Unfiltered || obstacle != ""
		command.Held = command.Held || status.Held > 0
		command.Risky = command.Risky || slices.ContainsFunc(status.Preflight.Findings, needsConsent)
	}

	command.Line = strings.Join(lines, "; ")
	return command
}

// needsConsent is true even if the page has that consent. A line to paste must not pass it on unread.
func needsConsent(f source.Finding) bool { return f.Accepted || f.Verdict == source.Refuse }

func exportOf(s source.Status) string {
	line := "headerglass export"
	if vhost := chosenVHost(s); vhost != "" && vhost != "/" {
		line += " --vhost " + shellword.Arg(vhost)
	}

	switch {
	case s.Mode == source.Stream:
		return line + " --stream " + shellword.Arg(s.Name)
	case readsQueue(s) || (s.Mode == source.Copy && s.OfQueue):
		return line + " --queue " + shellword.Arg(s.Name)
	}
	return ""
}
