package main

import "testing"

func TestPlannedRelease(t *testing.T) {
	for plan, want := range map[string]string{
		"Inst sed (4.9-2 Debian:unstable [amd64])\nInst rabbitmq-server (4.3.6-1 Debian:unstable [all])\n": "4.3.6-1",
		"Inst rabbitmq-server (1:5.0.0-2 Debian:unstable [all])\n":                                         "5.0.0-2",
		"E: Unable to locate package rabbitmq-server\n":                                                    "",
	} {
		if got := plannedRelease(plan); got != want {
			t.Errorf("plannedRelease(%q) = %q, want %q", plan, got, want)
		}
	}
}
