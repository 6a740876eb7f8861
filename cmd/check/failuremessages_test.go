package main

import "testing"

func TestFailureMessages(t *testing.T) {
	var messages failureMessages
	messages.add("p", "TestA/1", `=== RUN   TestA/1
    a_test.go:3: seed 1
    a_test.go:5: round 2
    a_test.go:9: got 1,
        want 2
    main_test.go:7: status: stopped
--- FAIL: TestA/1
`)
	messages.add("p", "TestA/2", "    a_test.go:9: got 3\n")
	messages.add("p", "TestB", "--- FAIL: TestB\n")

	const ofA = "# a_test.go:5: round 2\n# a_test.go:9: got 1,\n# main_test.go:7: status: stopped\n"
	for test, want := range map[string]string{"TestA": ofA, "TestB": ""} {
		if got := messages.comment(failure{"p", test}); got != want {
			t.Errorf("%s: got %q, want %q", test, got, want)
		}
	}
}
