package main

import "testing"

func TestFailureMessages(t *testing.T) {
	var messages failureMessages
	messages.add("p", "TestA/1", "=== RUN   TestA/1\n    a_test.go:3: seed 1\n    a_test.go:9: got 1,\n        want 2\n--- FAIL: TestA/1\n")
	messages.add("p", "TestA/2", "    a_test.go:9: got 3\n")
	messages.add("p", "TestB", "--- FAIL: TestB\n")

	for test, want := range map[string]string{"TestA": "# a_test.go:9: got 1,\n", "TestB": ""} {
		if got := messages.comment(failure{"p", test}); got != want {
			t.Errorf("%s: got %q, want %q", test, got, want)
		}
	}
}
