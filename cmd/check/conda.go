package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/programs"
)

// installRabbitMQ42 installs conda-forge's RabbitMQ below the user's cache. The default tier does not
// use it, so that the plain test command works without micromamba.
func installRabbitMQ42(ctx context.Context, out io.Writer) error {
	const name = "RabbitMQ " + rabbittest.CondaRelease
	prefix, err := rabbittest.CondaPrefix()
	if err != nil {
		return err
	}
	if rabbittest.HasConda(prefix) {
		fmt.Fprintln(out, name+": here")
		return nil
	}
	return installFromConda(ctx, out, name, prefix, "rabbitmq-server="+rabbittest.CondaRelease)
}

// installCondaTools installs those of the tools that the system lacks likewise.
func installCondaTools(ctx context.Context, out io.Writer, tools ...tool) (err error) {
	for _, t := range tools {
		err = errors.Join(err, installUnlessFound(ctx, out, t))
	}
	return err
}

func installUnlessFound(ctx context.Context, out io.Writer, t tool) error {
	if t.found() {
		fmt.Fprintln(out, t.pkg+": here")
		return nil
	}

	pkg, _ := programs.CondaPackageOf(t.paths[0])
	prefix, err := pkg.Prefix()
	if err != nil {
		return err
	}
	return installFromConda(ctx, out, t.pkg, prefix, pkg.Name+"="+pkg.Release)
}

// golangciLint is the release of the linter. conda-forge has it ready, and building it would take minutes of the gate.
const golangciLint = "2.12.2"

// installGoLinter returns the path of golangci-lint. It is a single executable, so its environment can be renamed.
func installGoLinter(ctx context.Context, out io.Writer) (string, error) {
	const name = "golangci-lint"
	dir, err := cached(name+"-"+golangciLint, func(dir string) error {
		return installFromConda(ctx, out, name, filepath.Join(dir, "env"), name+"="+golangciLint)
	})
	if err != nil {
		return "", err
	}
	return exec.LookPath(filepath.Join(dir, "env", "bin", name))
}

func powerShellTool() tool {
	return tool{"powershell", []string{"pwsh"}, "the test that reads offered commands in PowerShell"}
}

// condaTools are those from conda-forge. Only -all runs their tests.
func condaTools() []tool {
	const manifestTest = "the test that applies the Kubernetes manifest"

	return []tool{
		powerShellTool(),
		{"geckodriver", []string{"geckodriver"}, "the journey in every engine, in Firefox"},
		{"traefik", []string{"traefik"}, "the test that runs the deployment page's configuration of Traefik"},
		{"kubernetes-server", []string{"kube-apiserver"}, manifestTest},
		{"kubernetes-client", []string{"kubectl"}, manifestTest},
		{"etcd", []string{"etcd"}, manifestTest},
	}
}

func installFromConda(ctx context.Context, out io.Writer, name, prefix, spec string) error {
	fmt.Fprintln(out, name+": missing; installing it in", prefix)
	if _, err := exec.LookPath("micromamba"); err != nil {
		return fmt.Errorf("%s comes from conda-forge: install micromamba first", name)
	}
	var log bytes.Buffer
	err := run(ctx, &log, nil, "micromamba", "create", "--yes", "--quiet", "--prefix", prefix,
		"--override-channels", "--channel", "conda-forge", spec)
	if err != nil {
		_, _ = out.Write(log.Bytes())
		// A conda environment cannot be renamed into place, so a partial one is removed instead.
		return errors.Join(fmt.Errorf("install %s: %w", name, err), os.RemoveAll(prefix))
	}
	return nil
}
