package dial

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// phase is what was being done when an error came.
type phase uint8

const (
	phaseDial phase = iota
	phaseTLS
	phaseHandshake
	phaseRun
)

// explain turns an error into words. subject names what the connection was used for.
func (d *Dialer) explain(p phase, subject string, err error, seen evidence) *Failure {
	// In the handshake, what a close means depends on the step: see handshake.refine.
	if reply, ok := errors.AsType[*amqp.Error](err); seen.closed != nil && p != phaseHandshake && (!ok || !reply.Server) {
		err = seen.closed
	}
	kind, msg := d.sentence(p, subject, err, seen)
	return &Failure{Kind: kind, Msg: msg, Err: err, Cause: causeOf(kind, seen.err), VHostMissing: kind == KindVHost && saysNoVHost(err)}
}

// saysNoVHost reports whether a refusal in the handshake means that the virtual host does not exist.
func saysNoVHost(err error) bool {
	reply, ok := errors.AsType[*amqp.Error](err)
	if !ok || !reply.Server {
		return false
	}
	return reply.Code == amqp.NotFound || (strings.Contains(reply.Reason, "not found") && !refusesUser(reply))
}

// refusesUser reports whether the user has no access to the virtual host.
// At a connection limit, RabbitMQ begins with the same words as for a missing permission.
func refusesUser(reply *amqp.Error) bool {
	return strings.Contains(reply.Reason, "refused for user") && !strings.Contains(reply.Reason, "connection limit")
}

func causeOf(kind source.ErrorKind, from error) Cause {
	_, stalled := errors.AsType[*wire.StallError](from)
	switch {
	case kind == KindInternal: // it has said so, whatever became of the socket then
	case isTimeout(from), isAny(from, resetErrors()):
		return ByNetwork
	case kind == KindLost && !stalled:
		return ByEither
	}
	return ByBroker
}

// evidence is what the transport saw, which says more than the library's errors.
type evidence struct {
	err   error  // of the first Read or Write that failed
	begin []byte // the first octets that arrived
	// closed is the broker's connection.close, if one has arrived.
	closed *amqp.Error
	// uncertified says that the broker asked for a client certificate, and there was none.
	uncertified bool
}

func (d *Dialer) sentence(p phase, subject string, err error, seen evidence) (source.ErrorKind, string) {
	address := d.Address()
	switch p {
	case phaseDial:
		return dialSentence(address, d.host(), err, d.dialTimeout)
	case phaseTLS:
		kind, sentence := tlsSentence(address, d.certified(), err)
		return kind, withRemedy(sentence, d.tlsRemedy(err))
	}
	if e, ok := errors.AsType[*amqp.Error](err); ok && e.Server {
		return d.replySentence(p, subject, e)
	}
	if alert, ok := remoteAlert(seen.err); ok { // with TLS 1.3 it comes after the handshake
		return alertSentence(address, alert)
	}
	if p == phaseHandshake {
		return d.handshakeSentence(address, err, seen)
	}
	return d.lostSentence(subject, err, seen.err)
}

