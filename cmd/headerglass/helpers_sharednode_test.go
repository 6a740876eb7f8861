package main

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/browsertest"
)

// hangTimeout only detects a hang. It is long because parallel tests share the CPU, also under the race detector.
const hangTimeout = 2 * time.Minute

// sharedNode is the RabbitMQ node of all tests that need no special settings. Each test works in a
// virtual host of its own.
var sharedNode = rabbittest.NewLazy(rabbittest.Options{})

// sharedBrowser is the Chromium of the journeys, and of the other tests that call visit.
var sharedBrowser browsertest.Lazy

// Tests that drive a browser or boot a cluster do not call t.Parallel. They therefore run one at a
// time, before the others, and do not compete with them for CPU.
func TestMain(m *testing.M) {
	// Child processes inherit the environment, and must not write to the user's state directory.
	state := filepath.Join(os.TempDir(), "headerglass-state-"+rand.Text())
	if os.Getenv("TEST_CHILD") == "" {
		if err := os.Setenv("XDG_STATE_HOME", state); err != nil {
			panic(err)
		}
	}

	code := m.Run()
	_ = os.RemoveAll(state)
	sharedNode.Stop()
	sharedBrowser.Stop()
	os.Exit(code)
}
