package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/headerglass/headerglass/web/programs"
)

// sparkTest needs a large download, so only -soak runs it.
const sparkTest = "TestSpark"

// checkLake has DuckDB and pandas read what is written for them, and reads what they have written;
// with soak Spark, too.
func (o options) checkLake(ctx context.Context, out io.Writer) error {
	if !o.strict() && len(leaveOut(ctx, venvTool())) > 0 {
		currentStep(ctx).note = "left out"
		return nil
	}

	packages, tests := []string{"duckdb==2.0.1", "pandas==3.1.2", "pyarrow==27.0.0"}, "^Test(DuckDB|Pandas)"
	if o.soak {
		packages, tests = append(packages, "pyspark==4.1.1"), tests+"|^"+sparkTest
	}
	err := pythonStep(packages, addition{}, "HEADERGLASS_LAKE", "-tags", "lake", "-run", tests, "./web/lake")(ctx, out)
	if errors.Is(err, errPip) && !o.strict() && ctx.Err() == nil {
		currentStep(ctx).note = "left out: " + errPip.Error()
		return nil
	}
	return err
}

var errPip = errors.New("pip cannot install the packages from PyPI")

// addition is something other than a Python package to install in a virtual environment's directory.
// The zero value adds nothing.
type addition struct {
	releases string // what install fetches; a change makes a new environment
	tools    []tool
	install  func(ctx context.Context, out io.Writer, dir string) error
}

// pythonStep installs packages into a virtual environment, and runs go test with its path in a variable.
func pythonStep(packages []string, more addition, variable string, args ...string) func(context.Context, io.Writer) error {
	return withPython(packages, more, func(ctx context.Context, out io.Writer, home string) error {
		return goTest(ctx, out, []string{requireEnv, variable + "=" + home}, append([]string{"-count", "1"}, args...)...)
	})
}

// withPython calls use with such an environment, which is kept in the user's cache. The cache moves
// the directory after the installation, so only bin/python works in it, and no script of a package.
func withPython(packages []string, more addition, use func(context.Context, io.Writer, string) error) func(context.Context, io.Writer) error {
	return func(ctx context.Context, out io.Writer) error {
		if err := installMissing(ctx, out, policyFile, append([]tool{venvTool()}, more.tools...)); err != nil {
			return err
		}
		python, err := findPython()
		if err != nil {
			return err
		}
		interpreter, err := filepath.EvalSymlinks(python) // its name has the version
		if err != nil {
			return err
		}
		home, err := cached(cacheName("python", append([]string{interpreter, more.releases}, packages...)...), func(dir string) error {
			if err := installPython(ctx, out, dir, packages); err != nil || more.install == nil {
				return err
			}
			return more.install(ctx, out, dir)
		})
		if err != nil {
			return err
		}
		return use(ctx, out, home)
	}
}

// installTutorialPython installs pika and Celery where the tests of any step find them.
func installTutorialPython(ctx context.Context, out io.Writer) error {
	_, err := cached(programs.TutorialEnvironment(), func(dir string) error { return installPython(ctx, out, dir, programs.TutorialPackages()) })
	return err
}

func venvTool() tool {
	return tool{"python3-venv", []string{"python3-venv"}, "the tests with Python packages, such as DuckDB and pandas"}
}

// findPython returns a Python that can make virtual environments.
func findPython() (string, error) { return programs.Find("python3-venv") }

// installPython makes dir a virtual environment with these packages.
func installPython(ctx context.Context, out io.Writer, dir string, packages []string) error {
	python, err := findPython()
	if err != nil {
		return err
	}

	if err := run(ctx, out, nil, python, "-m", "venv", dir); err != nil {
		return err
	}

	// The tests import few of the modules, and Python compiles those on first use.
	install := []string{"install", "--quiet", "--disable-pip-version-check", "--no-compile"}
	if err := run(ctx, out, nil, filepath.Join(dir, "bin", "pip"), append(install, packages...)...); err != nil {
		return fmt.Errorf("%w: %w", errPip, err)
	}
	return nil
}