// handshakeSentence says why the AMQP handshake came to nothing without an answer of the broker's.
func (d *Dialer) handshakeSentence(address string, err error, seen evidence) (source.ErrorKind, string) {
	begin := string(seen.begin)
	switch {
	case errors.Is(err, amqp.ErrSASL):
		return KindLogin, fmt.Sprintf("%s offers no supported login mechanism", address)
	case isTimeout(seen.err), errors.Is(seen.err, net.ErrClosed):
		return KindLost, fmt.Sprintf(
			"%s accepted the connection but did not complete the AMQP handshake within %s",
			address, d.dialTimeout,
		)
	case len(begin) >= 8 && begin[:4] == "AMQP":
		return KindProtocol, fmt.Sprintf(
			"%s speaks another version of AMQP (it answers with %s) and not 0-9-1", address, version(begin[4:8]))
	case strings.HasPrefix(begin, "HTTP"):
		return KindProtocol, fmt.Sprintf("%s answers with HTTP and not with AMQP: check the port number", address)
	case begin == "" && seen.uncertified:
		return KindTLS, fmt.Sprintf(
			"%s asks for a client certificate, and closed the connection when none was given", address)
	case begin == "" && d.secure:
		return KindProtocol, fmt.Sprintf("%s closed the connection without an answer to the AMQP header", address)
	case begin == "" || (begin[0] == tlsAlert && !d.secure):
		return KindProtocol, fmt.Sprintf(
			"%s closed the connection without an answer in AMQP: does it expect TLS? A TLS port needs amqps://", address)
	case errors.Is(err, amqp.ErrCredentials) && d.current().omitted != "" && !d.byCertificate.Load() && !d.nameless():
		return KindLogin, fmt.Sprintf("%s closed the connection at login: %s", address, d.current().omission())
	case errors.Is(err, amqp.ErrCredentials):
		return KindLogin, fmt.Sprintf("%s closed the connection at login: user name or password are probably wrong", address)
	case errors.Is(err, amqp.ErrVhost):
		return KindVHost, fmt.Sprintf("%s closed the connection instead of opening vhost %q", address, d.vhost)
	case begin[0] != methodFrame:
		return KindProtocol, fmt.Sprintf("%s does not speak AMQP 0-9-1: its answer begins with %q", address, begin)
	case seen.err != nil:
		return KindLost, fmt.Sprintf("%s closed the connection during the AMQP handshake", address)
	}
	return KindProtocol, fmt.Sprintf("%s broke the protocol during the AMQP handshake: %v", address, err)
}

// First octets of an answer.
const (
	methodFrame = 1  // spec §4.2.3
	tlsAlert    = 21 // RFC 8446 §5.1
)

// version words the last four octets of a protocol header (spec §4.2.2; AMQP 1.0 §2.2).
func version(b string) string {
	if b[0] == 1 && b[1] == 1 {
		return fmt.Sprintf("%d-%d", b[2], b[3]) // the form before 0-9
	}
	if b[1] > 0 {
		return fmt.Sprintf("%d.%d", b[1], b[2])
	}
	return fmt.Sprintf("%d-%d-%d", b[1], b[2], b[3])
}

// remoteAlert returns the TLS alert that the peer sent, as crypto/tls words it.
func remoteAlert(err error) (string, bool) {
	e, ok := errors.AsType[*net.OpError](err)
	if !ok || e.Op != "remote error" {
		return "", false
	}
	return strings.TrimPrefix(e.Err.Error(), "tls: "), true
}

func alertSentence(address, alert string) (source.ErrorKind, string) {
	if strings.Contains(alert, "certificate required") {
		return KindTLS, fmt.Sprintf("%s asks for a client certificate, and none was given", address)
	}
	return KindTLS, fmt.Sprintf("%s refused the TLS connection: %s", address, alert)
}

func dialSentence(address, host string, err error, timeout time.Duration) (source.ErrorKind, string) {
	if e, ok := errors.AsType[*net.DNSError](err); ok {
		if e.IsNotFound {
			return KindDNS, fmt.Sprintf("host name %q is unknown", host)
		}
		return KindDNS, fmt.Sprintf("host name %q could not be looked up", host)
	}
	switch {
	case isAny(err, refusedErrors()):
		return KindUnreachable, fmt.Sprintf("connection refused: nothing listens on %s", address)
	case isTimeout(err):
		return KindUnreachable, fmt.Sprintf("%s did not answer within %s", address, timeout)
	case isAny(err, noRouteErrors()):
		return KindUnreachable, fmt.Sprintf("there is no route to %s", address)
	}
	return KindUnreachable, fmt.Sprintf("%s cannot be reached: %v", address, Innermost(err))
}

