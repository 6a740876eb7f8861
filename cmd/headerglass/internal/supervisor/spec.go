package supervisor

import (
	"io"
	"net"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/relay"
)

// Spec describes a source. Exactly one of Broker, Relay, Files, Stored and Search is set.
type Spec struct {
	// Name is what URLs call the source; see sources.Name. If empty, it is derived from what is read.
	Name string

	// Broker reads a queue, a stream or an exchange. The Supervisor fills in Archive, History, Hosts,
	// Logger and Version.
	Broker *broker.Config
	// Relay forwards the connections that Listener accepts. The Supervisor fills in Archive, History
	// and Logger.
	Relay    *relay.Config
	Listener net.Listener
	// Files are exports or captures, which are read one after the other into one source.
	Files []string
	// Stdin, if set, is read for the file "-". The Supervisor closes it to interrupt a read.
	Stdin io.ReadCloser
	// MayBeEmpty makes a file without messages, such as the export of an empty queue, a warning instead of an error.
	MayBeEmpty bool
	// Needed says how much of each file is read.
	Needed capture.Needed
	// Stored is the directory of a history or the file of a spool, which is opened read-only.
	Stored string
	// Search finds queues while the Supervisor runs, and starts a source for each.
	Search *Search

	// History stores the messages of Broker or Relay on disk.
	History History
	// Alone marks the command's only source. Its failure ends Run, and its log lines omit its name.
	Alone bool
	// Demo marks the built-in broker, whose port changes and whose messages need no protection.
	Demo bool
	// Appeared marks a queue that a search has found only after its first round, so that its messages are recent.
	Appeared bool
	// For ends reading after this time, and keeps what was read. 0 means no limit.
	For time.Duration
	// Status, if set, changes what the source reports about itself.
	Status func(source.Status) source.Status

	// whileShown counts For from when the source's last page closed.
	whileShown bool

	rule *broker.DeadLetterRule // nil: every message counts
	// backlog is what the queue held when a search for dead letters found it.
	backlog action.Backlog
	// rereads is set for a queue that a search for dead letters has found.
	rereads bool
}

// History says where and how long messages are stored. The zero value stores nothing.
type History struct {
	// Dir has a subdirectory for each source. All running sources in it share MaxBytes.
	Dir      string
	MaxBytes int64
	// MaxAge is the age limit, or 0 for none. If it is nil, the default applies, but not to drained
	// messages.
	MaxAge *time.Duration
	// DropOldest deletes the oldest messages at MaxBytes even if they were drained.
	DropOldest bool
	// IndexBodies adds the words of bodies to the index.
	IndexBodies bool
	// KeepAll protects messages at MaxBytes in every mode as if they were drained.
	KeepAll bool
}
