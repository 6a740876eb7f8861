package main

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func TestScrubber_ErrorsShowNoPassword(t *testing.T) {
	t.Parallel()
	const url = "amqp://ann:zq7x@127.0.0.1:1/" // #nosec G101 -- a made-up password
	config := func(text string) []string { return []string{"--config", writeConfig(t, text)} }
	for _, tt := range []struct {
		name, env string
		args      []string
		want      string
	}{
		{"begins with @", "", []string{"--amqp-password", "@zq7x"}, "names a file"},
		{"begins with @ in the environment", "@zq7x", []string{"serve"}, "HEADERGLASS_AMQP_PASSWORD"},
		{"short, in the environment", "@zq", []string{"serve"}, "names a file"},
		{"begins with @ in a config", "", config("[[source]]\nqueue='q'\namqp-password='@zq7x'"), "names a file"},
		{"begins with a dash", "", []string{"--amqp-password", "-zq7x"}, "--amqp-password"},
		{"split at a space", "", []string{"--amqp-password", "my", "zq7x"}, "in quotes"},
		{"stray URL", "", []string{"version", url}, "amqp://ann:***@127.0.0.1:1/"},
		{"stray URL with odd characters", "", []string{"version", "amqp://ann:a/\"b @\tzq@h"}, "ann:***@h"},
		{"stray URL without a scheme", "", []string{"serve", "ann:zq@h"}, "ann:PASSWORD@h"},
		{"URL as a file", "", []string{"replay", url}, "ann:***@"},
		{"URL as a path", "", []string{"--ca-file", url}, "ann:***@"},
		{"URL as a number", "", []string{"--window=" + url}, "ann:***@"},
		{"URL after a bare flag", "", []string{"demo", "--single", url}, "ann:***@"},
		{"URL as another key", "", config("window = '" + url + "'"), "ann:***@"},
		{"no quotes in a config", "", config("amqp-password = zqzq"), "line 1: amqp-password"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			env := environment{"HEADERGLASS_AMQP_PASSWORD=" + tt.env}
			code, out, errs := runCLIWith(t, env, "", tt.args...)
			if code != exitUsage || !strings.Contains(errs, tt.want) || strings.Contains(out+errs, "zq") {
				t.Errorf("exit code %d: %s%s, want %q", code, out, errs, tt.want)
			}
		})
	}
}

func TestScrubber_LogShowsNoSecretFromAFile(t *testing.T) {
	t.Parallel()
	const password = `p"ss/wörd<1>` // #nosec G101 -- a made-up password
	dir := t.TempDir()
	args := []string{
		"--amqp-password=@" + writeFile(t, filepath.Join(dir, "password"), password+"\n"),
		"--config", writeConfig(t, "[[source]]\nqueue='q'\namqp='@"+
			writeFile(t, filepath.Join(dir, "url"), "amqp://ann:4711@h")+"'"),
	}
	var c cli
	var out bytes.Buffer
	s := newScrubber(&out, args, nil)
	parser, err := newParser(&c, nil, kong.Writers(s, s))
	if err != nil {
		t.Fatal(err)
	}
	ctx, err := parser.Parse(args)
	if err == nil {
		_, err = c.Serve.Config.readings(ctx, nil, func(*sourceFlags) {})
	}
	if err != nil {
		t.Fatal(err)
	}
	s.learnFlags(parser.Model.Node)
	slog.New(slog.NewJSONHandler(s, nil)).Info("refused "+password, "n", 4711, "error", "not 4711, but a4711")
	var line struct {
		Msg, Error string
		N          int
	}
	if err := json.Unmarshal(out.Bytes(), &line); err != nil ||
		line.Msg != "refused ***" || line.Error != "not ***, but a4711" || line.N != 4711 {
		t.Errorf("%s, %v", &out, err)
	}
	out.Reset()
	slog.New(slog.NewTextHandler(s, nil)).Info("refused "+password, "as", "guest", "at", "amqp://guest@h/")
	if !strings.HasSuffix(out.String(), `msg="refused ***" as=guest at=amqp://guest@h/`+"\n") {
		t.Error(out.String())
	}
}

func TestScrubber_KnowsEverySecretFlag(t *testing.T) {
	t.Parallel()
	parser, err := newParser(&cli{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	eachFlag(parser.Model.Node, func(f *kong.Flag) {
		if _, ok := f.Target.Interface().(secret); ok && !isSecretFlag(f.Name) {
			t.Errorf("--%s has the type secret, but isSecretFlag does not know it", f.Name)
		}
	})
}