func tlsSentence(address, name string, err error) (source.ErrorKind, string) {
	if e, ok := errors.AsType[x509.HostnameError](err); ok {
		return KindTLSName, fmt.Sprintf(
			"the certificate of %s is for %s, not for %q",
			address,
			namesOf(e.Certificate),
			cmp.Or(e.Host, name),
		)
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return KindTLS, fmt.Sprintf("the certificate of %s is signed by an authority that is not trusted here", address)
	}
	if e, ok := errors.AsType[x509.CertificateInvalidError](err); ok {
		if e.Reason == x509.Expired {
			return KindTLS, fmt.Sprintf("the certificate of %s has expired or is not valid yet", address)
		}
		return KindTLS, fmt.Sprintf("the certificate of %s is not valid: %v", address, e)
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return KindTLS, fmt.Sprintf("%s does not speak TLS: use amqp:// or the broker's TLS port", address)
	}
	if alert, ok := remoteAlert(err); ok {
		return alertSentence(address, alert)
	}
	if isTimeout(err) {
		return KindTLS, fmt.Sprintf("%s did not complete the TLS handshake in time", address)
	}
	if errors.Is(err, io.EOF) || isAny(err, resetErrors()) {
		return KindTLS, fmt.Sprintf("%s closed the connection during the TLS handshake", address)
	}
	return KindTLS, fmt.Sprintf("TLS with %s failed: %v", address, Innermost(err))
}

func namesOf(cert *x509.Certificate) string {
	names := append([]string(nil), cert.DNSNames...)
	for _, ip := range cert.IPAddresses {
		names = append(names, ip.String())
	}
	switch {
	case len(names) > 3:
		return fmt.Sprintf("%q and %d more", names[:3], len(names)-3)
	case len(names) > 0:
		return fmt.Sprintf("%q", names)
	case cert.Subject.CommonName != "":
		return fmt.Sprintf("%q, given as a common name only", cert.Subject.CommonName)
	}
	return "no name"
}

// replySentence words what the broker said with channel.close or connection.close.
func (d *Dialer) replySentence(p phase, what string, e *amqp.Error) (source.ErrorKind, string) {
	// The broker's words alone: a password may be a word of ours.
	said := func(e *amqp.Error) string { return d.Mask(said(e)) }
	switch e.Code {
	case amqp.AccessRefused:
		switch {
		case p == phaseHandshake:
			return KindLogin, d.refusedLogin() + " (403)"
		case strings.Contains(e.Reason, "exclusive use"), strings.Contains(e.Reason, "exclusive consumer"):
			return KindLocked, fmt.Sprintf("%s has an exclusive consumer, so nobody else may read it (403)", what)
		case RefusesTopic(e):
			return KindAccess, fmt.Sprintf("%s has no topic permission for this on %s (403): %s %s", d.who(), what, said(e), TopicScopeHint)
		}
		return KindAccess, fmt.Sprintf(
			"%s has no permission for this on %s (403): %s",
			d.who(),
			what,
			said(e),
		)
	case amqp.NotAllowed:
		if p == phaseHandshake {
			if refusesUser(e) {
				return KindVHost, fmt.Sprintf(
					"%s has no access to vhost %q (530)",
					d.who(),
					d.vhost,
				)
			}
			if saysNoVHost(e) {
				return KindVHost, fmt.Sprintf("vhost %q does not exist (530)", d.vhost)
			}
			return KindVHost, fmt.Sprintf("the broker does not open vhost %q (530): %s", d.vhost, said(e))
		}
		return KindAccess, fmt.Sprintf("the broker does not allow this on %s (530): %s", what, said(e))
	case amqp.NotFound:
		if p == phaseHandshake {
			return KindVHost, fmt.Sprintf("vhost %q does not exist (404)", d.Mask(d.vhost))
		}
		return KindNotFound, fmt.Sprintf("%s does not exist in vhost %q (404)", what, d.vhost)
	case amqp.ResourceLocked:
		return KindLocked, fmt.Sprintf("%s belongs exclusively to another connection (405)", what)
	case amqp.PreconditionFailed:
		if strings.Contains(e.Reason, "running replica") {
			return KindNoReplica, fmt.Sprintf(
				"%s has no running replica to read from on the connected node (406): %s", what, said(e))
		}
		if strings.Contains(e.Reason, "timed out") {
			return KindTimeout, fmt.Sprintf(
				"the broker's consumer timeout expired (406), and it requeued the unacked messages: %s",
				said(e),
			)
		}
		return KindPrecondition, fmt.Sprintf("the broker refused an operation on %s (406): %s", what, said(e))
	case amqp.ConnectionForced:
		return KindClosed, fmt.Sprintf("the broker closed the connection (320): %s", said(e))
	case amqp.InternalError:
		return KindInternal, fmt.Sprintf("the broker closed the connection with an internal error (541): %s", said(e))
	case amqp.ResourceError:
		return KindClosed, fmt.Sprintf("the broker lacks resources (506): %s", said(e))
	}
	return KindProtocol, fmt.Sprintf("the broker reported an error (%d): %s", e.Code, said(e))
}

