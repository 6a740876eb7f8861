package main

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// flagNames returns the names of the flags that a command has, and of all commands for "".
func flagNames(t *testing.T, command string) (names []string) {
	t.Helper()
	parser, err := newParser(&cli{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range parser.Model.Children {
		if command == "" || c.Name == command {
			for _, f := range c.Flags {
				names = append(names, f.Name)
			}
		}
	}
	return names
}

func packaged(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile("packaging/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestManualPageNamesEveryFlag(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	if code := run(t.Context(), []string{"man"}, stdio{nil, &out, &out, testEnv()}); code != exitOK {
		t.Fatalf("exit code %d: %s", code, &out)
	}
	for _, name := range flagNames(t, "") {
		if !strings.Contains(strings.ReplaceAll(out.String(), `\-`, "-"), "--"+name) {
			t.Errorf("--%s is not in the manual page", name)
		}
	}
}

func TestShellCompletes(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		line string
		want string // among the answers, a line each
	}{
		{"headerglass dec", "decode"},
		{"headerglass serve --qu", "--queue"},
		{"headerglass serve --mode pe", "peek"},
		{"headerglass completion z", "zsh"},
	} {
		t.Run(tt.line, func(t *testing.T) {
			cmd := childCommand(t.Context()) // kongplete reads the process environment
			cmd.Env = append(cmd.Env, "COMP_LINE="+tt.line)
			out, err := cmd.CombinedOutput()
			if err != nil || !slices.Contains(strings.Split(string(out), "\n"), tt.want) {
				t.Errorf("got %q, %v, want the line %q", out, err, tt.want)
			}
		})
	}
}

func TestPackagedSettingsAreFlags(t *testing.T) {
	t.Parallel()
	flags := flagNames(t, "serve")
	for _, name := range []string{"headerglass.conf", "kubernetes.yaml"} {
		for _, m := range regexp.MustCompile(envPrefix+`_([A-Z_]+)`).FindAllStringSubmatch(packaged(t, name), -1) {
			flag := strings.ReplaceAll(strings.ToLower(m[1]), "_", "-")
			if !slices.Contains(flags, flag) {
				t.Errorf("%s: %s is no flag's variable", name, m[0])
			}
		}
	}
	for _, arg := range manifestArgs(t)[1:] {
		if flag, _, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "="); !slices.Contains(flags, flag) {
			t.Errorf("kubernetes.yaml: --%s is no flag", flag)
		}
	}
}

func manifestArgs(t *testing.T) []string {
	var deployment struct {
		Spec struct {
			Template struct {
				Spec struct{ Containers []struct{ Args []string } }
			}
		}
	}
	first, _, _ := strings.Cut(packaged(t, "kubernetes.yaml"), "\n---")
	noError(t, yaml.Unmarshal([]byte(first), &deployment))
	return deployment.Spec.Template.Spec.Containers[0].Args
}

// The dashboard asks for metrics that the explorer has.
func TestDashboardShowsWhatIsMeasured(t *testing.T) {
	t.Parallel()
	text := packaged(t, "grafana.json")
	if !json.Valid([]byte(text)) {
		t.Fatal("grafana.json is no JSON")
	}
	site := demo(t, "--rate", "1")
	get(t, site+"/healthz", 200) // so that there is a request to count
	metrics := string(get(t, site+"/metrics", 200))
	for _, m := range regexp.MustCompile(`"expr": ".*?(headerglass_[a-z_]+).*\s*"legendFormat": "(.*)"`).FindAllStringSubmatch(text, -1) {
		if regexp.MustCompile(`\n`+m[1]+`\{[^}]*source=`).MatchString(metrics) != strings.Contains(m[2], "{{source}}") {
			t.Errorf("the legend %q does not fit the labels of %s", m[2], m[1])
		}
	}
	asked := regexp.MustCompile(`headerglass_[a-z_]+`).FindAllString(text, -1)
	if len(asked) < 10 {
		t.Errorf("only %q", asked)
	}
	for _, name := range asked {
		if !strings.Contains(metrics, "\n# TYPE "+name+" ") {
			t.Errorf("%s is not measured", name)
		}
	}
}

// The image gets the broker's credentials, so the manifest must not name one that a stranger could publish.
func TestManifestNamesNoImageThatCanBePulled(t *testing.T) {
	t.Parallel()
	images := regexp.MustCompile(`\simage: (\S+)`).FindAllStringSubmatch(packaged(t, "kubernetes.yaml"), -1)
	if len(images) != 1 || images[0][1] != "YOUR-REGISTRY/headerglass:YOUR-TAG" {
		t.Errorf("got the images %q, want only the placeholder", images)
	}
}
