package main

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestGate_RequiresTheBrokerAndTheBrowser(t *testing.T) {
	env := gateEnv()
	for _, want := range []string{requireEnv, "HEADERGLASS_CASES=few", "HEADERGLASS_BROKER=rabbitmq-4.2"} {
		if !slices.Contains(env, want) {
			t.Errorf("got %q, want %s", env, want)
		}
	}

	without := strings.Split(strings.TrimPrefix(env[len(env)-1], withoutEnv+"="), ",")
	for need, want := range map[string]bool{
		"exhaustive": true, "versions": true, "nginx": true, "pwsh": true,
		"traefik": true, "kube-apiserver": true, "kubectl": true, "etcd": true,
		"broker": false, "rabbitmq-server": false, "browser": false, "chromium": false,
		"chromedriver": true, "firefox-esr": true, "geckodriver": true, "WebKitWebDriver": true, "Xvfb": true,
	} {
		if got := slices.Contains(without, need); got != want {
			t.Errorf("the tests that need %s are left out: %t, want %t", need, got, want)
		}
	}
	if !(options{gate: true}).strict() {
		t.Error("the gate passes without a program that it cannot install")
	}
}

func TestOnlyTheReleaseCheckInstallsEveryEngine(t *testing.T) {
	for _, o := range []options{{gate: true}, {all: true}} {
		for _, pkg := range []string{"chromium-driver", "firefox-esr", "webkit2gtk-driver", "xvfb"} {
			if got := slices.ContainsFunc(o.tools(), func(t tool) bool { return t.pkg == pkg }); got != o.all {
				t.Errorf("%v installs %s: %t, want %t", o.tier(), pkg, got, o.all)
			}
		}
	}
}

func TestGate_SaysWhatItLeavesOut(t *testing.T) {
	var tests tally
	for _, left := range []lack{{"jq", "p", "TestA/one"}, {"jq", "p", "TestA/two"}, {"jq", "q", "TestA"}, {"exhaustive", "p", "TestB"}} {
		tests.add(io.Discard, event{Action: "attr", Package: left.pkg, Test: left.test, Key: testtier.AttrWithout, Value: left.need})
	}

	var out bytes.Buffer
	options{gate: true}.summarise(&out, []result{{leftFor: tests.leftFor}}, 1, time.Minute)
	for _, want := range []string{
		"the steps compile, static, build, planted, lake, workers, newest, brokers, clients, figures, pages, race, fuzz, windows, readme, release, siege\n",
		"by what they need: exhaustive (1), jq (2)\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("got %s\nwant %q", out.String(), want)
		}
	}
}

func TestGate_OnlyWarnsOfItsTime(t *testing.T) {
	for _, tt := range []struct {
		options options
		took    time.Duration
		warns   bool
	}{
		{options{gate: true}, 25 * time.Minute, false},
		{options{gate: true}, 26 * time.Minute, true},
		{options{all: true}, 90 * time.Minute, false},
	} {
		var out bytes.Buffer
		code := tt.options.summarise(&out, []result{{passed: 1}}, 1, tt.took)
		if code != 0 || strings.Contains(out.String(), "warning") != tt.warns {
			t.Errorf("%+v: got exit code %d and\n%s", tt, code, out.String())
		}
	}
}
