package main

import (
	"os"
	"testing"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// sharedNode is the RabbitMQ node of all tests that need no special settings. Each test works in a
// virtual host of its own.
var sharedNode = rabbittest.NewLazy(rabbittest.Options{})

func TestMain(m *testing.M) {
	code := m.Run()
	sharedNode.Stop()
	os.Exit(code)
}
