package programs

import (
	"os"
	"path/filepath"
)

// CondaPackage is a package that cmd/check installs from conda-forge, because Debian lacks it.
type CondaPackage struct{ Name, Release string }

// CondaPackageOf returns the package of a program, if that comes from conda-forge.
func CondaPackageOf(program string) (CondaPackage, bool) {
	const kubernetes = "1.34.3"

	found, ok := map[string]CondaPackage{
		"pwsh":           {"powershell", "7.6.6"},
		"geckodriver":    {"geckodriver", "0.37.1"},
		"traefik":        {"traefik", "3.7.1"},
		"kube-apiserver": {"kubernetes-server", kubernetes},
		"kubectl":        {"kubernetes-client", kubernetes},
		"etcd":           {"etcd", "3.4.16"},
	}[program]
	return found, ok
}

// Prefix returns the directory that the package is installed in.
func (p CondaPackage) Prefix() (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "headerglass", p.Name+"-"+p.Release), err
}

// preferConda prefers the program that cmd/check has installed to one on PATH.
func preferConda(name string) []string {
	pkg, ok := CondaPackageOf(name)
	dir, err := pkg.Prefix()
	if !ok || err != nil {
		return []string{name}
	}
	return []string{filepath.Join(dir, "bin", name), name}
}
