package main

import (
	"context"
	"io"
)

// pageTests matches the tests that load every page, or press every control. They keep all cores busy, and would starve
// a test that watches a timer.
const pageTests = `^Test(EveryControlWorks|Axe|Screens)$`

// headlessShell is Chromium's engine without the browser around it, and needs a third less CPU time for a page. The
// other browser tests use the whole browser, for such things as its back/forward cache and its clipboard.
const headlessShell = "chromium-headless-shell"

func pageTools() []tool {
	return []tool{{headlessShell, []string{headlessShell}, "the tests that load every page"}}
}

func checkPages(ctx context.Context, out io.Writer) error {
	if err := installMissing(ctx, out, policyFile, append(journeyTools(), pageTools()...)); err != nil {
		return err
	}

	env := []string{requireEnv, "HEADERGLASS_CHROMIUM=" + headlessShell}
	return goTest(ctx, out, env, "-count", "1", "-run", pageTests, "./cmd/headerglass", "./views")
}
