//go:build unix

package programs

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFind_TakesOnlyUsablePrograms(t *testing.T) {
	for _, tt := range []struct {
		name, file, script string
		usable             bool
	}{
		{"nginx", "nginx", "", true},
		{"chromium", "chromium", "exec /opt/chromium", true},
		{"chromium", "chromium", "exec /snap/bin/chromium", false},
		{"java", "java", "exit 0", true},
		{"java", "java", "exit 1", false},
		{"ruby-amq-protocol", "ruby", "exit 0", true},
		{"ruby-amq-protocol", "ruby", "exit 1", false},
		{"rabbitmq-server", "rabbitmq-server", "exec su rabbitmq", false},
	} {
		dir := t.TempDir()
		t.Setenv("PATH", dir)
		t.Setenv("HEADERGLASS_CHROMIUM", "")

		path := filepath.Join(dir, tt.file)
		if err := os.WriteFile(path, []byte("#!/bin/sh\n"+tt.script+"\n"), 0o700); err != nil { // #nosec G306 -- a program
			t.Fatal(err)
		}

		if got, err := Find(tt.name); (got == path) != tt.usable {
			t.Errorf("%+v: got %q, %v", tt, got, err)
		}
	}
}
