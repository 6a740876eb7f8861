package main

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/headerglass/headerglass/web/programs"
)

// strict reports whether a missing program fails the run. Otherwise its tests are left out.
func (o options) strict() bool { return o.gate || o.everyBroker() || o.bench }

// leaveOut returns the names of the missing tools, and notes them for the summary.
func leaveOut(ctx context.Context, tools ...tool) (names []string) {
	sc := currentStep(ctx)
	for _, t := range tools {
		if !t.found() {
			sc.missing = append(sc.missing, t)
			names = append(names, t.paths[0])
		}
	}
	return names
}

// printLeftOut lists each missing tool once, with what did not run and how to get the tool.
func printLeftOut(out io.Writer, results []result) {
	var listed []string
	for _, r := range results {
		for _, t := range r.missing {
			if slices.Contains(listed, t.pkg) {
				continue
			}
			if len(listed) == 0 {
				fmt.Fprintln(out, "\n== left out (-all fails without these)")
			}
			listed = append(listed, t.pkg)

			_, reason := programs.Find(t.paths[0])
			fmt.Fprintf(out, "%s: %v\n    get it: %s\n", t.need, reason, t.howToGet(runtime.GOOS))
		}
	}
	if len(listed) > 0 {
		fmt.Fprintln(out)
	}
}

func (t tool) howToGet(goos string) string {
	if t.pkg == powerShellTool().pkg {
		return "PowerShell 7.3 or later on PATH; -all installs it from conda-forge"
	}
	if _, fromConda := programs.CondaPackageOf(t.paths[0]); fromConda {
		return "go run ./cmd/check -all -only tools installs it from conda-forge"
	}
	if goos != "darwin" || slices.ContainsFunc(engineTools(), func(e tool) bool { return e.pkg == t.pkg }) {
		advice := "the package " + t.pkg + " of Debian, or your system's equivalent"
		if t.pkg == "chromium" {
			advice += "; on Ubuntu, Google Chrome's .deb; or set HEADERGLASS_CHROMIUM"
		}
		return advice
	}

	advice, special := map[string]string{
		"rabbitmq-server":      "brew install rabbitmq",
		"chromium":             "brew install --cask google-chrome",
		"tshark":               "brew install wireshark",
		"python3-venv":         "brew install python3",
		"nodejs":               "brew install node",
		"ruby-amq-protocol":    "gem install --user-install amq-protocol",
		"php-cli":              "brew install php",
		"php-amqplib":          "composer require php-amqplib/php-amqplib, and link its autoloader as PhpAmqpLib/autoload.php on PHP's include_path",
		"default-jdk-headless": "brew install openjdk",
	}[t.pkg]
	if special {
		return advice
	}
	return "brew install " + t.pkg
}
