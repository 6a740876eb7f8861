package shell

import "context"

type accountKey struct{}

// WithAccount makes the pages that are rendered with the result show who has signed in, and offer to sign out.
func WithAccount(ctx context.Context, user string) context.Context {
	return context.WithValue(ctx, accountKey{}, user)
}

func accountOf(ctx context.Context) string {
	user, _ := ctx.Value(accountKey{}).(string)
	return user
}

type accountNameKey struct{}

// WithAccountName adds a readable name to an account whose user is an opaque id.
func WithAccountName(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, accountNameKey{}, name)
}

func accountNameOf(ctx context.Context) string {
	name, _ := ctx.Value(accountNameKey{}).(string)
	return name
}
