package contract

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// redrivePrefix starts the name of every header that a redrive adds.
const redrivePrefix = "x-headerglass-"

// addedInTransit reports whether RabbitMQ or a redrive adds a header. Such headers are left out unless a contract names
// them, so that a closed schema does not refuse every dead letter.
func addedInTransit(header string) bool {
	return strings.HasPrefix(header, redrivePrefix) || slices.Contains(brokerHeaders(), header)
}

func brokerHeaders() []string {
	return []string{
		"x-death", "x-first-death-exchange", "x-first-death-queue", "x-first-death-reason",
		"x-last-death-exchange", "x-last-death-queue", "x-last-death-reason", "x-delivery-count", "x-acquired-count",
		"x-stream-offset", "x-received-from", "x-shovelled", "x-shovelled-timestamp", "timestamp_in_ms", "x-routed-by",
		"x-opt-rabbitmq-received-time", "x-opt-rabbitmq-sent-time",
	}
}

// noteNamedHeaders records which of the headers that are added in transit the text of a document names.
func (c *Contract) noteNamedHeaders(text []byte) {
	for _, header := range brokerHeaders() {
		if bytes.Contains(text, []byte(header)) {
			c.named[header] = true
		}
	}
	for _, header := range regexp.MustCompile(redrivePrefix+`[\w-]+(\.[\w-]+)*`).FindAll(text, -1) {
		c.named[string(header)] = true
	}
}
