package main

import (
	"testing"
	"time"
)

func TestRepeat_KeepsWhatChangesTheResult(t *testing.T) {
	raced := testRun{[]string{"A=b c"}, []string{"-race", "-p", "3", "-tags", "qpid", "-run", "^TestN", "./...", "-args", "-plant"}}
	for _, tt := range []struct{ got, want string }{
		{testRun{}.repeat(module+"/web", "TestA"), "go test ./web -count=1 -v -run '^TestA$'"},
		{raced.repeat(module+"/web", "TestA"), "A='b c' go test ./web -count=1 -v -run '^TestA$' -race -tags qpid -args -plant"},
		{raced.repeat(module+"/web", ""), "A='b c' go test ./web -count=1 -race -tags qpid -run '^TestN' -args -plant"},
		{options{all: true, fuzzTime: time.Second}.repeatStep("fuzz"), "go run ./cmd/check -all -fuzztime 1s -only fuzz"},
	} {
		if tt.got != tt.want {
			t.Errorf("got %s, want %s", tt.got, tt.want)
		}
	}
}
