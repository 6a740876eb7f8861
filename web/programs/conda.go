package programs

import (
	"os"
	"path/filepath"
)

// The versions that cmd/check installs from conda-forge. Debian has no package of these programs.
const (
	PowerShellRelease  = "7.6.6"
	GeckodriverRelease = "0.37.1"
)

// PowerShellPrefix returns the directory that it is installed in.
func PowerShellPrefix() (string, error) { return condaPrefix("powershell-" + PowerShellRelease) }

// GeckodriverPrefix returns the directory that it is installed in.
func GeckodriverPrefix() (string, error) { return condaPrefix("geckodriver-" + GeckodriverRelease) }

func condaPrefix(release string) (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "headerglass", release), err
}

// fromConda prefers the program that cmd/check has installed to one on PATH.
func fromConda(name string, prefix func() (string, error)) []string {
	dir, err := prefix()
	if err != nil {
		return []string{name}
	}
	return []string{filepath.Join(dir, "bin", name), name}
}
