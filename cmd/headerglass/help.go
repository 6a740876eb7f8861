package main

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/nearest"
	"github.com/headerglass/headerglass/static/manual"
)

type helpCmd struct {
	Page string `arg:"" optional:"" default:"index" help:"Page of the manual; without it, the list of pages."`
}

// Run prints a page of the manual, or the flags of a command that has no page of its name.
func (c *helpCmd) Run(kctx *kong.Context, std stdio) error {
	name := strings.ReplaceAll(strings.ToLower(strings.TrimSuffix(c.Page, ".md")), " ", "-")
	if page, ok := manual.Markdown(name); ok {
		render := wrapPage
		if isTerminal(std.out) {
			render = plainPage
		}
		_, err := fmt.Fprint(std.out, render(string(forTerminal(page)), textWidth(std.out)))
		return err
	}
	if slices.ContainsFunc(kctx.Model.Children, func(n *kong.Node) bool { return n.Name == name }) {
		return printUsage(kctx.Kong, name)
	}
	return usageError{fmt.Sprintf("the manual has no page %q; did you mean %q? headerglass help lists the pages",
		c.Page, nearest.To(name, manual.Names()))}
}

// forTerminal removes the lines of a page that are only a comment or a picture.
func forTerminal(page []byte) []byte {
	const (
		comment = `<!--.*-->\n`
		picture = `!\[[^\]]*\]\([^)]*\)\n\n?`
	)

	return regexp.MustCompile(`(?m)^(`+comment+`|`+picture+`)`).ReplaceAll(page, nil)
}

// printUsage prints the usage of a command, or of the program if there is none.
func printUsage(parser *kong.Kong, command ...string) error {
	_, _ = parser.Parse(append(command, "--help")) // it prints, and then misses required arguments
	return nil
}

const (
	exampleBroker = "amqp://user:password@broker" // #nosec G101 -- placeholders
	exampleURL    = exampleBroker + "/vhost"
)

// examples returns the command lines that follow a command's usage line. The empty name stands for
// the program.
func examples(command string) []string {
	return map[string][]string{
		"": {"demo", exampleBroker, exampleURL + " orders.dlq", "help getting-started"},
		"serve": {
			exampleURL + " orders.dlq",
			exampleURL + " orders.dlq --mode drain --history ./history",
			exampleURL + " --exchange orders --binding 'order.#' --accept mandatory",
		},
		"demo":   {"demo", "demo --single --rate 1000"},
		"replay": {"replay export.zip", "replay ./history", "replay --single monday.jsonl tuesday.jsonl"},
		"relay": {
			"relay --amqp amqp://broker:5672",
			"relay --amqp amqp://broker:5672 --listen-amqp 127.0.0.1:5673 --history ./history",
		},
		"query": {
			"query " + exampleURL + " orders.dlq --failures",
			"query " + exampleURL + " orders.dlq -q 'tenant = acme' --count",
			"query export.zip --top tenant",
		},
		"export": {
			"export " + exampleURL + " orders.dlq --out backup.jsonl",
			"export ./history --out all.parquet",
			"export export.zip -q 'retries > 2' --cols tenant,retries --out retried.csv",
		},
		"publish": {
			"publish " + exampleURL + " --exchange orders --dry-run export.zip",
			"publish " + exampleURL + " --to test.queue export.zip",
		},
		"redrive": {
			"redrive " + exampleURL + " orders.dlq -q '$failure.reason = rejected' --dry-run",
			"redrive " + exampleURL + " orders.dlq -q 'tenant = acme' --set retries=0",
		},
		"move": {
			"move " + exampleURL + " orders.dlq -q 'tenant = acme' --to test.queue",
			"move " + exampleURL + " orders.dlq --all --limit 1 --to test.queue",
		},
		"delete": {
			"delete " + exampleURL + " orders.dlq -q '$failure.reason = expired'",
			"delete " + exampleURL + " orders.dlq --all --dry-run",
		},
		"journal":    {"journal", "journal last"},
		"restore":    {"restore " + exampleURL + " last --dry-run", "restore " + exampleURL + " last"},
		"decode":     {"decode headers.bin", "decode --dialect qpid-java --format json headers.bin"},
		"version":    {"version", "--version"},
		"help":       {"help", "help filters"},
		"completion": {"completion bash > ~/.local/share/bash-completion/completions/headerglass", "completion fish | source"},
		"man":        {"man > headerglass.1", "man | man -l -"},
	}[command]
}

