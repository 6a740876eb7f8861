package actions

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

func (c *Choice) redriveCommand() string {
	var more string
	if change := c.Links.State.Convert; change != "" {
		more = " --set " + shellword.Arg(change) + " --trial 5"
	}
	return c.command("redrive", more)
}

// command returns the command line for the filter's matches, with one command for each virtual host. It leaves the
// broker to HEADERGLASS_AMQP, because shells spell variables differently. The selection comes last, so a line that
// was copied in part selects nothing.
func (c *Choice) command(verb, more string) string {
	if c.Command.Dialect != "" {
		more += " --dialect " + c.Command.Dialect
	}
	selection := " --all"
	if c.Command.Filter != "" {
		selection = " -q " + shellword.Arg(c.Command.Filter)
	}

	queues := c.commandQueues()
	vhosts := make([]string, len(queues))
	copy(vhosts, c.Command.VHosts)

	var lines []string
	for _, vhost := range slices.Compact(slices.Sorted(slices.Values(vhosts))) {
		line := "headerglass " + verb
		if vhost != "" && vhost != "/" {
			line += " --vhost " + shellword.Arg(vhost)
		}
		for i, queue := range queues {
			if vhosts[i] == vhost {
				line += " --queue " + shellword.Arg(queue)
			}
		}
		lines = append(lines, line+more+selection)
	}
	return strings.Join(lines, "; ")
}

func (c *Choice) commandQueues() []string {
	if len(c.QueueNames) == 0 {
		return []string{c.Queue}
	}
	return c.QueueNames
}

type encodedValue struct{ flag, text string }

// encodedValues returns what cannot be read in the commands.
func (c *Choice) encodedValues() (values []encodedValue) {
	add := func(flag string, texts ...string) {
		for _, text := range texts {
			if v := (encodedValue{flag, text}); shellword.Encodes(text) && !slices.Contains(values, v) {
				values = append(values, v)
			}
		}
	}

	add("--vhost", c.Command.VHosts...)
	add("--queue", c.commandQueues()...)
	add("--set", c.Links.State.Convert)
	add("-q", c.Command.Filter)
	return values
}
