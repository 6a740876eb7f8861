package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
)

// releaseVersion is set by the linker in a release build, to the version in the archive's name.
var releaseVersion string

type versionCmd struct{}

// Run prints the same line as --version.
func (versionCmd) Run(std stdio) error {
	_, err := fmt.Fprintln(std.out, versionLine())
	return err
}

// versionLine returns the version, the commit if the build knows it, the Go release and the platform.
func versionLine() string {
	return fmt.Sprintf("headerglass %s %s %s/%s",
		buildVersion(debug.ReadBuildInfo()), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// buildVersion says which source was built, as far as the Go tool recorded it.
func buildVersion(info *debug.BuildInfo, ok bool) string {
	if !ok {
		return "unknown version"
	}
	version, revision, dirty := cmp.Or(releaseVersion, info.Main.Version), "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = ", modified"
		}
	}
	if version == "" {
		version = "(devel)"
	}
	if revision == "" {
		return version
	}
	return fmt.Sprintf("%s (commit %s%s)", version, revision[:min(12, len(revision))], dirty)
}
