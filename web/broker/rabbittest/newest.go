package rabbittest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// NewestTree returns the directory below the user's cache where the command check unpacks the
// RabbitMQ of Debian unstable.
func NewestTree() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(cache, "headerglass", "rabbitmq-unstable"), nil
}

// QualifiesAsNewest reports whether release, such as 4.3.6, is recent enough for VersionNewest.
func QualifiesAsNewest(release string) bool { return atLeast(release, 4, 3) }

// NewestRelease returns the version of the RabbitMQ in NewestTree. An error says why VersionNewest
// runs Version42 instead.
func NewestRelease() (string, error) {
	if err := CanEnterTree(); err != nil {
		return "", err
	}
	tree, err := NewestTree()
	if err != nil {
		return "", err
	}
	release := installedRelease(tree)
	if !QualifiesAsNewest(release) {
		return "", errors.New("there is no RabbitMQ 4.3 or later from Debian unstable")
	}
	return release, nil
}

// CanEnterTree returns an error if this process may not mount and chroot, which a node in a tree
// needs.
func CanEnterTree() error {
	if os.Geteuid() != 0 && exec.Command("sudo", "-n", "true").Run() != nil {
		return errors.New("the RabbitMQ of another Debian release needs root, or sudo without a password")
	}
	return nil
}

func findNewest() (installation, error) {
	if _, reason := NewestRelease(); reason != nil {
		fallback, err := findConda()
		if err != nil {
			return installation{}, fmt.Errorf("%w, and %w", reason, err)
		}
		return fallback, nil
	}
	tree, err := NewestTree()
	return installation{root: tree}, err
}
