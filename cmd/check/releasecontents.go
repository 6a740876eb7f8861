package main

import (
	"context"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// checkVersionAndNotices checks that the notices name every module that the linker recorded in a
// released program, and that the program prints the version of its archive.
func checkVersionAndNotices(ctx context.Context) error {
	notices, err := os.ReadFile(noticesPath)
	if err != nil {
		return err
	}
	programs, err := filepath.Glob("dist/headerglass_*/headerglass*")
	if err != nil {
		return err
	}
	if len(programs) != 6 {
		return fmt.Errorf("dist has the programs %q, want six", programs)
	}
	native := ""
	for _, program := range programs {
		info, err := buildinfo.ReadFile(program)
		if err != nil {
			return err
		}
		for _, dep := range info.Deps {
			if !strings.Contains(string(notices), "\n"+dep.Path+" "+dep.Version+"\n") {
				return fmt.Errorf("%s links %s, which %s does not name", program, dep.Path, noticesFile)
			}
		}
		if strings.Contains(program, "_"+runtime.GOOS+"_"+runtime.GOARCH) {
			native = program
		}
	}
	text, err := os.ReadFile("dist/metadata.json")
	if err != nil {
		return err
	}
	var release struct{ Version string }
	if err := json.Unmarshal(text, &release); err != nil {
		return err
	}
	var printed strings.Builder
	if err := run(ctx, &printed, nil, native, "version"); err != nil {
		return err
	}
	if !strings.HasPrefix(printed.String(), "headerglass "+release.Version+" ") {
		return fmt.Errorf("release %s calls itself %q", release.Version, printed.String())
	}
	return nil
}
