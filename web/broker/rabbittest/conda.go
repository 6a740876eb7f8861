package rabbittest

import (
	"fmt"
	"os"
	"path/filepath"
)

// CondaRelease is the RabbitMQ release that Version42 runs. Debian does not package it.
const CondaRelease = "4.2.5"

// condaScripts is the directory of RabbitMQ's scripts below a conda prefix. The links in bin/ lead
// to a wrapper that changes to a data directory shared by all nodes, so they are not used.
const condaScripts = "lib/rabbitmq/sbin"

// CondaPrefix returns the directory below the user's cache where the command check installs
// conda-forge's RabbitMQ.
func CondaPrefix() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(cache, "headerglass", "rabbitmq-"+CondaRelease), nil
}

// HasConda reports whether RabbitMQ is installed below prefix.
func HasConda(prefix string) bool {
	_, err := os.Stat(filepath.Join(prefix, condaScripts, startScript))
	return err == nil
}

func findConda() (installation, error) {
	prefix, err := CondaPrefix()
	if err != nil {
		return installation{}, err
	}
	if !HasConda(prefix) {
		return installation{}, fmt.Errorf("RabbitMQ %s is not in %s", CondaRelease, prefix)
	}
	return installation{conda: prefix}, nil
}
