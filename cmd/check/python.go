package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// lakeStep has DuckDB and pandas read what is written for them, and reads what they have written;
// with soak Spark, too.
func lakeStep(soak bool) func(context.Context, io.Writer) error {
	packages, tests := []string{"duckdb==2.0.1", "pandas==3.1.2", "pyarrow==27.0.0"}, "^Test(DuckDB|Pandas)"
	if soak {
		packages, tests = append(packages, "pyspark==4.1.1"), "^Test(DuckDB|Pandas|Spark)"
	}
	return pythonStep(packages, nil, "HEADERGLASS_LAKE", "-tags", "lake", "-run", tests, "./web/lake")
}

// workersStep has real Celery, Dramatiq and Spring workers fail tasks, and reads their dead-letter queues.
func workersStep() func(context.Context, io.Writer) error {
	spring := func(ctx context.Context, out io.Writer, home string) error {
		tools := []tool{
			{"maven", []string{"mvn"}, "installing Spring AMQP"}, {"default-jdk-headless", []string{"javac"}, "a Spring listener"},
		}
		if err := installMissing(ctx, out, policyFile, tools); err != nil {
			return err
		}
		return installJava(ctx, out, home)
	}
	return pythonStep([]string{"celery==5.7.0", "dramatiq==2.2.1", "pika==1.5.2"}, spring,
		"HEADERGLASS_VENV", "-tags", "workers", "-run", "^TestWorkers", "./cmd/headerglass")
}

// pythonStep installs packages into a virtual environment, and runs go test with its path in a variable.
// installMore, if set, adds other things to that directory.
func pythonStep(
	packages []string, installMore func(context.Context, io.Writer, string) error, variable string, args ...string,
) func(context.Context, io.Writer) error {
	return withPython(packages, installMore, func(ctx context.Context, out io.Writer, home string) error {
		return goTest(ctx, out, []string{requireEnv, variable + "=" + home}, append([]string{"-count", "1"}, args...)...)
	})
}

// withPython calls use with such an environment, and removes it afterwards.
func withPython(packages []string, installMore, use func(context.Context, io.Writer, string) error) func(context.Context, io.Writer) error {
	return func(ctx context.Context, out io.Writer) error {
		venv := tool{"python3-venv", []string{"/var/lib/dpkg/info/python3-venv.list"}, "installing Python packages"}
		if err := installMissing(ctx, out, policyFile, append(testTools(), venv)); err != nil {
			return err
		}
		home, err := os.MkdirTemp("", "headerglass-venv-")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(home) }()
		pip := append([]string{"install", "--quiet", "--disable-pip-version-check"}, packages...)
		for _, step := range [][]string{
			{"/usr/bin/python3", "-m", "venv", home},
			append([]string{filepath.Join(home, "bin", "pip")}, pip...),
		} {
			if err := run(ctx, out, nil, step[0], step[1:]...); err != nil {
				return fmt.Errorf("installing %v: %w", packages, err)
			}
		}
		if installMore != nil {
			if err := installMore(ctx, out, home); err != nil {
				return err
			}
		}
		return use(ctx, out, home)
	}
}
