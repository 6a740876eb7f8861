package snippet

import (
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
)

// again is the language of headerglass publish, which encodes nothing and so is always exact.
const again = "headerglass"

// publishAgain is how headerglass publishes a message again.
func publishAgain(m facts.Message) string {
	const zeros = "# a command argument cannot contain zero bytes: those of the exchange or routing key are omitted\n"
	var b strings.Builder
	b.WriteString("# Publishes byte for byte, without re-encoding. It first prints what it will send, and where.\n")
	b.WriteString("# Download message.zip from this page first.\n")
	if strings.Contains(string(m.Exchange)+string(m.RoutingKey), "\x00") {
		b.WriteString(zeros)
	}
	if len(m.Removed) > 0 {
		b.WriteString("# Redacted values are sent as their placeholder bytes.\n")
	}
	name := ""
	if m.Source != "" {
		name = m.Source + "-"
	}
	b.WriteString(kit.PublishCommand("--exchange", ShellWord(string(m.Exchange)),
		"--routing-key", ShellWord(string(m.RoutingKey)),
		ShellWord(fmt.Sprintf("headerglass-%s%d-message.zip", name, m.Seq))))
	return b.String() + "\n"
}
