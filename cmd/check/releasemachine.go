package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
)

// scenarioDir has the script that boots a machine, and the scenarios that run in it.
const scenarioDir = "cmd/check/release"

// machinePackages are systemd, a container runtime, and what the scenarios use as an administrator would.
func machinePackages() []string {
	return []string{
		"systemd", "systemd-sysv", "systemd-container", "libnss-systemd", "dbus",
		"podman", "podman-docker", "crun", "netavark", "aardvark-dns", "nftables", "docker-compose",
		"rabbitmq-server", "nginx", "apache2-utils", "rpm", "sudo", "curl", "jq", "iproute2",
	}
}

// checkInMachine installs and runs what the release has built for this architecture, under a real systemd and in a
// container runtime. image is an archive of the image.
func checkInMachine(ctx context.Context, out io.Writer, image string) (err error) {
	asRoot, err := rootPrefix()
	if err != nil {
		return err
	}
	tree, err := debianTree(ctx, out, machinePackages()...)
	if err != nil {
		return err
	}

	files, err := os.MkdirTemp("", "headerglass-machine-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(files)) }()
	if err := gatherMachineFiles(files, image); err != nil {
		return err
	}

	// The image comes first, because its compose file needs the ports of the broker that the others share.
	scenarios := []string{"image", "deb", "upgrade", "otherforms"}
	line := slices.Concat(asRoot, []string{"unshare", "--mount", "sh", scenarioDir + "/machine.sh", tree, files}, scenarios)
	return run(ctx, out, nil, line[0], line[1:]...)
}

// gatherMachineFiles fills dir with the scenarios and their inputs.
func gatherMachineFiles(dir, image string) error {
	const (
		built     = "dist/*_linux_" + runtime.GOARCH
		packaging = "cmd/headerglass/packaging/"
	)

	for name, pattern := range map[string]string{
		"headerglass.deb":          built + ".deb",
		"headerglass.rpm":          built + ".rpm",
		"headerglass.tar.gz":       built + ".tar.gz",
		"image.tar":                image,
		"deployment.md":            "static/manual/deployment.md",
		packaging + "compose.yaml": packaging + "compose.yaml",
		packaging + "Dockerfile":   packaging + "Dockerfile",
	} {
		if err := copyOnlyMatch(pattern, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return os.CopyFS(dir, os.DirFS(scenarioDir))
}

func copyOnlyMatch(pattern, to string) error {
	matches, err := filepath.Glob(pattern)
	if err != nil {
		return err
	}
	if len(matches) != 1 {
		return fmt.Errorf("%s matches %q, want one file", pattern, matches)
	}

	content, err := os.ReadFile(matches[0])
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o600) // #nosec G703 -- in a temporary directory
}
