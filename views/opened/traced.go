package opened

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
)

// Wrapper is a message of RabbitMQ's firehose.
type Wrapper struct{ RoutingKey, Headers, ContentHeader []byte }

func (w *Wrapper) title() string {
	if bytes.HasPrefix(w.RoutingKey, []byte("deliver.")) {
		return "Traced when it was delivered"
	}
	return "Traced when it was published"
}

// facts returns the label and the text of what the wrapper says about its message.
func (w *Wrapper) facts() (list [][2]string) {
	table := fieldtable.View(w.Headers, fieldtable.Lenient())
	if queue, ok := bytes.CutPrefix(w.RoutingKey, []byte("deliver.")); ok {
		list = append(list, [2]string{"From queue", string(queue)})
	}
	for _, fact := range [...][2]string{
		{"User", "user"}, {w.routeLabel(), "routed_queues"}, {"Connection", "connection"}, {"Channel", "channel"}, {"Node", "node"},
	} {
		if v, ok := table.Get(fact[1]); ok {
			list = append(list, [2]string{fact[0], factText(v)})
		}
	}
	return list
}

// routeLabel names routed_queues. For the default exchange, RabbitMQ lists the routing key without looking for the queue.
func (w *Wrapper) routeLabel() string {
	if string(w.RoutingKey) == "publish." {
		return "Addressed to (may not exist)"
	}

	return "Routed to"
}

func factText(v fieldtable.Value) string {
	const most = 400
	text, isText := v.Text()
	if queues, ok := v.Array(); ok {
		for s := queues.Scan(); len(text) < most && s.Next(); {
			name, _ := s.Value().Text()
			text = append(append(text, ", "...), name...)
		}
		if text = bytes.TrimPrefix(text, []byte(", ")); len(text) == 0 {
			return "no queue"
		}
	} else if !isText {
		text = v.AppendText(nil)
	}
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}

// contentHeaderBytes is the size of the content header that can be downloaded.
func (in *Opened) contentHeaderBytes() int {
	if in.Wrapper != nil {
		return len(in.Wrapper.ContentHeader)
	}
	return len(in.Message.ContentHeader)
}
