package leftover

import (
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

// warn needs the Remover's mu.
func (q *removal) warn() {
	if q.bound() {
		q.Log.Warn(warningOf(q))
	}
}

// warningOf has the form that source.NoteLeftQueue promises. The command has no backticks around it: pasted with it,
// they would run a part of the virtual host's name.
func warningOf(queues ...*removal) string {
	if len(queues) == 0 {
		return ""
	}

	var commands []string
	for _, q := range queues {
		commands = append(commands, q.command())
	}
	subject := fmt.Sprintf("its temporary queue %s. If that queue's node", queues[0].Name)
	if len(queues) > 1 {
		subject = fmt.Sprintf("%d of its temporary queues. If their node", len(queues))
	}
	return "headerglass could not remove " + subject + " is down, your publishers get nacks, although their queues get the messages. " +
		"To end that, run on another node: " + strings.Join(commands, "; ")
}

func (q *Queue) command() string {
	option := "-p "
	if strings.HasPrefix(q.VHost, "-") { // rabbitmqctl would take it for an option
		option = "--vhost="
	}
	return "rabbitmqctl delete_queue " + option + shellword.Literal(q.VHost) + " " + shellword.Literal(q.Name)
}
