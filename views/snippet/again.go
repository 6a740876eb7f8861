package snippet

import (
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
)

// again is the language of headerglass publish, which encodes nothing and so is always exact.
const again = "headerglass"

// publishAgain is how headerglass publishes a message again.
func publishAgain(m facts.Message) string {
	var b strings.Builder
	b.WriteString("# Publishes byte for byte, without re-encoding. It first prints what it will send, and where.\n")
	b.WriteString("# Download message.zip from this page first.\n")
	if len(m.Removed) > 0 {
		b.WriteString("# Redacted values are sent as their placeholder bytes.\n")
	}
	name := ""
	if m.Source != "" {
		name = m.Source + "-"
	}

	args := []string{"--exchange", shellword.Arg(string(m.Exchange))}
	if key := string(m.RoutingKey); !shellword.Encodes(key) { // otherwise publish takes it from the file
		args = append(args, "--routing-key", shellword.Arg(key))
	}
	args = append(args, shellword.Arg(fmt.Sprintf("headerglass-%s%d-message.zip", name, m.Seq)))

	b.WriteString(kit.PublishCommand(args...))
	return b.String() + "\n"
}
