package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// installRabbitMQ42 installs conda-forge's RabbitMQ below the user's cache. Only the run against
// all brokers needs it, so that the plain test command works without micromamba.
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
	fmt.Fprintln(out, name+": missing; installing it in", prefix)
	if _, err := exec.LookPath("micromamba"); err != nil {
		return fmt.Errorf("%s comes from conda-forge: install micromamba first", name)
	}
	var log bytes.Buffer
	err = run(ctx, &log, nil, "micromamba", "create", "--yes", "--quiet", "--prefix", prefix,
		"--override-channels", "--channel", "conda-forge", "rabbitmq-server="+rabbittest.CondaRelease)
	if err != nil {
		_, _ = out.Write(log.Bytes())
		// A conda environment cannot be renamed into place, so a partial one is removed instead.
		return errors.Join(fmt.Errorf("install %s: %w", name, err), os.RemoveAll(prefix))
	}
	return nil
}
