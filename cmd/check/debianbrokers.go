package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// installRabbitMQ4 unpacks Debian 13's RabbitMQ 4.0, unless the installed RabbitMQ is as recent.
func installRabbitMQ4(ctx context.Context, out io.Writer) error {
	if rabbittest.InstalledMajor("/") >= 4 {
		return nil
	}
	tree, err := rabbittest.Tree()
	if err != nil {
		return err
	}
	return installTree(ctx, out, tree, "trixie", func(release string) bool { return strings.HasPrefix(release, "4.") })
}

// installNewest unpacks the RabbitMQ of Debian unstable. It is no error if there is none to be had,
// because RabbitMQ 4.2 then takes its place, and the summary says so.
func installNewest(ctx context.Context, out io.Writer) error {
	if err := rabbittest.CanEnterTree(); err != nil {
		fmt.Fprintln(out, "RabbitMQ of Debian unstable:", err)
		return nil
	}
	tree, err := rabbittest.NewestTree()
	if err != nil {
		return err
	}
	err = installTree(ctx, out, tree, "unstable", rabbittest.QualifiesAsNewest)
	if errors.Is(err, errNotOffered) {
		fmt.Fprintln(out, err)
		return nil
	}
	return err
}

func installTree(ctx context.Context, out io.Writer, tree, suite string, suitable func(release string) bool) error {
	_, err := cached(filepath.Base(tree), func(dir string) error {
		fmt.Fprintf(out, "RabbitMQ of Debian %s: missing; unpacking it in %s\n", suite, tree)
		return unpackRabbitMQ(ctx, dir, suite, suitable)
	})
	if err == nil {
		fmt.Fprintf(out, "RabbitMQ of Debian %s: here\n", suite)
	}
	return err
}
