package lake

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// A file has no consumer tags, so the column method has the marks that other files keep in those.
const (
	// reconstructedMethod is for a message from another tool's JSON, which came with none.
	reconstructedMethod = "reconstructed"
	// These precede the method of a message that was in a wrapper of the firehose, or in a tracing log.
	tracedPrefix, loggedPrefix = "traced ", "logged "
)

// methodOf returns the value of the column method.
func methodOf(m archive.Message) string {
	switch tag := m.ConsumerTag(); {
	case m.Logged():
		return loggedPrefix + m.TracedMethod().String()
	case m.Traced():
		return tracedPrefix + m.TracedMethod().String()
	case string(tag) == archive.TracingLogTag:
		return loggedPrefix + m.Method().String()
	case string(tag) == archive.FirehoseTag:
		return tracedPrefix + m.Method().String()
	case wire.IsReconstructed(tag):
		return reconstructedMethod
	}
	return m.Method().String()
}

// parseMethod is the inverse of methodOf.
func parseMethod(value string) (method wire.Method, consumerTag string) {
	if name, ok := strings.CutPrefix(value, loggedPrefix); ok {
		return wire.MethodByName(name), archive.TracingLogTag
	}
	if name, ok := strings.CutPrefix(value, tracedPrefix); ok {
		return wire.MethodByName(name), archive.FirehoseTag
	}
	if value == reconstructedMethod {
		return wire.Deliver, wire.ReconstructedTag
	}
	return wire.MethodByName(value), ""
}

// needsMethod reports whether m would be read back as another kind of message from a file without that column.
func needsMethod(m archive.Message) bool {
	return m.Traced() || m.WasWrapped() || wire.IsReconstructed(m.ConsumerTag())
}
