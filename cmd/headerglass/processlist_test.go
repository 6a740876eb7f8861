package main

import (
	"strings"
	"testing"
)

func TestMaskSecrets(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{ // #nosec G101 -- examples
		"amqp://ann:p@ss@host/v orders":                    "amqp://ann:****@host/v orders",
		"--amqp=amqps://ann:pass@host --amqp ann:pass@h":   "--amqp=amqps://ann:****@host --amqp ann:****@h",
		"--management http://h:15672/#/login/ann/pass":     "--management http://h:15672/#/login/********",
		"host=h;username=ann;Password=pass;timeout=3":      "host=h;username=ann;Password=****;timeout=3",
		"--amqp-password pass --token=pass --queue pass":   "--amqp-password **** --token=**** --queue pass",
		"--notify https://hooks/T0 --notify-secret @/file": "--notify **************** --notify-secret @/file",
		"--amqp amqp://ann@host:5672 --listen [::1]:80":    "--amqp amqp://ann@host:5672 --listen [::1]:80",
	} {
		if got := strings.Join(maskSecrets(strings.Fields(line)), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