// help prints a command's usage line, its examples, and then what it does and its flags. It changes the parser's model,
// which is of no use once help has been printed.
func help(options kong.HelpOptions, ctx *kong.Context) error {
	node := cmp.Or(ctx.Selected(), ctx.Model.Node)
	variables := aboutEnv(node)
	ctx.Model.HelpFlag.Help = "Show the common flags (-h), or all flags (--help)."

	command := ""
	if ctx.Selected() != nil {
		command = node.Name
		putCommonFlagsFirst(node)
		spellAsInManual(node)
	}

	out := ctx.Stdout
	var text strings.Builder
	ctx.Stdout = &text
	err := kong.DefaultHelpPrinter(options, ctx)
	ctx.Stdout = out
	if err != nil {
		return err
	}

	usage, rest, _ := strings.Cut(text.String(), "\n")
	usage += urlUsage(ctx.Selected()) + "\n" + exampleSection(command)

	// kong has no options for these: it writes --flag=VALUE, and points to --help.
	rest = regexp.MustCompile(`(?m)^( {2}(?:-\w, | {4})?--[\w-]+)=`).ReplaceAllString(rest, "$1 ")
	rest = regexp.MustCompile(`(?m)^Run ".*\n`).ReplaceAllString(rest, aboutCommandHelp)

	_, err = io.WriteString(out, usage+rest+variables)
	return err
}

// putCommonFlagsFirst moves the flags of -h to a group of their own.
func putCommonFlagsFirst(command *kong.Node) {
	var common []*kong.Flag
	for _, row := range commonFlags(command.Name) {
		f := findFlag(command, strings.TrimSuffix(strings.Fields(row)[0], ","))
		f.Group = &kong.Group{Key: commonFlagsTitle, Title: commonFlagsTitle}
		common = append(common, f)
	}

	others := slices.DeleteFunc(slices.Clone(command.Flags), func(f *kong.Flag) bool { return slices.Contains(common, f) })
	for _, f := range others { // kong prints flags without a group first
		f.Group = cmp.Or(f.Group, &kong.Group{Key: "other", Title: "Other flags:"})
	}
	command.Flags = slices.Concat(common, others)
}

// spellAsInManual makes kong print "-q, --filter" for "-q, --q", and "RISK" for "RISK,...". The flags no longer parse
// as before.
func spellAsInManual(node *kong.Node) {
	const noSeparator = -1

	eachFlag(node, func(f *kong.Flag) {
		switch f.Name {
		case "q":
			f.Name = "filter"
		case "accept":
			f.Tag.Sep = noSeparator
		}
	})
}

// urlUsage returns the second usage line of a command that takes a URL. nil stands for the program.
func urlUsage(command *kong.Node) string {
	const program = "\n       headerglass "
	switch {
	case command == nil || command.Name == "serve":
		return program + "URL [QUEUE] [flags]"
	case findFlag(command, "--queue") != nil:
		return program + command.Name + " URL [QUEUE] [flags]"
	case findFlag(command, "--amqp") != nil:
		return program + command.Name + " URL" + strings.TrimPrefix(command.Summary(), command.Name)
	}
	return ""
}

func exampleSection(command string) string {
	const program = "\n  headerglass "
	return "\nExamples:" + program + strings.Join(examples(command), program) + "\n"
}

// aboutEnv ends a command's help by saying which of its flags have variables.
func aboutEnv(command *kong.Node) string {
	const rule = "\nFlags can also be set in the environment: " + envPrefix + "_QUEUE is --queue.\n"
	if without := flagsWithoutVariable(command); len(without) > 0 && command.Parent != nil {
		return rule + "These are never read from it: " + strings.Join(without, ", ") + ".\n"
	}
	return rule
}

func flagsWithoutVariable(command *kong.Node) (names []string) {
	for _, f := range command.Flags {
		// publish reads this variable itself, because it may also hold the risks of serve.
		if command.Name == "publish" && f.Name == "accept" {
			continue
		}

		if len(f.Envs) == 0 || f.Envs[0] == "-" {
			names = append(names, flagSpelling(f))
		}
	}
	return names
}

// configuredByEnv reports whether the environment says what serve should read.
func configuredByEnv(env environment) bool {
	return slices.ContainsFunc([]string{"QUEUE", "STREAM", "SUPER_STREAM", "EXCHANGE", "CONFIG", "PICK", "DEAD_LETTERS"},
		func(name string) bool { return env.get(envPrefix+"_"+name) != "" })
}
