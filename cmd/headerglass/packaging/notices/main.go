// Command notices prints the licenses of the third-party code in a released headerglass: the Go
// standard library, the linked modules and the embedded scripts. Run it in the module's root.
package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// licenseName matches the files that licenses ask redistributors to pass on.
var licenseName = regexp.MustCompile(`(?i)^(.*\.LICENSE|(UN)?LICEN[CS]E.*|COPYING.*|COPYRIGHT.*|NOTICE.*|PATENTS)$`)

func main() {
	if err := write(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "notices:", err)
		os.Exit(1)
	}
}

func write(out io.Writer) error {
	components, err := linkedComponents()
	if err != nil {
		return err
	}
	var text strings.Builder
	text.WriteString("headerglass contains the following third-party software.\n")
	for _, name := range slices.Sorted(maps.Keys(components)) {
		fmt.Fprintf(&text, "\n%s\n%s\n", strings.Repeat("=", 80), name)
		licenses, err := readLicenses(components[name])
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		text.WriteString(licenses)
	}
	_, err = io.WriteString(out, text.String())
	return err
}

// component is a module's root directory and the directories below it whose code is linked. A
// package that was copied from another project keeps that project's license beside it.
type component struct {
	root string
	dirs map[string]bool // relative to root, with forward slashes
}

// linkedComponents returns what the program contains on any released platform, by name and version.
func linkedComponents() (map[string]component, error) {
	components := map[string]component{}
	for _, goos := range []string{"linux", "darwin", "windows"} {
		for _, goarch := range []string{"amd64", "arm64"} {
			list := exec.Command("go", "list", "-deps", "-f",
				"{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}",
				"./cmd/headerglass")
			list.Env, list.Stderr = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch), os.Stderr
			lines, err := list.Output()
			if err != nil {
				return nil, fmt.Errorf("list the packages of %s/%s: %w", goos, goarch, err)
			}
			for line := range strings.Lines(string(lines)) {
				if fields := strings.Split(strings.TrimSpace(line), "\t"); len(fields) == 3 {
					addPackage(components, fields[0], fields[1], fields[2])
				}
			}
		}
	}
	// Some distributions move Go's LICENSE out of GOROOT. The golang.org/x modules have the same.
	for name, c := range components {
		if strings.HasPrefix(name, "golang.org/x/sys ") {
			components["Go standard library"] = component{c.root, map[string]bool{".": true}}
			return components, nil
		}
	}
	return nil, errors.New("golang.org/x/sys is not linked, so the license of Go is unknown")
}

// addPackage records a package's directory and its parents up to the module's root.
func addPackage(components map[string]component, name, root, dir string) {
	if _, ok := components[name]; !ok {
		components[name] = component{root, map[string]bool{".": true}}
	}
	for ; len(dir) > len(root); dir = filepath.Dir(dir) {
		components[name].dirs[filepath.ToSlash(dir[len(root)+1:])] = true
	}
}

// readLicenses returns the component's license files, each under its name. It fails if there is
// none, because such code must not be redistributed.
func readLicenses(c component) (string, error) {
	var text strings.Builder
	root := os.DirFS(c.root)
	for _, dir := range slices.Sorted(maps.Keys(c.dirs)) {
		entries, err := fs.ReadDir(root, dir)
		if err != nil {
			return "", err
		}
		for _, entry := range entries {
			if entry.IsDir() || !licenseName.MatchString(entry.Name()) || filepath.Ext(entry.Name()) == ".go" {
				continue
			}
			name := strings.TrimPrefix(dir+"/"+entry.Name(), "./")
			license, err := fs.ReadFile(root, name)
			if err != nil {
				return "", err
			}
			fmt.Fprintf(&text, "\n--- %s\n\n%s\n", name, strings.TrimSpace(string(license)))
		}
	}
	if text.Len() == 0 {
		return "", fmt.Errorf("no license file in %s", c.root)
	}
	return text.String(), nil
}
