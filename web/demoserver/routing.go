package demoserver

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// BindExchange binds one exchange to another. Both must exist.
func (s *Server) BindExchange(destination, source, key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bind(binding{exchange: source, key: key, toExchange: destination})
}

// BindHeader binds a queue to a headers exchange, for messages in which a header is this string. Both must exist.
func (s *Server) BindHeader(queue, exchange, header, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bind(binding{exchange: exchange, queue: queue, header: header, text: text})
}

// route returns the queues that a message goes to. The caller holds mu.
func (s *Server) route(exchange, key string, m Message) (queues []string) {
	if exchange == "" {
		if s.queues[key] != nil {
			return []string{key}
		}
		return nil
	}

	exchanges := []string{cmp.Or(s.implied[exchange], exchange)}
	for i := 0; i < len(exchanges); i++ {
		for _, b := range s.bindings {
			switch {
			case b.exchange != exchanges[i], !b.matches(s.kinds[b.exchange], key), !b.matchesHeaders(m):
			case b.toExchange == "" && !slices.Contains(queues, b.queue):
				queues = append(queues, b.queue)
			case b.toExchange != "" && !slices.Contains(exchanges, b.toExchange):
				exchanges = append(exchanges, b.toExchange)
			}
		}
	}
	return queues
}

func (b binding) matchesHeaders(m Message) bool {
	if b.header == "" {
		return true
	}

	table, _ := wire.ViewContentHeader(m.Header).HeaderTable()
	value, _ := fieldtable.View(table, fieldtable.RabbitMQ()).Get(b.header)
	text, isText := value.Text()
	return isText && string(text) == b.text
}
