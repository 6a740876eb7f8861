package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestRedact_AllSourcesAddUp(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, env, config string
		configInEnv       bool
		args              []string
		want              string
	}{
		{name: "repeats", args: []string{"--redact", "a", "--redact=b # note", "--redact", "c"}, want: "a b c"},
		{name: "environment", env: "a\r", want: "a"},
		{name: "environment and flag", env: "a", args: []string{"--redact", "b"}, want: "a b"},
		{name: "config", config: "redact = '''\na # note\nb\n'''", want: "a b"},
		{name: "config and flag", config: `redact = "a"`, args: []string{"--redact", "b"}, want: "a b"},
		{name: "config and environment", config: `redact = ["a", "$body"]`, env: "b", want: "$body a b"},
		{name: "all", config: `redact = "a"`, configInEnv: true, env: "b", args: []string{"--redact=c"}, want: "a b c"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			args := append([]string{"--queue", "q"}, tt.args...)
			env := environment{"HEADERGLASS_REDACT=" + tt.env}
			if tt.configInEnv {
				env = append(env, "HEADERGLASS_CONFIG="+writeConfig(t, tt.config))
			} else if tt.config != "" {
				args = append(args, "--config", writeConfig(t, tt.config))
			}
			c, _, err := parseServe(env, args...)
			got := strings.Fields(strings.ReplaceAll(c.Serve.Redact.value.String(), ",", " "))
			slices.Sort(got)
			if err != nil || strings.Join(got, " ") != tt.want {
				t.Errorf("redacts %q, %v, want %s", got, err, tt.want)
			}
		})
	}
}

func TestRedact_InvalidSourceIsNeverOverridden(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ env, config, want string }{
		{"a", "redact = true", "true is not a pattern"},
		{"a", "redact = []", "no pattern"},
		{"a", `redact = "# later"`, "no pattern"},
		{"'a'", `redact = "b"`, "HEADERGLASS_REDACT"},
		{"a", "[[source]]\nqueue = 'r'\nredact = 'b'", `unknown key "redact"`},
	} {
		env := environment{"HEADERGLASS_REDACT=" + tt.env}
		_, _, err := parseServe(env, "--queue", "q", "--redact", "c", "--config", writeConfig(t, tt.config))
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s and %s: %v, want %s", tt.env, tt.config, err, tt.want)
		}
	}
}

func TestRedact_PlaceholdersDoNotMatchAfterReplay(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		file := "../../web/export/testdata/redacted-b182346." + format
		for filter, want := range map[string]string{
			"amount = 0": "0 messages", "NOT amount = 1999": "0 messages", "amount": "2 messages",
			"retries = 0": "1 message", "$user_id LIKE '%'": "0 messages",
		} {
			out := filepath.Join(t.TempDir(), "out.jsonl")
			_, said, errs := runCLI(t, "", "export", file, "--q", filter, "--out", out)
			if !strings.HasPrefix(said, want) {
				t.Errorf("%s, %s: %s%s, want %s", format, filter, said, errs, want)
			}
		}
	}
}

func TestEnvironment_WarnsOfMisspeltVariables(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for name, meant := range map[string]string{
		"REDAKT": "REDACT", "REDACTION": "REDACT", "REDCAT": "REDACT", "AMPQ": "AMQP", "AMQP_URL": "AMQP",
		"AMQP_PASSWD": "AMQP_PASSWORD", "REDACT": "", "PORT": "", "SERVICE_HOST": "", "PORT_8080_TCP": "",
	} {
		t.Run(name, func(t *testing.T) {
			env := environment{"HEADERGLASS_" + name + "=s3cr3t"}
			want := ""
			if meant != "" {
				want = `headerglass: warning: "HEADERGLASS_` + name + `" in the environment is ignored; ` +
					"did you mean HEADERGLASS_" + meant + "?\n"
			}
			if code, _, errs := runCLIWith(t, env, "", "version"); code != exitOK || errs != want {
				t.Errorf("exit code %d: %q, want %q", code, errs, want)
			}
		})
	}
}
