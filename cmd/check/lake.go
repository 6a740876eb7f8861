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
	return func(ctx context.Context, out io.Writer) error { return checkLake(ctx, out, packages, tests) }
}

func checkLake(ctx context.Context, out io.Writer, packages []string, tests string) error {
	venv := tool{"python3-venv", []string{"/var/lib/dpkg/info/python3-venv.list"}, "installing DuckDB"}
	if err := installMissing(ctx, out, policyFile, append(testTools(), venv)); err != nil {
		return err
	}
	home, err := os.MkdirTemp("", "headerglass-lake-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	pip := append([]string{"install", "--quiet", "--disable-pip-version-check"}, packages...)
	for _, step := range [][]string{
		{"/usr/bin/python3", "-m", "venv", home},
		append([]string{filepath.Join(home, "bin", "pip")}, pip...),
	} {
		if err := run(ctx, out, nil, step[0], step[1:]...); err != nil {
			return fmt.Errorf("installing DuckDB and pandas: %w", err)
		}
	}
	env := []string{requireEnv, "HEADERGLASS_LAKE=" + home}
	return goTest(ctx, out, env, "-tags", "lake", "-count", "1", "-run", tests, "./web/lake")
}
