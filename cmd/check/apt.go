package main

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// systemPath is apt's default PATH for the scripts of packages.
const systemPath = "/usr/sbin:/usr/bin:/sbin:/bin"

//go:embed noservices.sh
var noServices []byte

// installer runs apt as root, with its output in a log.
type installer struct {
	asRoot []string
	log    io.Writer
	dir    string // in the user's cache, because /tmp may be mounted noexec
}

// aptInstall announces and installs those of the packages that apt offers. It prints apt's output
// only after a failure.
func aptInstall(ctx context.Context, out io.Writer, policyFile string, packages []string) (err error) {
	if _, err := exec.LookPath("apt-get"); err != nil {
		return errors.New("there is no apt-get")
	}
	asRoot, err := rootPrefix()
	if err != nil {
		return err
	}

	dir, err := cached("apt", func(string) error { return nil })
	if err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(dir, "install.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600) // #nosec G304 -- in the cache
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	fmt.Fprintln(out, "Installing as root with apt-get, with their dependencies:", strings.Join(packages, " "))
	fmt.Fprintln(out, "No service is started or enabled. The log is", log.Name())

	var output bytes.Buffer
	err = installer{asRoot, io.MultiWriter(log, &output), dir}.install(ctx, policyFile, packages)
	if err != nil {
		fmt.Fprint(out, output.String())
	}
	return err
}

func (i installer) run(ctx context.Context, args ...string) error {
	line := slices.Concat(i.asRoot, args)
	return run(ctx, i.log, nil, line[0], line[1:]...)
}

func (i installer) install(ctx context.Context, policyFile string, packages []string) (err error) {
	if err := i.run(ctx, "apt-get", "update"); err != nil {
		return err
	}
	packages = slices.DeleteFunc(slices.Clone(packages), func(pkg string) bool { return !aptOffers(ctx, pkg) })
	if len(packages) == 0 {
		return errors.New("apt offers none of them")
	}

	wrappers, err := os.MkdirTemp(i.dir, "wrappers-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(wrappers)) }()
	if err := writeWrappers(wrappers); err != nil {
		return err
	}

	if _, absent := os.Stat(policyFile); errors.Is(absent, os.ErrNotExist) {
		// The file must not stay after Ctrl-C either: it keeps every package from starting its service.
		defer func() { err = errors.Join(err, i.run(context.WithoutCancel(ctx), "rm", "-f", policyFile)) }()
		if err := i.run(ctx, "sh", "-c", `printf '#!/bin/sh\nexit 101\n' >"$0" && chmod 755 "$0"`, policyFile); err != nil {
			return err
		}
	}

	// Ubuntu's needrestart would restart services that were there before.
	return i.run(ctx, append([]string{
		"env", "DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1",
		"apt-get", "install", "-y", "--no-install-recommends", "--no-upgrade", "--no-remove",
		"-o", "DPkg::Path=" + wrappers + ":" + systemPath,
	}, packages...)...)
}

// aptOffers reports whether pkg is a real package. An unknown one would fail the whole installation,
// and Ubuntu's virtual chromium would install a snap.
func aptOffers(ctx context.Context, pkg string) bool {
	var policy strings.Builder
	err := run(ctx, &policy, []string{"LC_ALL=C"}, "apt-cache", "policy", pkg)
	_, candidate, known := strings.Cut(policy.String(), "Candidate: ")
	return err == nil && known && !strings.HasPrefix(candidate, "(none)")
}

// writeWrappers puts noservices.sh into dir, under the name of each program that it wraps.
func writeWrappers(dir string) error {
	for _, name := range []string{"deb-systemd-helper", "update-rc.d", "deb-systemd-invoke", "invoke-rc.d"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, noServices, 0o700); err != nil { // #nosec G306 -- a program
			return err
		}
		// A shell would silently pass over a wrapper that it cannot execute.
		if _, err := exec.LookPath(path); err != nil {
			return err
		}
	}
	return nil
}
