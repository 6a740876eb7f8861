package broker

import (
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// The kinds of errors.
const (
	KindLogin    source.ErrorKind = dial.KindLogin    // user name, password or certificate refused
	KindVHost    source.ErrorKind = dial.KindVHost    // virtual host missing or not open to the user
	KindAccess   source.ErrorKind = dial.KindAccess   // the user lacks a permission
	KindNotFound source.ErrorKind = dial.KindNotFound // queue or exchange missing
	// queue is exclusive to another connection, or has an exclusive consumer
	KindLocked source.ErrorKind = dial.KindLocked
	// the broker will not do this with this queue
	KindPrecondition source.ErrorKind = dial.KindPrecondition
	KindTimeout      source.ErrorKind = dial.KindTimeout // the broker's consumer timeout ran out
	KindCancelled    source.ErrorKind = "cancelled"      // the broker cancelled the consumer
	// the mode does not fit the queue, or would harm it
	KindQueueType   source.ErrorKind = "queue_type"
	KindDNS         source.ErrorKind = dial.KindDNS         // host name unknown
	KindUnreachable source.ErrorKind = dial.KindUnreachable // nothing listens, or no route
	KindTLSName     source.ErrorKind = dial.KindTLSName     // the certificate is for another name
	KindTLS         source.ErrorKind = dial.KindTLS         // any other trouble with TLS
	// not an AMQP 0-9-1 broker, or one that breaks the protocol
	KindProtocol source.ErrorKind = dial.KindProtocol
	KindLost     source.ErrorKind = dial.KindLost     // the connection broke
	KindClosed   source.ErrorKind = dial.KindClosed   // the broker closed the connection
	KindInternal source.ErrorKind = dial.KindInternal // the broker closed it for a fault of its own
	// the broker fails while it delivers a certain message
	KindUndeliverable source.ErrorKind = "undeliverable"
	// no running replica of a stream to read from
	KindNoReplica   source.ErrorKind = dial.KindNoReplica
	KindHistoryFull source.ErrorKind = "history_full" // the history has reached its bound
	KindHistory     source.ErrorKind = "history"      // the history cannot be written
	// messages arrive faster than they can be written
	KindHistoryBehind source.ErrorKind = "history_behind"
	KindConfig        source.ErrorKind = dial.KindConfig // the configuration cannot work
)

// Error is a failure in one plain sentence for an operator. Its text carries no credentials.
type Error struct {
	Kind source.ErrorKind
	Msg  string
	Err  error

	stops bool // trying again would harm the queue
	cause dial.Cause
	// overQuota is set on our own refusal at a limit. The broker was not asked, so trying again costs nothing.
	overQuota bool
	// unconsented is set on the refusal of a read that needs consent.
	unconsented bool
	// awaitsConsent is set on a refusal that is no outage: see Consumer.awaitsConsent.
	awaitsConsent bool
	suggested     bool // Msg has what was probably meant, if anything was found
}

func (e *Error) Error() string { return e.Msg }
func (e *Error) Unwrap() error { return e.Err }

// refused reports whether the broker or the configuration said no: trying again soon is of no use.
func (e *Error) refused() bool {
	switch e.Kind {
	case KindLost, KindClosed, KindInternal, KindUnreachable, KindCancelled, KindTimeout, KindHistoryBehind,
		KindNoReplica:
		return false
	}
	return true
}

// final reports whether trying again would harm the queue or could not work at all.
func (e *Error) final() bool { return e.Kind == KindQueueType || e.stops }

func configError(err error) *Error { return &Error{Kind: KindConfig, Msg: err.Error(), Err: err} }

func errorOf(f *dial.Failure) *Error {
	return &Error{Kind: f.Kind, Msg: f.Msg, Err: f.Err, cause: f.Cause}
}

// explain puts an error on an open connection into words, unless it is in words already. subject names what
// the connection was used for, such as: queue "orders".
func explain(socket *dial.Socket, subject string, err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return errorOf(socket.Explain(subject, err))
}

// target names what is read.
func (c *Consumer) target() string {
	if c.cfg.AllTraffic {
		return fmt.Sprintf("the traffic of virtual host %q", c.dialer.VHost())
	}
	if c.cfg.Mode == source.Copy && !c.cfg.copiesQueue() {
		return fmt.Sprintf("exchange %q", c.cfg.Exchange)
	}
	return fmt.Sprintf("queue %q", c.cfg.Queue)
}
