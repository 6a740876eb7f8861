package main

import (
	"strings"
	"testing"
)

func TestServicesHaveAJournal(t *testing.T) {
	t.Parallel()
	setting := func(file, prefix string) string {
		_, rest, _ := strings.Cut(packaged(t, file), "\n"+prefix)
		value, _, _ := strings.Cut(rest, "\n")
		return value
	}
	unit := "STATE_DIRECTORY=/var/lib/" + setting("headerglass.service", "StateDirectory=")
	image := "STATE_DIRECTORY=" + setting("Dockerfile", "ENV STATE_DIRECTORY=")

	for want, env := range map[string]environment{
		"/var/lib/headerglass/journal":                {unit},
		setting("Dockerfile", "VOLUME ") + "/journal": {image, "HOME=/"},
		"/first/journal":                              {"STATE_DIRECTORY=/first:/second"},
		"/home/ann/.local/state/headerglass/journal":  {unit, "HOME=/home/ann"},
		"/state/headerglass/journal":                  {image, "HOME=/", "XDG_STATE_HOME=/state"},
	} {
		if got, err := (journalFlag{}).journalDir(env); got != want || err != nil {
			t.Errorf("%q: got %q, %v, want %q", env, got, err, want)
		}
	}
}