// TopicScopeHint follows a refusal by topic permissions. A token's scope without a routing key allows no key at all.
const TopicScopeHint = "(an OAuth 2 scope needs a third part for the routing key, as in */*/*)"

// RefusesTopic reports whether topic permissions have refused a routing key, on an exchange that the user may use.
func RefusesTopic(err error) bool {
	e, ok := errors.AsType[*amqp.Error](err)
	return ok && e.Code == amqp.AccessRefused && strings.Contains(e.Reason, "access to topic '")
}

// said quotes the broker's words without control characters and without the name of the code.
func said(e *amqp.Error) string {
	text := strings.Map(func(r rune) rune {
		if r < 0x20 || r == 0x7f {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(e.Reason, "?"))
	if _, after, found := strings.Cut(text, " - "); found {
		text = after
	}
	return text
}

func (d *Dialer) lostSentence(subject string, err, from error) (source.ErrorKind, string) {
	address := d.Address()
	if e, ok := errors.AsType[*wire.StallError](from); ok {
		return KindLost, fmt.Sprintf("the broker sent part of a message from %s and nothing more of it for %s: "+
			"it and all later messages stay unacked", subject, e.Stall)
	}
	if e, ok := errors.AsType[*wire.FrameError](from); ok {
		return KindProtocol, fmt.Sprintf("%s broke the protocol: %v", address, e)
	}
	if e, ok := errors.AsType[*notTaken](from); ok {
		return KindLost, fmt.Sprintf("the connection to %s is dead: %v", address, e)
	}
	switch {
	case errors.Is(from, errAbandoned):
		return KindLost, fmt.Sprintf("%s is connected but does not answer about %s", address, subject)
	case isTimeout(from):
		return KindLost, fmt.Sprintf(
			"the connection to %s is dead: nothing arrived in time, not even a heartbeat",
			address,
		)
	case errors.Is(from, io.EOF), errors.Is(from, io.ErrUnexpectedEOF):
		return KindLost, fmt.Sprintf("%s closed the connection", address)
	case isAny(from, resetErrors()):
		return KindLost, fmt.Sprintf("the connection to %s was reset", address)
	case from != nil && !errors.Is(from, net.ErrClosed):
		return KindLost, fmt.Sprintf("the connection to %s broke: %v", address, Innermost(from))
	case errors.Is(err, amqp.ErrClosed):
		return KindLost, fmt.Sprintf("the connection to %s ended", address)
	}
	return KindProtocol, fmt.Sprintf("%s broke the protocol: %v", address, err)
}

// isAny reports whether err is one of the system's errors.
func isAny(err error, of []syscall.Errno) bool {
	errno, ok := errors.AsType[syscall.Errno](err)
	return ok && slices.Contains(of, errno)
}

func isTimeout(err error) bool {
	if err == nil {
		return false
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return true
	}
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// Innermost is the cause without the addresses that the net package puts around it.
func Innermost(err error) error {
	for {
		next := errors.Unwrap(err)
		if next == nil {
			return err
		}
		err = next
	}
}
