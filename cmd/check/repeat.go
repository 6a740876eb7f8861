package main

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

// testRun is how a step has called go test.
type testRun struct{ env, args []string }

// repeat returns the shell command that runs one test in the same way. Without a test it repeats the package, which can
// fail on its own: it may not compile, or leak a goroutine.
func (r testRun) repeat(pkg, test string) string {
	if slices.Contains(r.args, clientsTag) { // its tests need a directory that ends with the step
		return options{}.repeatStep("clients")
	}

	var words []string
	for _, variable := range r.env {
		name, value, _ := strings.Cut(variable, "=")
		words = append(words, name+"="+shellword.Literal(value))
	}

	words = append(words, "go", "test", "."+strings.TrimPrefix(pkg, module), "-count=1")
	keptWithValue := []string{"-tags", "-timeout"}
	if test == "" {
		keptWithValue = append(keptWithValue, "-run", "-skip")
	} else {
		words = append(words, "-v", "-run", shellword.Literal(runPattern(test)))
	}

	for i, arg := range r.args {
		switch {
		case arg == "-race":
			words = append(words, arg)
		case arg == "-args":
			words = append(words, r.args[i:]...)
		case slices.Contains(keptWithValue, arg):
			words = append(words, arg, shellword.Literal(r.args[i+1]))
		}
	}
	return strings.Join(words, " ")
}

// repeatStep returns the shell command that runs one step with the same options.
func (o options) repeatStep(name string) string {
	command := "go run ./cmd/check"
	for _, option := range []struct {
		set  bool
		flag string
	}{
		{o.quick, "-quick"},
		{o.gate, "-gate"},
		{o.all, "-all"},
		{o.bench, "-bench"},
		{o.against != "", "-against " + o.against},
		{o.soak, "-soak"},
		{o.brokers != "", "-brokers " + o.brokers},
		{o.fuzzTime > 0, "-fuzztime " + o.fuzzTime.String()},
	} {
		if option.set {
			command += " " + option.flag
		}
	}
	return command + " -only " + name
}
