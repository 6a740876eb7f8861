package broker

import (
	"log/slog"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
	"github.com/headerglass/headerglass/web/history"
)

// Defaults and bounds of [Config].
const (
	DefaultWindow        = 1000
	MaxWindow            = 65535 // prefetch-count is 16 bits wide; 0 would mean no limit
	DefaultHold          = 15 * time.Minute
	DefaultPause         = 10 * time.Second
	DefaultPrefetch      = 1000
	DefaultDialTimeout   = dial.DefaultTimeout
	DefaultCloseTimeout  = 5 * time.Second
	DefaultCopyMaxLength = 10_000
	DefaultCopyMaxBytes  = 64 << 20
)

// Config says what to read, from where and how. The zero value of a field means its default.
type Config struct {
	// URL is amqp://user:password@host:port/vhost, or amqps:// for TLS. The query parameters
	// cacertfile, certfile, keyfile, server_name_indication, auth_mechanism, heartbeat (s) and
	// connection_timeout (ms) are those of RabbitMQ's clients. The URL names several nodes of one
	// cluster as host:port,host:port: the next one is tried when one fails, or has no running
	// replica of a stream.
	URL string
	// VHost replaces that of the URL when not empty.
	VHost string
	// Username and Password replace those of the URL when not empty.
	Username, Password string
	// Reread, if set, is called with a copy of the Config before each dial and each request to the management API,
	// to put rotated credentials into URL, Password and ManagementURL. It must be safe for concurrent use.
	Reread func(*Config) error
	// Tokens, if set, gives OAuth 2 tokens that take the place of the password, also at the management API unless
	// its URL has a login.
	Tokens *Tokens

	// CAFile, CertFile and KeyFile are PEM files, read at every dial so that renewed certificates
	// are picked up. An https ManagementURL uses them too.
	CAFile, CertFile, KeyFile string
	// ServerName is the name that the broker's certificate must have; empty: the host of the URL.
	ServerName string

	// Mode is Peek, the default, Drain, Copy or Stream.
	Mode source.Mode
	// Adaptive makes Peek follow a queue without holding its messages: arrivals are copied or traced, and the
	// backlog is read in passes that requeue at once. It has no effect on a Snapshot.
	Adaptive bool
	// HoldsAlone makes an Adaptive source hold messages, as Peek does, while the queue has no other consumer.
	HoldsAlone bool
	// Queue is what is read. source.Copy without an Exchange copies its bindings, which needs the management API.
	Queue string
	// Exchange and Bindings (routing keys) are for source.Copy. No binding: "#", which reaches
	// everything on a fanout, topic or headers exchange and nothing on a direct one. Where that is refused or of no
	// use, a source that Asks copies the bindings that lead to lasting queues. With KeepsRouting it always begins so.
	Exchange     string
	Bindings     []string
	KeepsRouting bool
	// Requested has such a source begin as after [Consumer.Widen], so that it stores no other message first.
	Requested *source.CopyRequest
	// AllTraffic makes source.Copy show the whole virtual host, which needs the management API.
	AllTraffic bool
	// CopyMaxLength and CopyMaxBytes bound the copy's queue on the broker, in messages and body
	// bytes; its oldest messages are dropped.
	CopyMaxLength, CopyMaxBytes int64
	// Offset is where source.Stream starts: first, last, next (default), an offset, an RFC 3339
	// time, or an age such as 15m or 2d.
	Offset string
	// StreamFilters, in source.Stream, are the values of x-stream-filter-value whose messages are
	// read; none: all messages. StreamUnfiltered adds those without a value.
	StreamFilters    []string
	StreamUnfiltered bool

	// Window bounds what peek holds unacknowledged, 1 to 65,535 messages.
	Window int
	// Scan says when peek reads beyond Window.
	Scan ScanMode
	// Snapshot makes peek requeue everything as soon as it has read all that it may, and read again
	// only after [Consumer.LookOn].
	Snapshot bool
	// CountOnly makes a Snapshot read nothing. Its Pass has the number of ready messages as Read.
	CountOnly bool
	// AwaitIdle makes [Lister.FindDeadLetters] and a Snapshot wait a few seconds for a queue's consumers to leave, as
	// an explorer does that rereads the queue.
	AwaitIdle bool
	// OnPass, if set, is called when a Snapshot has requeued and stored its messages. It must not block.
	OnPass func(source.Pass)
	// Shared, if set, makes a Snapshot wait until no other consumer with the same value reads.
	Shared *SharedConnection
	// Channels is how many channels an action may have open, of which it needs 4. With 0 it uses up to 8, and
	// fewer where the user may have a limit. Only a quorum queue that a nack may reorder takes more than 4.
	Channels int
	// StateDir, if set, remembers the queues that were refused for a message near its delivery limit, so that the
	// next refusal costs that message no delivery. Without it, they are remembered for as long as Hosts or the Consumer.
	// It also tells other readers what this one holds after basic.get.
	StateDir string
	// JournalDir, if set, is the journal of other processes' actions. Their acks are not taken for a worker's.
	JournalDir string
	// OnLastDelivery, if set, is called for each message that its queue will drop when peek requeues it. It must not block.
	OnLastDelivery func()
	// OnDeliveryCount, if set, is told how often the queue has requeued a message before. It must not block.
	OnDeliveryCount func(count int64)
	// Hold is how long peek keeps a message before it gives all of them back. It must stay below
	// the broker's consumer timeout.
	Hold time.Duration
	// Pause is how long peek leaves the queue alone between giving back and looking again. A
	// queue that counts each peek is read again only after [Consumer.LookOn].
	Pause time.Duration
	// Prefetch bounds what is delivered ahead of the acknowledgements in the other modes, 1 to
	// 65,535 messages.
	Prefetch int
	// History stores messages on disk. It must be the Archive's shelf. Drain acknowledges them when
	// they are synced there, and then put into the archive. New loads what it holds into the
	// archive. It belongs to the Consumer until Run returns; who opened it closes it.
	History *history.History
	// AcceptLoss lets drain remove messages although the archive is in memory and there is no
	// history.
	AcceptLoss bool
	// AcceptRedeliveryCount lets peek read queues that count deliveries: quorum queues.
	AcceptRedeliveryCount bool
	// Asks says that the source has a page. It waits for source.AcceptCount where that can lift a refusal.
	Asks bool
	// Prompt, if set, is asked before a Snapshot is refused for a queue in use, or for delayed retry.
	Prompt *Prompt
	// ModeConsents says that the user has chosen the Snapshot as the way to read, which is that consent.
	ModeConsents bool
	// Accept lists the risks that the preflight check lets pass. AcceptLoss and
	// AcceptRedeliveryCount are the same as source.RiskLoss and source.RiskRedeliveryCount here.
	Accept []source.Risk

	// ManagementURL is the HTTP API of RabbitMQ's management plugin,
	// http://[user:password@]host:15672; empty: not asked. Without a user name, that of the AMQP
	// login is used.
	ManagementURL string
	// SeekManagement lets a source without a ManagementURL call [FindManagement] to copy a queue or suggest a name.
	SeekManagement bool
	// Hosts, if set, is shared with the other sources, listers and routers of one explorer.
	Hosts *Hosts

	// Remedies fill in the sentences that say what can be done about something.
	Remedies Remedies

	Archive *archive.Archive
	// Writer takes the messages instead of Archive, for a reader that keeps none. It excludes History.
	Writer Writer
	// Wanted, if set, lets a Snapshot stop early. It returns how many more messages Writer needs at least, or
	// math.MaxInt for all, and how many it has passed over.
	Wanted func() (more, passed int)
	// Logger gets one line for each change of state; nil: none.
	Logger *slog.Logger
	// Name is the connection's name on the broker; empty: "headerglass".
	Name string
	// Version is told to the broker.
	Version string

	Heartbeat time.Duration
	// until the broker is ready to serve: TCP, TLS and the AMQP handshake together
	DialTimeout  time.Duration
	CloseTimeout time.Duration // for giving back and closing
	// ExitOnError makes Run return the first error instead of trying again.
	ExitOnError bool
	// Network, if set, replaces the real one.
	Network *Network

	lasting bool // for tests whose broker cannot tell that its queue is not auto-delete

	refusals   *refusals.Store // set by complete
	namesNoKey bool            // the same: Bindings was empty

	sharesWith *Consumer // of a private queue: the reader of the queue, which has loaded the history
	// traceSuffices lets the copy of a queue run although none of its bindings can be copied.
	traceSuffices bool
}

// listsBindings reports whether a copy cannot begin without the management API.
func (cfg *Config) listsBindings() bool { return cfg.copiesQueue() || cfg.AllTraffic }

// copiesQueue reports whether a copy takes its bindings from Queue.
func (cfg *Config) copiesQueue() bool {
	return cfg.Mode == source.Copy && cfg.Exchange == "" && cfg.Queue != ""
}
