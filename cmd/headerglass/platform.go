package main

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/alecthomas/kong"
)

// platform is a value of runtime.GOOS. It is a parameter so that the rules of each system can be tested on any.
type platform string

const windows platform = "windows"

// What Windows returns for a write to a pipe without a reader.
const (
	errorBrokenPipe       syscall.Errno = 109
	errorNoData           syscall.Errno = 232
	errorPipeNotConnected syscall.Errno = 233
)

// isClosedPipe reports whether err says that the reader of a pipe has gone.
func (p platform) isClosedPipe(err error) bool {
	if p != windows {
		return errors.Is(err, syscall.EPIPE)
	}

	errno, _ := errors.AsType[syscall.Errno](err)
	return slices.Contains([]syscall.Errno{errorBrokenPipe, errorNoData, errorPipeNotConnected}, errno)
}

// expandFiles expands the wildcards in a parsed command's list of files, which Windows shells leave to the program.
func (p platform) expandFiles(command *kong.Node) error {
	for _, positional := range command.Positional {
		paths, isList := positional.Target.Addr().Interface().(*[]string)
		if p != windows || !isList {
			continue
		}

		var expanded []string
		for _, path := range *paths {
			matches := matchWindowsPath(path)
			if len(matches) == 0 {
				return usageError{"no file matches " + path}
			}
			expanded = append(expanded, matches...)
		}
		*paths = expanded
	}
	return nil
}

// matchWindowsPath is filepath.Glob by the rules of Windows: only * and ? are wildcards, and case is ignored. A path
// without wildcards is returned as it is.
func matchWindowsPath(path string) []string {
	volume := filepath.VolumeName(path) // it may begin with \\?\
	pattern := path[len(volume):]
	if !strings.ContainsAny(pattern, "*?") {
		return []string{path}
	}

	pattern = regexp.MustCompile(`[^/\\]*[*?[][^/\\]*`).ReplaceAllStringFunc(pattern, caselessPattern)
	matches, _ := filepath.Glob(volume + pattern) // it has no open bracket, so it is valid
	return matches
}

func caselessPattern(name string) string {
	var pattern strings.Builder
	for _, r := range name {
		if r == '[' || unicode.IsLetter(r) {
			pattern.WriteString(string([]rune{'[', unicode.ToLower(r), unicode.ToUpper(r), ']'}))
		} else {
			pattern.WriteRune(r)
		}
	}
	return pattern.String()
}
