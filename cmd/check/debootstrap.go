package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// treeSuite is Debian 13. The systemd, Podman and Wine of Debian 12 are too old for their checks.
const treeSuite = "trixie"

func debootstrapTool() tool {
	return tool{"debootstrap", []string{"/usr/sbin/debootstrap"}, "the checks that run in a Debian of their own"}
}

// debianTree returns the root directory of a minimal Debian with these packages, which it installs once. All runs
// share the tree, so a check that writes to it mounts an overlay first.
func debianTree(ctx context.Context, out io.Writer, packages ...string) (string, error) {
	name := cacheName("debian-"+treeSuite, packages...)
	dir, err := cached(name, func(dir string) error {
		if err := installMissing(ctx, out, policyFile, []tool{debootstrapTool()}); err != nil {
			return err
		}

		fmt.Fprintf(out, "Debian %s with %s: missing; installing it in the cache, as root\n", treeSuite, strings.Join(packages, " "))
		return debootstrap(ctx, filepath.Join(dir, "root"), packages)
	})
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, "root"), nil
}

func debootstrap(ctx context.Context, tree string, packages []string) error {
	source, err := debianSource(os.DirFS("/"))
	if err != nil {
		return err
	}

	// The namespaces end with the command, and with them its mounts and whatever a package has started.
	err = runAsRoot(ctx, "unshare", "--mount", "--pid", "--kill-child", "--mount-proc",
		debootstrapTool().paths[0], "--variant=minbase", "--include="+strings.Join(packages, ","), treeSuite, tree, source)
	if err != nil {
		// Only root can remove what root has written.
		return errors.Join(err, runAsRoot(context.WithoutCancel(ctx), "rm", "-rf", "--one-file-system", tree))
	}
	return nil
}

// runAsRoot is runQuietly through sudo, where that is needed.
func runAsRoot(ctx context.Context, args ...string) error {
	asRoot, err := rootPrefix()
	if err != nil {
		return err
	}

	line := slices.Concat(asRoot, args)
	return runQuietly(ctx, line[0], line[1:]...)
}
