package main

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// debianSource is the address that this machine gets Debian's main component of its own release
// from, as sources.list(5) says. root is the file system.
func debianSource(root fs.FS) (string, error) {
	release, err := codename(root)
	if err != nil {
		return "", err
	}
	lists, err := fs.Glob(root, "etc/apt/sources.list.d/*.list")
	if err != nil {
		return "", err
	}
	for _, name := range append([]string{"etc/apt/sources.list"}, lists...) {
		b, err := fs.ReadFile(root, name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return "", err
		}
		for line := range strings.Lines(string(b)) {
			if address, ok := lineSource(line, release); ok {
				return mirror(root, address)
			}
		}
	}
	stanzas, err := fs.Glob(root, "etc/apt/sources.list.d/*.sources")
	if err != nil {
		return "", err
	}
	for _, name := range stanzas {
		b, err := fs.ReadFile(root, name)
		if err != nil {
			return "", err
		}
		for stanza := range strings.SplitSeq(string(b), "\n\n") {
			if address, ok := stanzaSource(stanza, release); ok {
				return mirror(root, address)
			}
		}
	}
	return "", fmt.Errorf("/etc/apt names no source of Debian %s", release)
}

// codename is that of the machine's Debian, such as bookworm.
func codename(root fs.FS) (string, error) {
	b, err := fs.ReadFile(root, "etc/os-release")
	if err != nil {
		return "", err
	}
	fields := map[string]string{}
	for line := range strings.Lines(string(b)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		fields[key] = strings.Trim(value, `"'`)
	}
	if fields["ID"] != "debian" {
		return "", fmt.Errorf("this is %q, not Debian: RabbitMQ 4 must be installed by hand", fields["PRETTY_NAME"])
	}
	return fields["VERSION_CODENAME"], nil
}

// lineSource reads a line such as "deb [arch=amd64] ADDRESS bookworm main".
func lineSource(line, release string) (address string, ok bool) {
	line, ok = strings.CutPrefix(strings.TrimSpace(line), "deb ")
	if !ok {
		return "", false
	}
	if line = strings.TrimSpace(line); strings.HasPrefix(line, "[") {
		_, line, _ = strings.Cut(line, "]")
	}
	words := strings.Fields(line)
	if len(words) < 3 || words[1] != release || !slices.Contains(words[2:], "main") {
		return "", false
	}
	return words[0], true
}

// stanzaSource reads a stanza of a .sources file.
func stanzaSource(stanza, release string) (address string, ok bool) {
	words := map[string][]string{}
	key := ""
	scan := bufio.NewScanner(strings.NewReader(stanza))
	for scan.Scan() {
		line := scan.Text()
		switch {
		case strings.HasPrefix(line, "#"):
			continue
		case strings.HasPrefix(line, " "), strings.HasPrefix(line, "\t"): // the field before goes on
		default:
			key, line, _ = strings.Cut(line, ":")
			key = strings.ToLower(key)
		}
		words[key] = append(words[key], strings.Fields(line)...)
	}
	if slices.Contains(words["enabled"], "no") || !slices.Contains(words["types"], "deb") ||
		!slices.Contains(words["suites"], release) || !slices.Contains(words["components"], "main") ||
		len(words["uris"]) == 0 {
		return "", false
	}
	return words["uris"][0], true
}

// mirror follows an address of the form mirror+file:PATH to the first that the file names.
func mirror(root fs.FS, address string) (string, error) {
	path, ok := strings.CutPrefix(address, "mirror+file:")
	if !ok {
		return address, nil
	}
	b, err := fs.ReadFile(root, strings.TrimLeft(path, "/"))
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(b)) {
		if words := strings.Fields(line); len(words) > 0 && !strings.HasPrefix(words[0], "#") {
			return words[0], nil
		}
	}
	return "", fmt.Errorf("%s names no mirror", path)
}
