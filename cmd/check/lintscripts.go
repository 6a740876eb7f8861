package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// lintDir holds the pinned npm packages and ESLint's configuration.
const lintDir = "cmd/check/lint"

// checkScriptLint runs ESLint and tsc --checkJs on the new scripts.
func checkScriptLint(ctx context.Context, out io.Writer) error {
	home, err := installScriptLinters(ctx, out)
	if err != nil {
		return err
	}
	files, err := newFiles(".js", ".mjs")
	if err != nil {
		return err
	}
	files = slices.DeleteFunc(files, func(file string) bool { return strings.HasPrefix(file, lintDir+"/") })
	var errs []error
	for _, linter := range []struct {
		name, rejection string
		lint            func(context.Context, io.Writer, string, []string) error
	}{{"ESLint", "no-unused-vars", runESLint}, {"tsc", "TS7006", runTSC}} {
		var log bytes.Buffer
		err := linter.lint(ctx, &log, home, []string{lintDir + "/testdata/faulty.js"})
		if err == nil || !strings.Contains(log.String(), linter.rejection) {
			return fmt.Errorf("%s does not reject the faulty sample: %s", linter.name, log.Bytes())
		}
		// The clean sample imports an older script, and keeps the list from being empty.
		errs = append(errs, linter.lint(ctx, out, home, append(files, lintDir+"/testdata/clean.js")))
		fmt.Fprintf(out, "%s: %d files\n", linter.name, len(files))
	}
	return errors.Join(errs...)
}

// installScriptLinters installs the locked packages in the user's cache and returns the directory.
func installScriptLinters(ctx context.Context, out io.Writer) (string, error) {
	sum := sha256.New()
	for _, name := range []string{"package-lock.json", "eslint.config.js"} {
		text, err := os.ReadFile(filepath.Clean(filepath.Join(lintDir, name)))
		if err != nil {
			return "", err
		}
		sum.Write(text)
	}
	return cached(fmt.Sprintf("eslint-%.6x", sum.Sum(nil)), func(dir string) error {
		tools := []tool{{"nodejs", []string{"node"}, "ESLint"}, {"npm", []string{"npm"}, "installing ESLint"}}
		if err := installMissing(ctx, out, policyFile, tools); err != nil {
			return err
		}
		if err := os.CopyFS(dir, os.DirFS(lintDir)); err != nil {
			return err
		}
		return run(ctx, out, nil, "npm", "ci", "--prefix", dir, "--no-audit", "--no-fund", "--ignore-scripts",
			"--loglevel", "error")
	})
}

func runESLint(ctx context.Context, out io.Writer, home string, files []string) error {
	args := []string{"--config", filepath.Join(home, "eslint.config.js"), "--max-warnings", "0"}
	return run(ctx, out, nil, filepath.Join(home, "node_modules", ".bin", "eslint"), append(args, files...)...)
}

// tscError matches one of tsc's errors with its indented details, and captures the file.
var tscError = regexp.MustCompile(`(?m)^(?:(.+)\(\d+,\d+\): )?error TS.*\n(?: .*\n)*`)

// runTSC type-checks files in strict mode, which demands JSDoc types of parameters. tsc also checks
// the older scripts that they import; those errors are dropped.
func runTSC(ctx context.Context, out io.Writer, home string, files []string) error {
	args := []string{
		"--allowJs", "--checkJs", "--noEmit", "--strict", "--pretty", "false",
		"--target", "es2023", "--module", "preserve", "--lib", "es2023,dom,dom.iterable",
	}
	var log bytes.Buffer
	err := run(ctx, &log, nil, filepath.Join(home, "node_modules", ".bin", "tsc"), append(args, files...)...)
	reported := tscError.FindAllStringSubmatch(log.String(), -1)
	if err != nil && len(reported) == 0 {
		return fmt.Errorf("%w: %s", err, log.Bytes())
	}
	older := strings.Fields(olderFiles)
	reported = slices.DeleteFunc(reported, func(match []string) bool { return slices.Contains(older, match[1]) })
	for _, match := range reported {
		fmt.Fprint(out, match[0])
	}
	if len(reported) > 0 {
		return fmt.Errorf("tsc has %d findings", len(reported))
	}
	return nil
}
