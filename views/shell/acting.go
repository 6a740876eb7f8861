package shell

import "context"

type operatorKey struct{}

// WithOperator makes the pages that are rendered with the result plan actions, and link to the journal.
func WithOperator(ctx context.Context) context.Context {
	return context.WithValue(ctx, operatorKey{}, true)
}

func isOperator(ctx context.Context) bool { return ctx.Value(operatorKey{}) != nil }

type tracingKey struct{}

// WithTracing makes the pages that are rendered with the result offer the buttons that switch tracing.
func WithTracing(ctx context.Context) context.Context {
	return context.WithValue(ctx, tracingKey{}, true)
}

func mayTrace(ctx context.Context) bool { return ctx.Value(tracingKey{}) != nil }

type copyRefusalKey struct{}

// WithoutCopying makes the pages that are rendered with the result show a sentence instead of the button Copy anyway.
func WithoutCopying(ctx context.Context, refusal string) context.Context {
	return context.WithValue(ctx, copyRefusalKey{}, refusal)
}

// copyRefusal is empty if the user may consent to a copy.
func copyRefusal(ctx context.Context) string {
	refusal, _ := ctx.Value(copyRefusalKey{}).(string)
	return refusal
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
