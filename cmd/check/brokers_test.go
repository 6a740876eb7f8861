package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A test that asks for the node's version under another name would never run on RabbitMQ 4.0 or 4.2.
func TestCompatPrefix_OnTestsThatAskForTheVersion(t *testing.T) {
	t.Chdir("../..")
	files, err := sourceFiles(".go")
	if err != nil {
		t.Fatal(err)
	}
	function := regexp.MustCompile(`(?ms)^func (` + nodeTest + `\w*)\(.*?^}`)
	asks := regexp.MustCompile(`\.(AtLeast|freeRequeue)\b`)
	for _, file := range files {
		// The tests of rabbittest check the test harness, not the product.
		if !strings.HasSuffix(file, "_test.go") || strings.Contains(file, "rabbittest") {
			continue
		}
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range function.FindAllStringSubmatch(string(text), -1) {
			if asks.MatchString(match[0]) && !strings.HasPrefix(match[1], compatTest) {
				t.Errorf("%s: %s depends on the version of RabbitMQ, so its name must start with %s", file, match[1], compatTest)
			}
		}
	}
}

func TestNewestNote(t *testing.T) {
	if got, want := newestNote("4.3.6", nil), "RabbitMQ 4.3.6"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	got := newestNote("", errors.New("not root"))
	if !strings.HasPrefix(got, "RabbitMQ 4.2") || !strings.HasSuffix(got, "not root") {
		t.Errorf("got %q, want RabbitMQ 4.2 and the reason", got)
	}
}

func TestRunPattern(t *testing.T) {
	if got, want := runPattern("TestNodeQuery/a_page_(of_50)"), `^TestNodeQuery$/^a_page_\(of_50\)$`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
