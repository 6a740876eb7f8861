package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// WatermillUUID is a header of every message that Watermill publishes, unless the application has renamed it.
const WatermillUUID = "_watermill_message_uuid"

// PublisherOf returns "symfony" or "watermill" for a message of that framework, failed or not, and otherwise "".
func PublisherOf(m archive.Message) string {
	encoded, _ := m.HeaderTable()
	headers := fieldtable.View(encoded, fieldtable.Lenient())
	if failure.IsSymfonyJob(headers, m.Body()) {
		return "symfony"
	}
	if _, ok := headers.Get(WatermillUUID); ok {
		return "watermill"
	}
	return ""
}
