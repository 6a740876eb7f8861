//go:build unix

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fakePrograms makes these shell scripts the first programs on PATH.
func fakePrograms(t *testing.T, scripts map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, script := range scripts {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil { // #nosec G306 -- a program
			t.Fatal(err)
		}
	}

	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("HOME", dir)
	t.Setenv("XDG_CACHE_HOME", dir)
	return dir
}

func TestAptInstall_PrintsAptOnlyAfterAFailure(t *testing.T) {
	for _, status := range []string{"0", "1"} {
		dir := fakePrograms(t, map[string]string{
			"sudo":      `exec "$@"`,
			"apt-cache": `[ $2 = real ] && echo "Candidate: 1" || echo "Candidate: (none)"`,
			"apt-get":   `[ $1 = update ] && exit; echo "$*."; exit ` + status,
		})

		var out strings.Builder
		err := aptInstall(t.Context(), &out, filepath.Join(dir, "policy"), []string{"virtual", "real"})

		failed := status != "0"
		printed := strings.Contains(out.String(), systemPath+" real.")
		if (err != nil) != failed || printed != failed || !strings.HasPrefix(out.String(), "Installing") {
			t.Errorf("status %s: %v: %s", status, err, out.String())
		}
	}
}

func TestWrappers_NeitherEnableNorStart(t *testing.T) {
	const echo = `echo "$*"`
	fakePrograms(t, map[string]string{"deb-systemd-helper": echo, "update-rc.d": echo, "invoke-rc.d": echo})
	if err := writeWrappers(fakePrograms(t, nil)); err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	err := run(t.Context(), &out, nil, "sh", "-ec",
		"deb-systemd-helper enable a.socket; update-rc.d a defaults; invoke-rc.d a start; invoke-rc.d a status")
	if err != nil || out.String() != "update-state a.socket\na defaults-disabled\na status\n" {
		t.Errorf("%v: %s", err, out.String())
	}
}

func TestToolsStep_FailsOnlyWhenStrict(t *testing.T) {
	fakePrograms(t, map[string]string{"sudo": "exit 1", "apt-get": "exit 1", "go": ""})
	absent := []tool{{"absent", []string{"headerglass-absent"}, "its tests"}}

	for _, o := range []options{{}, {all: true}} {
		var out strings.Builder
		results := (&scheduler{out: &out}).run(t.Context(), []step{{name: "tools", run: o.toolsStep(absent)}})
		failed := o.summarise(&out, results, 1, 0) != 0

		listed := strings.Contains(out.String(), "its tests: headerglass-absent is not installed\n    get it: ")
		if failed != o.all || listed == o.all {
			t.Errorf("-all=%v: %s", o.all, out.String())
		}
	}
}
