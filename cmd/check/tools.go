package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/web/programs"
)

// tool is a program that the tests start.
type tool struct {
	pkg   string   // Debian's package
	paths []string // any of these files, or of these names for programs.Find, will do
	need  string   // what cannot be tested without it
}

// journeyTools are all that the default tier installs with apt. The gate's RabbitMQ uses the system's epmd.
func journeyTools() []tool {
	return []tool{
		{"rabbitmq-server", []string{"rabbitmq-server"}, "the tests against a real RabbitMQ node"},
		{"chromium", []string{"chromium"}, "the browser tests"},
	}
}

// engineTools let -all use the page in every engine of browsers. Firefox's driver comes from conda-forge.
func engineTools() []tool {
	return []tool{
		{"chromium-driver", []string{"chromedriver"}, "the journey in every engine, in Chromium"},
		{"firefox-esr", []string{"firefox-esr"}, "the journey in every engine, in Firefox"},
		{"webkit2gtk-driver", []string{"WebKitWebDriver"}, "the journey in every engine, in WebKit"},
		{"xvfb", []string{"Xvfb"}, "the journey in every engine"},
	}
}

func testTools() []tool {
	return slices.Concat(journeyTools(), engineTools(), furtherTools())
}

// furtherTools are those whose tests only -all runs.
func furtherTools() []tool {
	return []tool{
		{"jq", []string{"jq"}, "the test that edits an export, and the benchmarks of query"},
		{"bash", []string{"bash"}, "the tests that read offered commands in bash"},
		{"dash", []string{"dash"}, "the tests that read offered commands in dash"},
		{"curl", []string{"curl"}, "the tests that run the manual's commands and the offered request"},
		{"zsh", []string{"zsh"}, "the tests that read offered commands in zsh"},
		{"tshark", []string{"tshark"}, "the tests that open exports with Wireshark"},
		{"python3", []string{"python3"}, "the tests that read generated Python back"},
		{"nodejs", []string{"node"}, "the tests that read generated JavaScript back"},
		{"nginx", []string{"nginx"}, "the test that runs the proxy of the deployment page"},
		{"ruby", []string{"ruby"}, "the tests that read generated Ruby back"},
		{"ruby-amq-protocol", []string{"ruby-amq-protocol"}, "the tests that encode as Bunny does"},
		{"php-cli", []string{"php"}, "the tests that read generated PHP back"},
		{"php-amqplib", []string{"php-amqplib"}, "the tests that encode as php-amqplib does"},
		{"default-jdk-headless", []string{"java"}, "the tests that read generated Java back"},
	}
}

// tools returns what the step tools installs. With -all that includes the packages which later steps
// would install for themselves, so that dpkg runs once, and not beside the tests.
func (o options) tools() []tool {
	if o.all {
		return slices.Concat(testTools(), clientTools(), workerTools(), pageTools(), releaseTools(), []tool{debootstrapTool()})
	}
	if o.everyTest() || o.bench {
		return append(testTools(), venvTool())
	}
	if o.quick {
		return nil
	}
	if o.gate {
		return append(journeyTools(), venvTool())
	}
	return journeyTools()
}

func (t tool) found() bool {
	for _, p := range t.paths {
		if _, err := programs.Find(p); err == nil {
			return true
		}
		if _, err := os.Stat(p); err == nil && filepath.IsAbs(p) { // a library
			return true
		}
	}
	return false
}

// policyFile is Debian's way to keep a package from starting its service while it is installed
// (invoke-rc.d(8)). The tests start nodes of their own; a broker that listens on every interface is
// not what someone asked for who runs a test command.
const policyFile = "/usr/sbin/policy-rc.d"

// toolsStep installs the missing tools where apt-get can, and otherwise says what is missing.
// A run against every broker adds the other brokers.
func (o options) toolsStep(tools []tool) func(context.Context, io.Writer) error {
	return func(ctx context.Context, out io.Writer) error {
		// Installing mostly waits, so the tests are compiled meanwhile. Later steps report what
		// does not compile.
		var compiling sync.WaitGroup
		defer compiling.Wait()
		defer currentStep(ctx).setActivity("compiling the tests")
		currentStep(ctx).setActivity("installing programs, and compiling the tests")
		compiling.Go(func() { _ = compileTests(ctx, io.Discard, nil, "./...") })
		err := installMissing(ctx, out, policyFile, tools)
		if err != nil && !o.strict() && ctx.Err() == nil {
			fmt.Fprintln(out, err)
			currentStep(ctx).note = fmt.Sprintf("%d missing", len(leaveOut(ctx, tools...)))
			return nil
		}
		if err != nil {
			return err
		}

		var downloading sync.WaitGroup
		var downloadErr error
		out = &shared{to: out}
		downloading.Go(func() { downloadErr = o.downloadForBackground(ctx, out) })
		if o.gate || o.bench || o.everyBroker() {
			err = errors.Join(installRabbitMQ42(ctx, out), installTutorialPython(ctx, out))
		}
		if o.everyBroker() {
			err = errors.Join(err, installRabbitMQ4(ctx, out), installNewest(ctx, out), installQpid(ctx, out),
				installCondaTools(ctx, out, condaTools()...))
		}
		downloading.Wait()
		return errors.Join(err, downloadErr)
	}
}

// downloadForBackground gets the modules and linters of the background steps, which must not use the network.
func (o options) downloadForBackground(ctx context.Context, out io.Writer) error {
	if o.tier() == tierDefault {
		return nil
	}
	err := run(ctx, out, nil, "go", "mod", "download")
	if o.quick {
		return nil // it needs only some of the modules, and may have those offline
	}

	_, goErr := installGoLinter(ctx, out)
	_, scriptErr := installScriptLinters(ctx, out)
	return errors.Join(err, goErr, scriptErr)
}

// installMissing installs those of the tools that are missing.
func installMissing(ctx context.Context, out io.Writer, policyFile string, tools []tool) error {
	apt := currentStep(ctx).apt
	apt.Lock()
	defer apt.Unlock()
	var missing []string
	for _, t := range tools {
		if t.found() {
			fmt.Fprintf(out, "%s: here\n", t.pkg)
			continue
		}
		fmt.Fprintf(out, "%s: missing (%s)\n", t.pkg, t.need)
		if !slices.Contains(missing, t.pkg) {
			missing = append(missing, t.pkg)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	if err := aptInstall(ctx, out, policyFile, missing); err != nil {
		return fmt.Errorf("cannot install %s: %w", strings.Join(missing, " "), err)
	}
	for _, t := range tools {
		if !t.found() {
			return fmt.Errorf("apt has no usable %s", t.pkg)
		}
	}
	return nil
}

// rootPrefix returns what a command line must start with to run as root: nothing, or sudo.
func rootPrefix() ([]string, error) {
	if os.Geteuid() == 0 {
		return nil, nil
	}
	if _, err := exec.LookPath("sudo"); err != nil {
		return nil, fmt.Errorf("not root, and there is no sudo")
	}
	return []string{"sudo"}, nil
}
