package main

import (
	"context"
	_ "embed"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// windowsTest begins the names of the tests that need the rules of Windows for open files.
const windowsTest = "TestWindows"

//go:embed wine.sh
var wineScript []byte

func installWine(ctx context.Context, out io.Writer) (tree string, err error) {
	return debianTree(ctx, out, "wine", "wine64")
}

// checkWindows runs those tests under Wine, with the Windows build of headerglass on their PATH.
func checkWindows(ctx context.Context, out io.Writer) (err error) {
	tree, err := installWine(ctx, out)
	if err != nil {
		return err
	}
	packages, err := packagesWith(windowsTest)
	if err != nil {
		return err
	}

	work, err := os.MkdirTemp("", "headerglass-wine-")
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, runAsRoot(context.WithoutCancel(ctx), "rm", "-rf", "--one-file-system", work))
	}()

	wine, err := wineCommand(tree, work)
	if err != nil {
		return err
	}

	// With these flags, the step build has compiled the packages already.
	env := append(compilerEnv(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0")
	currentStep(ctx).setActivity("compiling headerglass.exe")
	build := slices.Concat([]string{"build", "-o", work}, crossBuildFlags(), []string{"./cmd/headerglass"})
	if err := run(ctx, out, env, "go", build...); err != nil {
		return err
	}

	// The packages share one Wine prefix, so they take turns.
	selection := []string{"-exec", wine, "-p", "1", "-count", "1", "-run", "^" + windowsTest}
	err = goTest(ctx, out, append(env, requireEnv), slices.Concat(crossBuildFlags(), selection, packages)...)

	// A single test cannot be repeated without the work directory, so the summary offers the step.
	currentStep(ctx).failures = nil
	return err
}

// wineCommand returns the value of go test -exec. The namespaces end with the test, and with them its mounts and
// Wine's servers.
func wineCommand(tree, work string) (string, error) {
	asRoot, err := rootPrefix()
	if err != nil {
		return "", err
	}

	script := filepath.Join(work, "wine.sh")
	line := slices.Concat(asRoot, []string{"unshare", "--mount", "--pid", "--kill-child", "sh", script, tree, work})
	return `"` + strings.Join(line, `" "`) + `"`, os.WriteFile(script, wineScript, 0o600)
}
