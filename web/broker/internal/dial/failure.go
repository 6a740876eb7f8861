package dial

import (
	"github.com/headerglass/headerglass/fieldtable/source"
)

// The kinds of failures. Package broker exports and describes them.
const (
	KindLogin        source.ErrorKind = "login"
	KindVHost        source.ErrorKind = "vhost"
	KindAccess       source.ErrorKind = "access"
	KindNotFound     source.ErrorKind = source.KindNotFound
	KindLocked       source.ErrorKind = "locked"
	KindPrecondition source.ErrorKind = "precondition"
	KindTimeout      source.ErrorKind = "ack_timeout"
	KindDNS          source.ErrorKind = "dns"
	KindUnreachable  source.ErrorKind = "unreachable"
	KindTLSName      source.ErrorKind = "tls_name"
	KindTLS          source.ErrorKind = "tls"
	KindProtocol     source.ErrorKind = "protocol"
	KindLost         source.ErrorKind = "lost"
	KindClosed       source.ErrorKind = "closed"
	KindInternal     source.ErrorKind = "broker_failed"
	KindNoReplica    source.ErrorKind = "no_replica"
	KindConfig       source.ErrorKind = "configuration"
)

// Failure is what went wrong with a connection, in one plain sentence without credentials. It is not an error,
// so that it cannot reach callers who expect a *broker.Error.
type Failure struct {
	Kind  source.ErrorKind
	Msg   string
	Err   error
	Cause Cause
	// VHostMissing tells a virtual host that does not exist from the other failures of KindVHost.
	VHostMissing bool
	// Cluster is the name with which the broker has greeted, before it refused a virtual host.
	Cluster string
}

// Remedies are the program's words for what cures a failure. The fields mean what those of broker.Remedies mean.
type Remedies struct {
	CAFile, ServerName, NameAPI string
}

func withRemedy(problem, remedy string) string {
	if remedy == "" {
		return problem
	}
	return problem + "; " + remedy
}

// Cause is who ended a connection without giving a reason, as far as can be told.
type Cause uint8

// The causes.
const (
	ByBroker  Cause = iota
	ByNetwork       // it was reset, or fell silent
	ByEither        // it ended otherwise
)
