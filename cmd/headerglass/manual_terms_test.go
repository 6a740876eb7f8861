package main

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// privateQueue also matches across the end of a line, and across two literals that are joined.
var privateQueue = regexp.MustCompile(`(?i)\bprivate[\s"+-]+queue`)

// The code's own name for the temporary queue is "private", and so it slips easily into a new message.
func TestUsersReadTemporaryQueue(t *testing.T) {
	checked := 0
	err := filepath.WalkDir(repository, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			if slices.Contains([]string{".git", "node_modules", "testdata", "vendor"}, entry.Name()) {
				return fs.SkipDir
			}
			return nil
		}

		text := shownText(t, path)
		if text != "" {
			checked++
		}
		if found := privateQueue.FindString(text); found != "" {
			t.Errorf("%s says %q, want the glossary's \"temporary queue\"", path, found)
		}
		return nil
	})

	if err != nil || checked == 0 {
		t.Fatalf("checked %d files: %v", checked, err)
	}
}

// shownText returns the part of a file that users may read: of Go code, only the strings.
func shownText(t *testing.T, path string) string {
	t.Helper()
	switch filepath.Ext(path) {
	case ".md", ".templ", ".js", ".json":
		return read(t, path)
	case ".go":
		if !strings.HasSuffix(path, "_test.go") {
			return stringLiterals(read(t, path))
		}
	}
	return ""
}

func stringLiterals(code string) string {
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)

	var literals strings.Builder
	for {
		switch _, kind, text := tokens.Scan(); kind {
		case token.EOF:
			return literals.String()
		case token.STRING:
			literals.WriteString(text)
		}
	}
}
