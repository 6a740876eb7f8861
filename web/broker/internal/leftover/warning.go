package leftover

import (
	"encoding/base64"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

// warn needs the Remover's mu.
func (q *removal) warn() {
	if q.bound() {
		q.warnedAt = time.Now()
		q.Log.Warn(warningOf([]*removal{q}, (*removal).loggedCommand))
	}
}

// warningOf has the form that source.NoteLeftQueue promises. The command has no backticks around it: pasted with it,
// they would run a part of the virtual host's name.
func warningOf(queues []*removal, command func(*removal) string) string {
	if len(queues) == 0 {
		return ""
	}

	var commands []string
	for _, q := range queues {
		commands = append(commands, command(q))
	}
	subject := fmt.Sprintf("its temporary queue %s. If that queue's node", queues[0].Name)
	object := "the temporary queue"
	if len(queues) > 1 {
		object = "the temporary queues"
		subject = fmt.Sprintf("%d of its temporary queues. If their node", len(queues))
	}
	return "headerglass could not remove " + subject + " is down, your publishers get nacks, although their queues get the messages. " +
		"To end that, unbind " + object + " in the management UI, or run on another node: " + strings.Join(commands, "; ")
}

func (q *removal) command() string {
	option := "-p "
	if strings.HasPrefix(q.VHost, "-") { // rabbitmqctl would take it for an option
		option = "--vhost="
	}
	return "rabbitmqctl delete_queue " + option + shellword.Literal(q.VHost) + " " + shellword.Literal(q.Name)
}

// loggedCommand encodes a virtual host whose quoting would not survive the log. A log escapes double quotes, and pasted
// from there, the rest of a name with an apostrophe would stand outside its quotes.
func (q *removal) loggedCommand() string {
	if command := q.command(); !strings.ContainsAny(command, "\"\\\n") {
		return command
	}
	option := base64.StdEncoding.EncodeToString([]byte("--vhost=" + q.VHost))
	return "echo " + option + " | base64 -d | xargs -0 rabbitmqctl delete_queue " + shellword.Literal(q.Name)
}
