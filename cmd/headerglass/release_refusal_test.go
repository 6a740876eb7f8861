//go:build unix

package main

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// releasedRefusalName is the name under which the releases store a refusal of the queue dlq. The name depends on the
// broker's address, so the test has to rename the stored file for its own node.
func releasedRefusalName(address, vhost string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, `[%q] %q "dlq"`, address, vhost))
	return fmt.Sprintf("%x.json", sum[:16])
}

// If an upgrade lost a refusal, the next scheduled command would cost the queue's first message another delivery.
func TestNodeCompatRelease_RefusalIsHonored(t *testing.T) {
	names := map[string]string{
		"6dc49e1": releasedRefusalName("127.0.0.1:16844", "/"),
		"694f3ea": releasedRefusalName("127.0.0.1:15272", "test-TestZZRefusal"),
		"fee19a8": releasedRefusalName("127.0.0.1:19681", "release-fee19a8"),
		"84886e1": releasedRefusalName("127.0.0.1:20636", "release-84886e1-refusal"),
		"abe6269": releasedRefusalName("127.0.0.1:19081", "release-abe6269-refusal"),
		"c38b438": releasedRefusalName("127.0.0.1:14672", "release-c38b438-refusal"),
		"b2365a8": releasedRefusalName("127.0.0.1:14672", "release-b2365a8-refusal"),
	}
	forReleasesSince(t, "6dc49e1", func(t *testing.T, release string) {
		refusalIsHonored(t, read(t, filepath.Join("testdata/releases/refusals", release, names[release])))
	})
}

func refusalIsHonored(t *testing.T, stored string) {
	a := startActing(t, sharedNode.Node(t))
	a.filled("dlq", limitedQuorum(10), 2)
	address, err := url.Parse(a.url)
	noError(t, err)

	state := t.TempDir()
	dir := filepath.Join(state, "headerglass", "refusals")
	noError(t, os.MkdirAll(dir, 0o700))
	noError(t, os.WriteFile(filepath.Join(dir, releasedRefusalName(address.Host, a.vhost)), []byte(stored), 0o600))
	env := environment{"XDG_STATE_HOME=" + state}

	if a.node.AtLeast(4, 3) { // a requeue is no delivery there, so there is nothing to refuse
		a.countDLQ(env, exitOK, "2\n")
		return
	}

	const refusal = `An earlier run stopped at a message in queue "dlq" that has been requeued 6 times`
	a.countDLQ(env, exitFailed, refusal, "redelivery-count")
	for _, d := range a.expect("dlq", bodyRange(0, 2)) {
		if d.Redelivered {
			t.Errorf("message %s was read despite the refusal: %v", d.Body, d.Headers)
		}
	}

	// The stored depth is 2, so the refusal ends with a shorter queue.
	a.untilWaiting(t, "dlq", 0)
	a.put("", "dlq", 0, 1)
	a.untilWaiting(t, "dlq", 1)
	a.countDLQ(env, exitOK, "1\n", "redelivery-count")
}
