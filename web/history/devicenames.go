package history

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// isDeviceName reports whether Windows takes a file name for a device. An extension does not help: aux.dlq is one too.
func isDeviceName(name string) bool {
	return regexp.MustCompile(`(?i)^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`).MatchString(name)
}

// locateOn is Locate on the operating system goos. An existing directory keeps its name on every system.
func locateOn(goos, root, name string, o Origin) (dir string, owner *Origin) {
	if !isDeviceName(name) {
		return locate(root, name, o)
	}

	// Only a listing tells a directory from the device, which can be opened in every directory.
	dir, owner = locate(root, name, o)
	entries, _ := os.ReadDir(root) // Open reports the error
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == dir }) {
		return dir, owner
	}

	escaped, escapedOwner := locate(root, "_"+name, o)
	if goos == "windows" || recordedOrigin(filepath.Join(root, escaped)) != nil {
		return escaped, escapedOwner
	}
	return dir, owner
}
