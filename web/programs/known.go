package programs

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// program says where to look for one, and how to tell that it will do.
type program struct {
	candidates []string // names, or patterns of paths, the best first
	check      func(path string) error
}

func describe(name string) program {
	switch name {
	case "rabbitmq-server":
		conda := filepath.Join(os.Getenv("CONDA_PREFIX"), "/lib/rabbitmq/sbin", name)
		return program{[]string{"/usr/lib/rabbitmq/bin/" + name, name, conda}, checkRabbitMQ}
	case "kubectl": // one on PATH may be too old for the API server
		return program{candidates: preferConda(name)[:1]}
	case "firefox-esr":
		return program{[]string{name, "firefox"}, rejectSnap}
	case "epmd":
		return program{candidates: withKegs(name, "erlang*")}
	case "chromium":
		return program{browsers(), rejectSnap}
	case "tshark":
		return program{candidates: []string{name, "/Applications/Wireshark.app/Contents/MacOS/tshark"}}
	case "java": // macOS has a stub of this name, and a JRE cannot run a source file
		return program{withKegs(name, "openjdk*"), probe("is not a JDK", "--describe-module", "jdk.compiler")}
	case "python3-venv":
		const script = "import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 11))"
		return program{[]string{"/usr/bin/python3", "python3"}, probe("lacks venv or is older than 3.11", "-c", script)}
	case TutorialPython:
		return tutorialPython()
	case "ruby-amq-protocol":
		return program{[]string{"ruby"}, probe("cannot load it", "-e", "require 'amq/protocol'")}
	case "php-amqplib":
		return program{[]string{"php"}, probe("cannot load it", "-r", "require 'PhpAmqpLib/autoload.php';")}
	}
	return program{candidates: preferConda(name)}
}

// withKegs adds the places of a Homebrew formula that is not linked into PATH.
func withKegs(name, formula string) []string {
	keg := filepath.Join("opt", formula, "bin", name)
	return []string{name, filepath.Join("/opt/homebrew", keg), filepath.Join("/usr/local", keg)}
}

func browsers() []string {
	return []string{
		os.Getenv("HEADERGLASS_CHROMIUM"),
		"chromium", "chromium-browser", "google-chrome", "google-chrome-stable",
		"/Applications/Chromium.app/Contents/MacOS/Chromium",
		"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
	}
}

// probe returns a check that the program succeeds with these arguments.
func probe(complaint string, args ...string) func(string) error {
	return func(path string) error {
		if exec.Command(path, args...).Run() != nil { // #nosec G204 G702 -- the arguments are constants
			return fmt.Errorf("%s %s", path, complaint)
		}
		return nil
	}
}

// checkRabbitMQ rejects the wrappers that packages put on PATH, which demand root or share one data
// directory among all nodes.
func checkRabbitMQ(path string) error {
	script, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(script), "rabbitmq-env")); err != nil {
		return fmt.Errorf("%s is a wrapper; put RabbitMQ's own sbin directory on PATH", path)
	}

	_, err = Find("epmd")
	return err
}

// maxWrapperSize separates the scripts that start a browser from the browsers themselves.
const maxWrapperSize = 64 << 10

// rejectSnap rejects a snap, and Ubuntu's script that starts one. A snap has a /tmp of its own, so it
// cannot exchange uploads and downloads with a test.
func rejectSnap(path string) error {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(target)
	if err != nil {
		return err
	}

	var script []byte
	if info.Size() <= maxWrapperSize {
		if script, err = os.ReadFile(filepath.Clean(target)); err != nil {
			return err
		}
	}
	if filepath.Base(target) == "snap" || bytes.Contains(script, []byte("/snap/bin/")) {
		return fmt.Errorf("%s is a snap, which cannot read the tests' files", path)
	}
	return nil
}
