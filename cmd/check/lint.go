package main

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// allTags are the build tags that select further tests.
const allTags = "soak,qpid,siege,clients,lake,workers,peers"

// olderFiles lists the files that predate the linters. It is committed because a shallow clone
// cannot ask git for it.
//
//go:embed lint/older.txt
var olderFiles string

// newFiles returns the source files with these extensions that must pass the linters, with forward
// slashes.
func newFiles(extensions ...string) ([]string, error) {
	files, err := sourceFiles(extensions...)
	older := strings.Fields(olderFiles)
	var added []string
	for _, file := range files {
		file = filepath.ToSlash(file)
		foreign := strings.HasPrefix(file, "static/vendor/") || strings.Contains(file, "/testdata/")
		if !foreign && !slices.Contains(older, file) {
			added = append(added, file)
		}
	}
	return added, err
}

// checkLint lints the new Go and JavaScript files. Each linter must first reject a faulty sample,
// so that a broken configuration cannot pass everything.
func (o options) checkLint(ctx context.Context, out io.Writer) error {
	return errors.Join(o.checkGoLint(ctx, out), checkScriptLint(ctx, out))
}

func (o options) checkGoLint(ctx context.Context, out io.Writer) error {
	program, err := installGoLinter(ctx, out)
	if err != nil {
		return err
	}
	sample, err := o.lintGo(ctx, program, []string{"cmd/check/lint/testdata/faulty.go"})
	if err != nil {
		return err
	}
	for _, linter := range []string{"errcheck", "gosec", "gocritic", ruleParallel, ruleFolded, ruleBrackets} {
		if !slices.ContainsFunc(sample, func(f finding) bool { return f.FromLinter == linter }) {
			return fmt.Errorf("%s accepts the faulty sample", linter)
		}
	}
	files, err := newFiles(".go")
	if err != nil {
		return err
	}
	findings, err := o.lintGo(ctx, program, files)
	if err != nil {
		return err
	}
	for _, f := range findings {
		fmt.Fprintf(out, "%s:%d: %s (%s)\n", f.Pos.Filename, f.Pos.Line, f.Text, f.FromLinter)
	}
	fmt.Fprintf(out, "golangci-lint: %d files, %d findings\n", len(files), len(findings))
	if len(findings) > 0 {
		return fmt.Errorf("golangci-lint has %d findings", len(findings))
	}
	return nil
}

// finding is an issue in golangci-lint's JSON report.
type finding struct {
	FromLinter, Text string
	Pos              struct {
		Filename string
		Line     int
	}
}

// lintGo returns the findings in files. The linter sees only what build constraints select, so it
// runs again with other constraints until every file was included once. The gate leaves out the files
// of other systems, because loading them compiles the module again.
func (o options) lintGo(ctx context.Context, program string, files []string) ([]finding, error) {
	all, err := lintReadability(files)
	if err != nil {
		return nil, err
	}

	for _, target := range []struct{ goos, tags string }{
		{"linux", allTags}, {"linux", ""}, {"windows", ""}, {"darwin", ""},
	} {
		constraints := build.Default
		constraints.GOOS, constraints.BuildTags = target.goos, strings.Split(target.tags, ",")
		var included, rest []string
		for _, file := range files {
			ok, err := constraints.MatchFile(path.Split(file))
			if err != nil {
				return nil, err
			}
			if ok {
				included = append(included, file)
			} else {
				rest = append(rest, file)
			}
		}
		files = rest
		if len(included) == 0 || (o.gate && target.goos != "linux") {
			continue
		}
		found, err := runGolangci(ctx, program, target.goos, target.tags, included)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(files) > 0 {
		return nil, fmt.Errorf("no build includes %s: add the build tag to allTags", strings.Join(files, ", "))
	}
	return all, nil
}

func runGolangci(ctx context.Context, program, goos, tags string, files []string) (_ []finding, err error) {
	tmp, err := os.MkdirTemp("", "headerglass-lint-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	var packages []string
	for _, file := range files {
		packages = append(packages, "./"+path.Dir(file))
	}
	slices.Sort(packages)
	args := []string{
		"run", "--issues-exit-code=0", "--build-tags=" + tags, "--output.json.path=" + filepath.Join(tmp, "report"),
	}
	cache, err := lintCache()
	if err != nil {
		return nil, err
	}
	env := append(lintEnv(goos), "GOLANGCI_LINT_CACHE="+cache)

	var log bytes.Buffer
	if err := run(ctx, &log, env, program, append(args, slices.Compact(packages)...)...); err != nil {
		return nil, fmt.Errorf("%w: %s", err, log.Bytes())
	}
	text, err := os.ReadFile(filepath.Clean(filepath.Join(tmp, "report")))
	if err != nil {
		return nil, err
	}
	var report struct{ Issues []finding }
	if err := json.Unmarshal(text, &report); err != nil {
		return nil, fmt.Errorf("read golangci-lint's report: %w", err)
	}
	// A compile error in any file keeps the linters from seeing its whole package.
	return slices.DeleteFunc(report.Issues, func(f finding) bool {
		return f.FromLinter != "typecheck" && !slices.Contains(files, filepath.ToSlash(f.Pos.Filename))
	}), nil
}

// lintCache returns a cache directory that only this checkout uses. golangci-lint looks findings up
// by a file's content but stores its absolute path. With a shared cache, a second checkout gets
// findings in the files of the first, and they would be dropped as those of other files.
func lintCache() (string, error) {
	checkout, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return cached(cacheName("lint-cache", checkout), func(string) error { return nil })
}

// lintEnv has the linter load another system's packages with the flags of the step build, so that they compile once.
func lintEnv(goos string) []string {
	env := append(compilerEnv(), "GOOS="+goos)
	if goos == runtime.GOOS {
		return env
	}

	flags := os.Getenv("GOFLAGS")
	for _, flag := range crossBuildFlags() {
		flags += " '" + flag + "'"
	}
	return append(env, "GOFLAGS="+flags)
}
