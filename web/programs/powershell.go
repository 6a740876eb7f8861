package programs

import (
	"os"
	"path/filepath"
)

// PowerShellRelease is the version that cmd/check installs from conda-forge.
const PowerShellRelease = "7.6.6"

// PowerShellPrefix returns the directory that it is installed in.
func PowerShellPrefix() (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "headerglass", "powershell-"+PowerShellRelease), err
}

func powerShells() []string {
	prefix, err := PowerShellPrefix()
	if err != nil {
		return []string{"pwsh"}
	}
	return []string{filepath.Join(prefix, "bin", "pwsh"), "pwsh"}
}
