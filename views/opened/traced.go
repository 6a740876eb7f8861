package opened

import (
	"bytes"
	"cmp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/views/kit"
)

// Wrapper is a message of RabbitMQ's firehose.
type Wrapper struct {
	RoutingKey, Headers, ContentHeader []byte
	// Reached is nil unless the message is of all traffic. There, only an export has the wrapper's bytes.
	Reached *routereport.Reached
}

// isDownloaded reports whether headers.bin and content-header.bin are those of a wrapper. w may be nil.
func (w *Wrapper) isDownloaded() bool { return w != nil && w.Reached == nil }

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
		switch v, ok := table.Get(fact[1]); {
		case fact[1] == "routed_queues" && w.Reached != nil:
			list = append(list, [2]string{"Reached", cmp.Or(kit.ReachedInFull(*w.Reached), "unknown")})
		case ok:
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
	if in.Wrapper.isDownloaded() {
		return len(in.Wrapper.ContentHeader)
	}
	return len(in.Message.ContentHeader)
}
