package action

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// failures reads what messages record of their failures. Several rules ask about the message that is being planned,
// so that one is read only once.
type failures struct {
	scratch query.Scratch

	planned []byte // the content header of that message, or nil
	isRead  bool
	failure *query.Failure
}

// plan begins with a message, or ends with nil. Its bytes must stay as they are until then.
func (f *failures) plan(header []byte) {
	f.planned = header
	f.isRead = false
}

// of returns a failure that the caller may change, or nil.
func (f *failures) of(m archive.Message, d *fieldtable.Dialect) *query.Failure {
	header := m.Header().Payload()
	if len(header) == 0 || len(f.planned) == 0 || &header[0] != &f.planned[0] {
		_, failure := f.scratch.TimeAndFailure(m, d)
		return failure
	}

	if !f.isRead {
		_, f.failure = f.scratch.TimeAndFailure(m, d)
		f.isRead = true
	}
	if f.failure == nil {
		return nil
	}
	return new(*f.failure)
}
