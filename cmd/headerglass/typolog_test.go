package main

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker"
)

func TestLogDoesNotRepeatATypo(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	log := new(typoWaiter).quieten(slog.New(slog.NewTextHandler(&out, nil))).With("source", "ordres")

	log.Info("connecting")
	log.Warn(`queue "ordres" does not exist`, "kind", string(broker.KindNotFound))
	log.Warn(`the management API at broker:15672 does not know queue "ordres"`)
	log.Warn("the broker has blocked the connection")

	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "blocked") {
		t.Errorf("got %q, want only the blocked connection", got)
	}
}
