package main

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/web/broker"
)

// isTypo reports whether the broker has refused a name or a password of the command line.
func isTypo(err error) bool {
	return hasKind(err, broker.KindLogin, broker.KindVHost, broker.KindNotFound)
}

// findTypo tries the login and the only named source. Other failures are left to the sources.
func findTypo(ctx context.Context, x exploration) error {
	const timeout = 3 * time.Second // an unreachable broker must not delay the page for long
	checking, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var err error
	switch {
	case len(x.specs) == 1 && x.specs[0].Broker != nil && x.specs[0].History.Dir == "":
		cfg := *x.specs[0].Broker
		_, err = broker.Preflight(checking, cfg)
		err = broker.WithSuggestion(ctx, cfg, err)
	case x.listed != nil:
		if err = broker.CheckLogin(checking, *x.listed); x.everyVHost && hasKind(err, broker.KindVHost) {
			return nil
		}
	}

	if !isTypo(err) {
		return nil
	}
	return err
}
