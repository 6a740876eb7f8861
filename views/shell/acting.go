package shell

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/source"
)

type operatorKey struct{}

// WithOperator makes the pages that are rendered with the result plan actions, and link to the journal.
func WithOperator(ctx context.Context) context.Context {
	return context.WithValue(ctx, operatorKey{}, true)
}

func isOperator(ctx context.Context) bool { return ctx.Value(operatorKey{}) != nil }

type rightsKey struct{}

// WithRights makes the pages that are rendered with the result offer the steps that these rights allow.
func WithRights(ctx context.Context, rights source.Rights) context.Context {
	return context.WithValue(ctx, rightsKey{}, rights)
}

func rightsOf(ctx context.Context) source.Rights {
	rights, _ := ctx.Value(rightsKey{}).(source.Rights)
	return rights
}

// Redrive is a button that leads to the plan of a redrive.
type Redrive struct {
	ID, Label, Class string
	// URL is that of the page of actions, with the selection.
	URL string
	// Set is a change of a header, and Trial says that five messages go first.
	Set   string
	Trial bool
	// Seq, if set, names the only message to send, as the field m does.
	Seq string
}

func (r Redrive) fields(token string) [][2]string {
	fields := [][2]string{{"token", token}, {"set", r.Set}}
	if r.Trial {
		fields = append(fields, [2]string{"trial", "5"})
	}
	if r.Seq != "" {
		fields = append(fields, [2]string{"m", r.Seq})
	}
	return fields
}
