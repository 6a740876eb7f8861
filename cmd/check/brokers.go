package main

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// allBrokers is the value of -brokers that adds to the installed RabbitMQ those that check brings
// itself.
const allBrokers = "all"

//go:embed qpid.xml
var qpidProject string

// installQpid brings Qpid Broker-J into its folder below the user's cache, with Maven.
func installQpid(ctx context.Context, out io.Writer) error {
	folder, err := rabbittest.QpidFolder()
	if err != nil {
		return err
	}
	if rabbittest.HasQpid(folder) {
		fmt.Fprintln(out, "Qpid Broker-J: here")
		return nil
	}
	fmt.Fprintln(out, "Qpid Broker-J: missing (the tests against it); it goes to", folder)
	maven := tool{"maven", []string{"mvn"}, "bringing Qpid Broker-J"}
	if err := installMissing(ctx, out, policyFile, []tool{maven}); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(folder), 0o700); err != nil {
		return err
	}
	half, err := os.MkdirTemp(filepath.Dir(folder), "qpid-half-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(half)
	project := filepath.Join(half, "pom.xml")
	text := strings.ReplaceAll(qpidProject, "VERSION", rabbittest.QpidVersion)
	if err := os.WriteFile(project, []byte(text), 0o600); err != nil {
		return err
	}
	jars := filepath.Join(half, "jars")
	var log bytes.Buffer
	if err := run(ctx, &log, nil, "mvn", "-q", "-B", "-f", project, "dependency:copy-dependencies",
		"-DincludeScope=runtime", "-DoutputDirectory="+jars); err != nil {
		_, _ = out.Write(log.Bytes())
		return fmt.Errorf("bringing Qpid Broker-J: %w", err)
	}
	return os.Rename(jars, folder)
}

// The prefixes of the tests that need a broker, in whichever package they are.
const (
	nodeTest   = "TestNode"
	compatTest = "TestNodeCompat" // depends on the version of RabbitMQ
	qpidTest   = "TestQpid"
)

// brokersTimeout is for each run of the broker tests. A test that hangs shows its goroutines then.
const brokersTimeout = "15m"

// checkNewest runs the TestNode tests against the newest RabbitMQ. The race detector is on, which
// saves a third run of these tests in the step race. The crash matrices and the tests that need a
// browser are too slow under it, so a second pass runs them without.
func checkNewest(ctx context.Context, out io.Writer) error {
	currentStep(ctx).note = newestNote(rabbittest.NewestRelease())
	fmt.Fprintln(out, currentStep(ctx).note)
	packages, err := packagesWith(nodeTest)
	if err != nil {
		return err
	}
	env := []string{requireEnv, raceEnv, rabbittest.BrokerEnv + "=" + string(rabbittest.VersionNewest)}
	// The test cache cannot see which RabbitMQ is the newest.
	packages = append([]string{"-count", "1"}, packages...)
	var raced tally
	err = raced.goTest(ctx, out, append(env, withoutEnv+"=browser"),
		slices.Concat(raceFlags(), []string{"-run", "^" + nodeTest, "-skip", notRaced()}, packages)...)
	return errors.Join(err, runUnraced(ctx, out, env, raced.leftOutNames))
}

// runPattern returns the value of -run that selects exactly this test or subtest.
func runPattern(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

// newestNote says which RabbitMQ counts as the newest. Its arguments are the results of
// rabbittest.NewestRelease.
func newestNote(release string, unavailable error) string {
	if unavailable != nil {
		return fmt.Sprintf("RabbitMQ %s took the place of the newest: %v", rabbittest.CondaRelease, unavailable)
	}
	return "RabbitMQ " + release
}

// checkBrokers runs the tests that depend on the version against the versions between the installed
// RabbitMQ and the newest, and then the tests of Qpid Broker-J. It starts no browser, which would
// starve the tests that watch a timer.
func checkBrokers(ctx context.Context, out io.Writer) error {
	versions := []rabbittest.Version{rabbittest.Version4, rabbittest.Version42}
	if rabbittest.InstalledMajor("/") >= 4 {
		versions = versions[1:]
	}
	against := func(name, prefix string, env []string, flags ...string) error {
		fmt.Fprintln(out, name)
		packages, err := packagesWith(prefix)
		if err != nil {
			return err
		}
		args := slices.Concat([]string{"-timeout", brokersTimeout, "-run", "^" + prefix}, flags, packages)
		if err := goTest(ctx, out, append(env, requireEnv), args...); err != nil {
			return fmt.Errorf("against %s: %w", name, err)
		}
		return nil
	}
	var errs []error
	for _, version := range versions {
		env := []string{rabbittest.BrokerEnv + "=" + string(version), withoutEnv + "=browser"}
		errs = append(errs, against(string(version), compatTest, env, "-skip", anyOf(leftOutOn(version))))
	}
	return errors.Join(append(errs, against("Qpid Broker-J", qpidTest, nil, "-tags", "qpid"))...)
}
