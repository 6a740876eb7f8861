package dial

import (
	"crypto/hmac"
	"crypto/md5" // #nosec G501 -- CRAM-MD5 is defined with it
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/xdg-go/scram"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

// mechanism is a way to log in, by its SASL name.
type mechanism string

const (
	saslSCRAM256  mechanism = "SCRAM-SHA-256" // RFC 7677
	saslSCRAM1    mechanism = "SCRAM-SHA-1"   // RFC 5802
	saslPlain     mechanism = "PLAIN"         // RFC 4616
	saslAMQPlain  mechanism = "AMQPLAIN"      // AMQP 0-8
	saslCRAM      mechanism = "CRAM-MD5"      // RFC 2195
	saslExternal  mechanism = "EXTERNAL"      // RFC 4422 appendix A
	saslAnonymous mechanism = "ANONYMOUS"     // RFC 4505
)

// mechanisms are all that can be chosen, the ones that show the password to nobody first.
func mechanisms() []mechanism {
	return []mechanism{saslSCRAM256, saslSCRAM1, saslPlain, saslAMQPlain, saslCRAM, saslAnonymous, saslExternal}
}

// chooseMechanisms returns the ways to log in that may be tried, the best first. asked are those that the
// configuration asks for, in its order; none: what fits. named says that it names a user.
func chooseMechanisms(asked []string, certificate, named bool) ([]mechanism, error) {
	var known []mechanism
	for _, name := range asked {
		m := mechanism(strings.ToUpper(name))
		// The library tries only the first that the broker offers, and this one would fail.
		hopeless := m == saslExternal && !certificate && len(asked) > 1
		if slices.Contains(mechanisms(), m) && !hopeless {
			known = append(known, m)
		}
	}
	switch {
	case len(known) > 0:
		return known, nil
	case len(asked) > 0:
		return nil, fmt.Errorf("SASL mechanism %q is not supported: use one of %s", strings.ToLower(list(asked)),
			strings.ToLower(list(mechanisms())))
	case certificate && !named:
		return []mechanism{saslExternal}, nil
	}
	byPassword := []mechanism{saslSCRAM256, saslSCRAM1, saslPlain, saslCRAM}
	if !named {
		return append(byPassword, saslAnonymous), nil
	}
	return byPassword, nil
}

func list[S ~string](names []S) string {
	var words []string
	for _, n := range names {
		words = append(words, string(n))
	}
	return strings.Join(words, ", ")
}

// login is one way to log in, for one connection.
type login struct {
	credentials
	mechanism  mechanism
	properties amqp.Table
	handshake  *handshake
	dialer     *Dialer
}

// logins are those that the library may choose from.
func (d *Dialer) logins(as credentials, properties amqp.Table, h *handshake) (all []amqp.Authentication) {
	for _, m := range d.mechanisms {
		all = append(all, login{as, m, properties, h, d})
	}
	return all
}

func (l login) Mechanism() string { return string(l.mechanism) }

// Response is called while the library puts connection.start-ok together, after it has set the
// client's capabilities. It does not announce authentication_failure_close, without which RabbitMQ
// drops a refused login silently after some seconds, so that a wrong password looks like a broken
// network. See https://www.rabbitmq.com/docs/auth-notification.
func (l login) Response() string {
	if capabilities, ok := l.properties["capabilities"].(amqp.Table); ok {
		capabilities["authentication_failure_close"] = true
	}
	l.dialer.byCertificate.Store(l.mechanism == saslExternal)
	switch l.mechanism {
	case saslPlain:
		return "\x00" + l.username + "\x00" + l.password
	case saslAMQPlain: // a field table without its length
		return string(encode.Table(func(e *encode.Encoder) {
			e.Str("LOGIN", l.username)
			e.Str("PASSWORD", l.password)
		})[4:])
	case saslAnonymous:
		return "headerglass"
	case saslCRAM:
		l.handshake.answers(l.cram)
		return ""
	case saslSCRAM1:
		return l.scram(scram.SHA1)
	case saslSCRAM256:
		return l.scram(scram.SHA256)
	}
	return ""
}

// cram answers a challenge of CRAM-MD5.
func (l login) cram(challenge string) (string, error) {
	mac := hmac.New(md5.New, []byte(l.password))
	_, _ = io.WriteString(mac, challenge)
	return l.username + " " + hex.EncodeToString(mac.Sum(nil)), nil
}

// scram begins a conversation, whose challenges the handshake then answers.
func (l login) scram(hash scram.HashGeneratorFcn) string {
	client, err := hash.NewClient(l.username, l.password, "")
	if err != nil {
		_ = l.handshake.fails(err) // the handshake reports it
		return ""
	}
	conversation := client.NewConversation()
	first, err := conversation.Step("")
	if err != nil {
		_ = l.handshake.fails(err) // the handshake reports it
		return ""
	}
	l.handshake.answers(conversation.Step)
	return first
}
