package main

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

func TestAPlanSaysWhenItsFilterExcludesNothing(t *testing.T) {
	t.Parallel()
	for filter, want := range map[string]bool{"$body NOT CONTAINS New": true, "$body NOT CONTAINS 1": false} {
		code, out, errs := runCLI(t, "", "delete", "--dry-run", "--journal", t.TempDir(), "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders", "-q", filter)
		said := out + errs
		if code != exitOK || strings.Contains(said, "excludes nothing") != want || strings.Contains(said, "Did you mean: $body NOT MATCHES") != want {
			t.Errorf("%s: exit code %d, want hints: %v, in %s", filter, code, want, said)
		}
	}
}

func TestAPlanThatStopsAtItsLimitDoesNotSayThatItsFilterExcludesNothing(t *testing.T) {
	t.Parallel()
	code, out, errs := runCLI(t, "", "delete", "--dry-run", "--journal", t.TempDir(), "--amqp", ordersBroker(t, 100).URL(), "--queue", "orders",
		"-q", "$body NOT CONTAINS 77", "--limit", "3")

	if said := out + errs; code != exitOK || !strings.Contains(said, "3 messages") || strings.Contains(said, "excludes nothing") {
		t.Errorf("exit code %d, want a plan of 3 without the remark, in %s", code, said)
	}
}

func TestQueryPrintsAHintOnceWhileItFollows(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders")
	defer end()
	awaitRead(t, site, 3)

	code, _, errs := runCLI(t, "", "query", "--server", site, "--follow", "--limit", "3", "-q", "$body NOT CONTAINS New")
	if code != exitOK || strings.Count(errs, "Did you mean: $body NOT MATCHES") != 1 {
		t.Errorf("exit code %d, want one hint in %s", code, errs)
	}
}

func TestAPlanOfTheExplorerNamesOnlyThePathsThatAreAbsent(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders", "--allow-actions", "--journal", t.TempDir())
	defer end()
	awaitRead(t, site, 3)

	w := changingWorld{actingOn: &actingOn{t: t}, site: site}
	filter := "$type IS NULL AND $queue = orders AND $source IS NOT NULL"
	plan := fmt.Sprint(w.step("/api/actions?q="+url.QueryEscape(filter), "do=delete").Plan)
	if !strings.Contains(plan, "no message has $type.") || strings.Count(plan, "no message has") != 1 {
		t.Errorf("got the plan %s, want it to name $type alone", plan)
	}
}

func TestAPlanOfTheExplorerHasHints(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders", "--allow-actions", "--journal", t.TempDir())
	defer end()
	awaitRead(t, site, 3)

	w := changingWorld{actingOn: &actingOn{t: t}, site: site}
	plan := fmt.Sprint(w.step("/api/actions?q="+url.QueryEscape("$body NOT CONTAINS New"), "do=delete").Plan)
	if !strings.Contains(plan, "Did you mean: $body NOT MATCHES") || !strings.Contains(plan, "excludes nothing") {
		t.Errorf("got the plan %s, want a hint, and that it excludes nothing", plan)
	}
}
