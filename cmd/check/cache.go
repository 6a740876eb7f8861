package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// cached returns the directory of this name in the user's cache. If it is missing, install fills a
// temporary directory, which is renamed into place, so that an interrupted run leaves no half.
func cached(name string, install func(dir string) error) (_ string, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "headerglass", name)
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return "", err
	}
	tmp, err := os.MkdirTemp(filepath.Dir(dir), name+"-partial-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	if err := install(tmp); err != nil {
		return "", fmt.Errorf("install %s: %w", name, err)
	}
	// Another run may have installed the same in the meantime.
	if err := os.Rename(tmp, dir); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	return dir, nil
}

// cacheName returns a name for cached that changes with the inputs of an installation.
func cacheName(kind string, inputs ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(inputs, "\x00")))
	return fmt.Sprintf("%s-%x", kind, sum[:6])
}

// unoptimized are the compiler's flags for code that takes longer to optimize than to run.
const unoptimized = "-N -l -dwarf=false"

// goProgram builds a command given as package@version once and returns the path of its executable.
// These commands are not tools in go.mod, where their hundreds of modules would raise the versions
// that the product links.
func goProgram(ctx context.Context, out io.Writer, command string, flags ...string) (string, error) {
	pkg, version, _ := strings.Cut(command, "@")
	name := path.Base(strings.TrimSuffix(pkg, "/v2"))
	dir, err := cached(name+"-"+version, func(dir string) error {
		fmt.Fprintln(out, "building", command)
		return run(ctx, out, append(compilerEnv(), "GOBIN="+dir), "go", slices.Concat([]string{"install"}, flags, []string{command})...)
	})
	if err != nil {
		return "", err
	}
	return exec.LookPath(filepath.Join(dir, name))
}
