package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestGoCodeStaysInTheFiveTopLevelDirectories(t *testing.T) {
	t.Chdir("../..")
	files, err := sourceFiles(".go")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}

	for _, file := range files {
		top, _, _ := strings.Cut(file, string(os.PathSeparator))
		if !slices.Contains([]string{"cmd", "fieldtable", "static", "views", "web"}, top) {
			t.Errorf("%s is outside them", file)
		}
	}
}
