package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// redactKey is the name of --redact, and its key in a config file.
const redactKey = "redact"

// redaction is the value of --redact, such as authorization,x-api-*. Unlike with other flags, no
// source of patterns overrides another: a pattern that was dropped in silence would leak a secret.
type redaction struct {
	value *archive.Redaction
	lists []string // that value was parsed from
}

// UnmarshalText adds a list of patterns. It refuses a list that names nothing.
func (r *redaction) UnmarshalText(text []byte) error {
	one, err := archive.ParseRedaction(string(text))
	switch {
	case err != nil:
		return err
	case one == nil:
		return errors.New("no pattern given: use a list such as authorization,x-api-*, or leave the flag out")
	case slices.Contains(r.lists, one.String()):
		return nil
	}
	r.lists = append(r.lists, one.String())
	r.value, err = archive.ParseRedaction(strings.Join(r.lists, ","))
	return err
}

// BeforeApply adds the patterns of the environment and the config file, which r holds at this
// point, to those of the command line, with which kong is about to replace r.
func (r *redaction) BeforeApply(ctx *kong.Context, trace *kong.Path) error {
	if !ctx.Value(trace).IsValid() {
		return nil // not on the command line
	}
	given := ctx.Value(trace).Addr().Interface().(*redaction)
	for _, list := range r.lists {
		if err := given.UnmarshalText([]byte(list)); err != nil {
			return err
		}
	}
	return nil
}

// addConfiguredRedaction adds the value of redact in a config file, a string or an array of them.
func addConfiguredRedaction(ctx *kong.Context, value any) error {
	lists, ok := value.([]any)
	if !ok {
		lists = []any{value}
	}
	if len(lists) == 0 {
		return errors.New("no pattern given: remove the key")
	}
	flags := ctx.Flags()
	flag := flags[slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == redactKey })]
	r := flag.Target.Addr().Interface().(*redaction)
	for _, list := range lists {
		text, ok := list.(string)
		if !ok {
			return fmt.Errorf(`%v is not a pattern: use a list such as ["authorization", "x-api-*"]`, list)
		}
		if err := r.UnmarshalText([]byte(text)); err != nil {
			return err
		}
	}
	return nil
}

// redactionOfEnv reads the explorer's variable. Other commands have no --redact, but whoever has set the variable does
// not want those values on the screen, or in a file.
func redactionOfEnv(std stdio) (*archive.Redaction, error) {
	return archive.ParseRedaction(std.env.get("HEADERGLASS_REDACT"))
}

// planRedaction hides every header if the variable is not valid.
func planRedaction(std stdio) *archive.Redaction {
	redaction, err := redactionOfEnv(std)
	if err != nil {
		redaction, _ = archive.ParseRedaction("*") // it cannot fail
	}
	return redaction
}

func checkRedactionOfEnv(std stdio) error {
	if _, err := redactionOfEnv(std); err != nil {
		return usageError{"HEADERGLASS_REDACT is not valid: " + err.Error()}
	}
	return nil
}

// checkRedaction refuses to write a redacted file unasked, because somebody may take it for a backup and purge the queue.
func (c *exportCmd) checkRedaction(std stdio) error {
	if err := checkRedactionOfEnv(std); err != nil {
		return err
	}
	if planRedaction(std) == nil || slices.Contains(c.Accept, source.RiskRedacted) {
		return nil
	}
	return fmt.Errorf("HEADERGLASS_REDACT is set, so the file would lack those values and be no backup: "+
		"add --accept %s, or unset the variable to export whole messages", source.RiskRedacted)
}
