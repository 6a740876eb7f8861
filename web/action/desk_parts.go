package action

import (
	"cmp"
	"context"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// SourcePart is what an action does to one source of the explorer: it takes the chosen messages, or restores the
// entry of the journal with this id.
type SourcePart struct {
	Source string
	Chosen *Chosen
	ID     string
	// Label is what the page calls the source, if not Source. Place is its queue.
	Label string
	Place source.Place
}

func (p *SourcePart) label() string { return cmp.Or(p.Label, p.Source) }

// carryOut borrows the queue of each part when it is needed, and gives all back at the end.
func (d *Desk) carryOut(ctx context.Context, r Request, parts []SourcePart, consents func() bool) (report Report, err error) {
	borrowed := map[string]func(){}
	defer func() {
		for _, part := range parts {
			if left := part.Chosen.storedThatLeft(); len(left) > 0 && d.Left != nil {
				d.Left(part.Chosen.of, left)
			}
			if giveBack := borrowed[part.Source]; giveBack != nil {
				giveBack()
			}
		}
	}()
	all := make([]Part, len(parts))
	for i, part := range parts {
		all[i] = Part{Name: part.Source, Label: part.Label, Chosen: part.Chosen, ID: part.ID}
		all[i].Open = func(ctx context.Context) (Broker, string, error) {
			b, queue, giveBack, err := d.Borrow(ctx, part.Source, consents)
			if borrowed[part.Source] == nil {
				borrowed[part.Source] = giveBack
			}
			return b, queue, err
		}
	}
	if len(all) > 1 {
		return RunAll(ctx, r, all)
	}
	return newRun(r, all, "").do(ctx)
}

// Undo returns the parts of a restore of the job. For a restore, those are its own.
func (j *Job) Undo() (parts []SourcePart) {
	ids := j.Report.Entries
	if j.Verb == Restore {
		ids = j.restoredIDs
	}

	for i, id := range ids {
		if id != "" {
			parts = append(parts, SourcePart{Source: j.Sources[i], ID: id, Label: j.labels[i], Place: j.Places[i]})
		}
	}
	return parts
}
