package source

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// mostDeadEnds is how many queues a sentence names. One policy can give a wrong exchange to thousands.
const mostDeadEnds = 20

// DeadEnds are the queues whose dead letters reach no queue, by their dead-letter exchange.
type DeadEnds map[string][]string

// Add adds a queue under the name by which the reader knows it.
func (d DeadEnds) Add(exchange, queue string) { d[exchange] = append(d[exchange], queue) }

// Sentences returns one for each exchange.
func (d DeadEnds) Sentences() (sentences []string) {
	for _, exchange := range slices.Sorted(maps.Keys(d)) {
		why := "the exchange " + exchange + " does not exist, or has no binding for them"
		if exchange == "" {
			why = "they go to the default exchange, and no queue is named like their routing key"
		}

		queues := d[exchange]
		names := strings.Join(queues[:min(len(queues), mostDeadEnds)], ", ")
		if more := len(queues) - mostDeadEnds; more > 0 {
			names += " and " + strconv.Itoa(more) + " more"
		}
		sentences = append(sentences, "The dead letters of "+names+" reach no queue: "+why+".")
	}
	return sentences
}
