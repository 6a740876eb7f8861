package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// checkDeadCode fails on a function that no program reaches. It cannot see the methods of a type that is stored in an
// interface, since reflection could call them.
func checkDeadCode(ctx context.Context, out io.Writer) error {
	const format = `{{range .Funcs}}{{println $.Path .Name .Position}}{{end}}`

	var report bytes.Buffer
	if err := run(ctx, &report, nil, "go", "tool", "deadcode", "-f", format, "./cmd/..."); err != nil {
		return fmt.Errorf("%w\n%s", err, &report)
	}

	dead := unwantedFunctions(report.String())
	if len(dead) == 0 {
		return nil
	}
	if _, err := io.WriteString(out, strings.Join(dead, "")); err != nil {
		return err
	}
	return fmt.Errorf("no program reaches %d functions: delete them, or move them into the tests that call them", len(dead))
}

// unwantedFunctions returns the lines of a report that are about neither a promised package nor test support.
func unwantedFunctions(report string) (lines []string) {
	promised := []string{"fieldtable", "fieldtable/wire"}
	forTests := []string{"browsertest", "rabbittest", "viewtest", "webdriver", "testtier", "eventually"}
	helpers := []string{"fieldtable/encode Claiming", "web/programs Need"}

	for line := range strings.Lines(report) {
		words := strings.Fields(line)
		if len(words) < 2 || !strings.HasPrefix(words[0], module+"/") { // the go command may report a download
			continue
		}

		pkg := strings.TrimPrefix(words[0], module+"/")
		if !slices.Contains(promised, pkg) && !slices.Contains(forTests, path.Base(pkg)) && !slices.Contains(helpers, pkg+" "+words[1]) {
			lines = append(lines, line)
		}
	}
	return lines
}
