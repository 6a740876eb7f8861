package main

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeQueryWaitsForAPausedQuorumQueue(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	p := startPublishing(t)
	p.fill(t, "paused", false, amqp.Table{"x-queue-type": "quorum"}, 3000)
	address, err := url.Parse(p.url)
	noError(t, err)
	// The queue's process is suspended once it has handed out the first window of 1,000 messages. It
	// resumes when the suspending process ends.
	sharedNode.Node(t).Eval(t, fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<"paused">>)),
		{Name, _} = amqqueue:get_pid(Q),
		spawn(fun Wait() ->
			case rabbit_quorum_queue:stat(Q) of
				{ok, Ready, 0} when Ready > 0 -> timer:sleep(5), Wait();
				{ok, Ready, Consumers} when Ready > 2000; Consumers == 0 -> Wait();
				_ -> sys:get_state(Name), erlang:suspend_process(whereis(Name)), timer:sleep(6000)
			end
		end).`, address.Path[1:]))
	code, out, errs := runCLI(t, "", "query", "--count", byReading, "--amqp", p.url, "--queue", "paused",
		"--management", p.management, "--accept-redelivery-count")
	if code != exitOK || out != "3000\n" {
		t.Errorf("exit code %d, want 0 and 3000: %s%s", code, out, errs)
	}
	p.untilWaiting(t, "paused", 3000)
}

func TestNodeCompatAnswersAboutDelayedRetryAreIncomplete(t *testing.T) {
	t.Parallel()
	p := startPublishing(t)
	if !sharedNode.Node(t).AtLeast(4, 3) { // these ignore the arguments
		p.fill(t, "all", false, amqp.Table{"x-queue-type": "quorum", "x-delayed-retry-type": "all", "x-delayed-retry-min": int32(600_000)}, 8)
		if out := asked(t, "", "query", "--count", byReading, "--amqp", p.url, "--queue", "all", "--management", p.management,
			"--accept-redelivery-count"); out != "8\n" {
			t.Errorf("got %q, want 8", out)
		}
		p.untilWaiting(t, "all", 8)
		return
	}
	for retry, second := range map[string]string{"all": "0\n", "failed": "8\n"} {
		p.fill(t, retry, false, amqp.Table{
			"x-queue-type": "quorum", "x-delayed-retry-type": retry, "x-delayed-retry-min": int32(600_000), "x-delivery-limit": int32(50),
		}, 8)
		for i, management := range []string{"off", p.management} {
			want := []string{"8\n", second}[i]
			code, out, errs := runCLI(t, "", "query", "--count", byReading, "--amqp", p.url, "--queue", retry, "--management", management,
				"--accept", "delayed-retry")
			if code != exitIncomplete || out != want || !strings.Contains(errs, "uses delayed retry") || !strings.Contains(errs, "incomplete (delayed)") {
				t.Errorf("%s, management %s: exit code %d, want 3 and %s: %s%s", retry, management, code, want, out, errs)
			}
		}
	}
	code, _, errs := runCLI(t, "", "export", "--amqp", p.url, "--queue", "all", "--accept", "delay-queue",
		"--out", filepath.Join(t.TempDir(), "backup.jsonl"))
	if code != exitIncomplete {
		t.Errorf("export: exit code %d, want 3: %s", code, errs)
	}
	site, end := startPicking(t, "--amqp", p.url, "--queue", "failed")
	defer end()
	awaitRead(t, site, 8)
	awaitShortfall(t, site, "delayed")
	if code, out, errs := runCLI(t, "", "query", "--count", byReading, "--server", site); code != exitIncomplete || !strings.Contains(errs, "(delayed)") {
		t.Errorf("--server: exit code %d, want 3: %s%s", code, out, errs)
	}
	if page := get(t, site+"/", 200); !strings.Contains(string(page), "delayed retry were not searched") {
		t.Error("the page does not say what was not searched")
	}
}
