package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"
	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/nearest"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/sources"
)

// configFile is the name of a TOML file: [[source]] tables with the flags of a source as keys, and
// flags of the command at the top.
type configFile string

// config is what such a file holds.
type config struct {
	top     map[string]any
	sources []map[string]any
	spool   spoolKeys // of top
}

func (f configFile) read() (config, error) {
	b, err := spelled.ReadFile(string(f), maxSettingsMiB)
	if err != nil {
		return config{}, usageError{"--config: " + err.Error()}
	}
	c := config{top: make(map[string]any)}
	if err := toml.Unmarshal(b, &c.top); err != nil {
		return config{}, f.wrong(tomlError(err, b))
	}
	if tables, ok := c.top["source"]; ok {
		if c.sources, ok = tables.([]map[string]any); !ok {
			return config{}, f.wrong("source must be a table: put [[source]] above its keys")
		}
		delete(c.top, "source")
	}
	if c.top, c.spool, err = cutSpoolKeys(c.top, spoolKeys{}); err != nil {
		return config{}, f.wrong(err.Error())
	}
	return c, nil
}

func (f configFile) wrong(why string) error {
	return usageError{fmt.Sprintf("--config %s: %s", f, why)}
}

// BeforeResolve gives the flags of the command the values at the top of the file. Flags on the
// command line and in the environment win, except that redact adds to them.
func (f configFile) BeforeResolve(ctx *kong.Context, trace *kong.Path, env environment) error {
	f, _ = ctx.FlagValue(trace.Flag).(configFile)
	c, err := f.read()
	if err != nil {
		return err
	}
	if serve, ok := ctx.Selected().Target.Addr().Interface().(*serveCmd); ok {
		serve.spool = c.spool
	}
	var names []string
	for _, p := range ctx.Path {
		for _, flag := range p.Flags {
			names = append(names, flag.Name)
		}
	}
	if err := f.known("", c.top, names); err != nil {
		return err
	}
	ctx.AddResolver(kong.ResolverFunc(func(_ *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
		if flag.Name == redactKey {
			return nil, nil // added below, not overridden
		}
		if _, value := env.ofFlag(flag); value != "" {
			return nil, nil
		}
		value, ok := c.top[flag.Name]
		if !ok {
			return nil, nil
		}
		switch value.(type) {
		case int64, float64, time.Time: // as on the command line, so that it is parsed and refused alike
			return flagText(value), nil
		}
		return value, nil
	}))
	if patterns, ok := c.top[redactKey]; ok {
		if err := addConfiguredRedaction(ctx, patterns); err != nil {
			return f.wrong(redactKey + ": " + err.Error())
		}
	}
	return nil
}

// tomlError describes a syntax error. The parser quotes what it found, so its words are left out
// where that may be part of a secret, such as a password without quotes.
func tomlError(err error, file []byte) string {
	e, ok := errors.AsType[toml.ParseError](err)
	if !ok {
		return err.Error()
	}
	key := e.LastKey[strings.LastIndex(e.LastKey, ".")+1:]
	lines := strings.Split(string(file), "\n")
	if !isSecretFlag(key) && e.Position.Line >= 1 && e.Position.Line <= len(lines) {
		key, _, _ = strings.Cut(lines[e.Position.Line-1], "=")
		key = strings.Trim(key, " \t\"'")
	}
	if !isSecretFlag(key) {
		return err.Error()
	}
	return fmt.Sprintf("line %d: %s is not valid TOML: give the key once, with its value in single quotes",
		e.Position.Line, key)
}

// known refuses keys that are no flags, and names the nearest that is.
func (f configFile) known(where string, table map[string]any, names []string) error {
	for _, key := range slices.Sorted(maps.Keys(table)) {
		if !slices.Contains(names, key) {
			return f.wrong(fmt.Sprintf("%sunknown key %q; did you mean %q?", where, key, nearest.To(key, names)))
		}
	}
	return nil
}

// readings are the sources of the file. What the top of the file says of sources holds for each,
// and so do the flags of the command line, which win. complete is called with the flags of each table.
func (f configFile) readings(
	kctx *kong.Context, env environment, complete func(*sourceFlags),
) (list []supervisor.Spec, err error) {
	c, err := f.read()
	if err != nil {
		return nil, err
	}
	for i, table := range c.sources {
		where := fmt.Sprintf("source %d: ", i+1)
		name, _ := table["name"].(string)
		if name != "" {
			where = fmt.Sprintf("source %q: ", name)
		}
		some, err := f.reading(where, name, table, c, kctx, env, complete)
		if err != nil {
			return nil, err
		}
		list = append(list, some...)
	}
	return list, nil
}

func (f configFile) reading(
	where, name string, table map[string]any, file config, kctx *kong.Context, env environment, complete func(*sourceFlags),
) ([]supervisor.Spec, error) {
	var flags struct{ sourceFlags }
	parser, err := newParser(&flags, env)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, flag := range parser.Model.Flags {
		names = append(names, flag.Name)
	}
	table, spool, err := cutSpoolKeys(table, file.spool)
	if err != nil {
		return nil, f.wrong(where + err.Error())
	}
	if err := f.known(where, table, append(names, "name")); err != nil {
		return nil, err
	}
	what := []string{"queue", "stream", "super-stream", "exchange", "traffic"}
	var args []string
	for _, key := range names {
		value, ok := table[key]
		if !ok && !slices.Contains(what, key) {
			value, ok = file.top[key]
		}
		if ok {
			args = append(args, asFlags(key, value)...)
		}
	}
	_, err = parser.Parse(args)
	if secrets, ok := kctx.Stderr.(*scrubber); ok {
		secrets.learnArgs(args)
		secrets.learnFlags(parser.Model.Node)
	}
	if err != nil {
		return nil, f.wrong(where + err.Error())
	}
	for _, given := range kctx.Path {
		if given.Flag == nil || given.Resolved || slices.Contains(what, given.Flag.Name) {
			continue
		}
		for _, flag := range parser.Model.Flags {
			if flag.Name == given.Flag.Name && flag.Name != "help" {
				flag.Target.Set(given.Flag.Target)
			}
		}
	}
	flags.spool = spool
	_, flags.modeGiven = table["mode"]
	_, flags.holdGiven = table["hold"]
	complete(&flags.sourceFlags)
	if err := flags.check(); err != nil {
		return nil, f.wrong(where + err.Error())
	}
	list := flags.readings()
	if name == "" {
		return list, nil
	}
	if len(list) != 1 {
		return nil, f.wrong(fmt.Sprintf("%sname requires exactly one source, but this table has %d", where, len(list)))
	}
	if s := list[0].Search; s != nil {
		return nil, f.wrong(fmt.Sprintf("%sname requires exactly one source, but %s can match several", where, s.What))
	}
	if list[0].Name = name; name != sources.Name(name) {
		return nil, f.wrong(where + "a name may contain only letters, digits and -._, all of them ASCII")
	}
	return list, nil
}

// asFlags is a key with its value as on the command line.
func asFlags(key string, value any) (args []string) {
	if all, ok := value.([]any); ok {
		for _, one := range all {
			args = append(args, asFlags(key, one)...)
		}
		return args
	}
	return []string{"--" + key + "=" + flagText(value)}
}

func flagText(value any) string {
	if at, ok := value.(time.Time); ok { // the parser has put one without an offset into the local zone
		return at.Format(time.RFC3339Nano)
	}
	return fmt.Sprint(value)
}
