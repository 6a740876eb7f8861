package sending

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

// Command returns the publish that does with a downloaded message what the page would do by default. It asks no broker.
func Command(ctx context.Context, m archive.Message, fromStream bool, file string) string {
	d := action.NewDraft(ctx, nil, m, fromStream)

	line := "headerglass publish"
	switch {
	case d.NoOrigin != "":
		line += " --to QUEUE"
	case !d.To.ToQueue:
		line += " --exchange " + shellword.Arg(d.To.Exchange)
	case d.To.Queue == m.Origin().Queue || m.Traced(): // the file names that queue as its source
		line += " --to " + shellword.Arg(d.To.Queue) + " --accept " + string(source.RiskDuplicates)
	default:
		line += " --to " + shellword.Arg(d.To.Queue)
	}

	if d.HasFailure() {
		line += " --fresh"
	}
	for _, name := range d.Dropped {
		line += " --unset " + shellword.Arg(name)
	}
	return line + " " + shellword.Arg(file)
}
