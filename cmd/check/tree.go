package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
)

// errNotOffered means that a Debian suite was reached, but has no suitable RabbitMQ to install.
var errNotOffered = errors.New("no suitable RabbitMQ")

// unpackRabbitMQ fills the directory tree with the RabbitMQ of a Debian suite and everything that it
// needs, for use with chroot. The packages are only extracted: running their maintainer scripts
// would need root and take several times as long, and a node needs nothing that they set up.
func unpackRabbitMQ(ctx context.Context, tree, suite string, suitable func(release string) bool) (err error) {
	state, err := os.MkdirTemp("", "headerglass-apt-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(state)) }()
	if err := downloadRabbitMQ(ctx, state, suite, suitable); err != nil {
		return err
	}
	packages, err := filepath.Glob(filepath.Join(state, "archives", "*.deb"))
	if err != nil {
		return err
	}
	for _, name := range packages {
		if err := runQuietly(ctx, "dpkg-deb", "--extract", name, tree); err != nil {
			return err
		}
	}
	// The start script calls awk, a link that a maintainer script would create.
	if err := os.Symlink("mawk", filepath.Join(tree, "usr", "bin", "awk")); err != nil {
		return err
	}
	host, err := os.Hostname()
	if err != nil {
		return err
	}
	// #nosec G306 -- as on any system, everyone may read the file
	return os.WriteFile(filepath.Join(tree, "etc", "hosts"), []byte("127.0.0.1 localhost "+host+"\n"), 0o644)
}

// downloadRabbitMQ puts the packages into state/archives. apt uses the machine's mirror, proxy and
// keys, but keeps its lists and locks in state, where nothing counts as installed.
func downloadRabbitMQ(ctx context.Context, state, suite string, suitable func(release string) bool) error {
	source, err := debianSource(os.DirFS("/"))
	if err != nil {
		return err
	}
	in := func(name string) string { return filepath.Join(state, name) }
	if err := errors.Join(
		os.MkdirAll(in("lists/partial"), 0o700),
		os.MkdirAll(in("archives/partial"), 0o700),
		os.WriteFile(in("status"), nil, 0o600),
		os.WriteFile(in("sources.list"), fmt.Appendf(nil, "deb %s %s main\n", source, suite), 0o600),
	); err != nil {
		return err
	}
	var settings []string
	for _, setting := range []string{
		"Dir::State=" + state, "Dir::State::status=" + in("status"), "Dir::Cache=" + state,
		"Dir::Cache::pkgcache=pkgcache.bin", "Dir::Etc::sourcelist=" + in("sources.list"),
		"Dir::Etc::sourceparts=" + os.DevNull, "Acquire::Languages=none", "Acquire::GzipIndexes=false",
		"Acquire::Retries=3", "APT::Install-Recommends=false",
	} {
		settings = append(settings, "--option", setting)
	}
	if err := runQuietly(ctx, "apt-get", slices.Concat(settings, []string{"update", "--error-on=any"})...); err != nil {
		return err
	}
	// No package declares its dependency on Debian's essential ones, so these are named.
	install := slices.Concat(settings, []string{
		"install", "--yes", "rabbitmq-server", "base-files", "coreutils", "dash", "grep", "hostname", "libc-bin", "mawk", "sed",
	})
	var plan bytes.Buffer
	err = run(ctx, &plan, []string{"LC_ALL=C"}, "apt-get", append(install, "--simulate")...)
	if exit := new(exec.ExitError); err != nil && (!errors.As(err, &exit) || ctx.Err() != nil) {
		return err
	}
	switch release := plannedRelease(plan.String()); {
	case err != nil: // the package was removed, or its dependencies are in transition
		return fmt.Errorf("%w in Debian %s: %s", errNotOffered, suite, plan.Bytes())
	case !suitable(release):
		return fmt.Errorf("%w in Debian %s, which has %q", errNotOffered, suite, release)
	}
	return runQuietly(ctx, "apt-get", append(install, "--download-only")...)
}

// plannedRelease returns RabbitMQ's version, without Debian's epoch, from the output of apt-get
// --simulate.
func plannedRelease(plan string) string {
	match := regexp.MustCompile(`(?m)^Inst rabbitmq-server \((?:\d+:)?(\S+)`).FindStringSubmatch(plan)
	if match == nil {
		return ""
	}
	return match[1]
}

// runQuietly runs a program whose output matters only if it fails.
func runQuietly(ctx context.Context, name string, args ...string) error {
	var log bytes.Buffer
	if err := run(ctx, &log, nil, name, args...); err != nil {
		return fmt.Errorf("%w\n%s", err, log.Bytes())
	}
	return nil
}
