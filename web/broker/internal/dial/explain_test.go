package dial

import (
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestRedactKnowsTheFormsOfAPassword(t *testing.T) {
	d := &Dialer{secrets: secretForms("u", "p@ss/wörd")}
	if got := d.Mask("p@ss/wörd p%40ss%2Fw%C3%B6rd p@ss%2Fw%C3%B6rd"); got != "*** *** ***" {
		t.Error(got)
	}
	if forms := secretForms("guest", "guest", "abc"); forms != nil {
		t.Error(forms)
	}
}

// TestOwnWordsAreNotMasked: a password that is an ordinary word is taken out of what the broker
// says, and of the URL, and leaves the explorer's sentences whole.
func TestOwnWordsAreNotMasked(t *testing.T) {
	for _, word := range []string{"wrong", "user", "password", "queue"} {
		d, err := New(Config{
			URL: "amqp://ann:" + word + "@h/" + word + "5",
		})
		if err != nil {
			t.Fatal(err)
		}
		e := d.explain(phaseRun, `queue "q"`, &amqp.Error{
			Server: true,
			Code:   403,
			Reason: "ACCESS_REFUSED - " + word + " is no good",
		}, evidence{})
		if !strings.Contains(e.Msg, "*** is no good") || !strings.HasPrefix(e.Msg, `user "ann" has no permission for this on queue "q" (403): `) {
			t.Errorf("%s: %s", word, e.Msg)
		}
		e = d.explain(phaseHandshake, "", &amqp.Error{Server: true, Code: 403, Reason: "no"}, evidence{})
		if want := `the broker refused the login of user "ann": wrong user name or password (403)`; e.Msg != want {
			t.Errorf("%s: %s", word, e.Msg)
		}
		if got := d.String(); got != "amqp://ann@h:5672/***5" {
			t.Errorf("%s: %s", word, got)
		}
	}
}

// TestSystemErrorsInWords: their numbers are the system's.
func TestSystemErrorsInWords(t *testing.T) {
	in := func(call string, errno syscall.Errno) error {
		return &net.OpError{Op: call, Net: "tcp", Err: os.NewSyscallError(call, errno)}
	}
	check := func(wantKind source.ErrorKind, want string, kind source.ErrorKind, sentence string) {
		t.Helper()
		if kind != wantKind || !strings.Contains(sentence, want) {
			t.Errorf("%s: %s", kind, sentence)
		}
	}
	for _, errno := range refusedErrors() {
		kind, words := dialSentence("h:1", "h", in("connect", errno), time.Second)
		check(KindUnreachable, "connection refused: nothing listens on h:1", kind, words)
	}
	for _, errno := range noRouteErrors() {
		kind, words := dialSentence("h:1", "h", in("connect", errno), time.Second)
		check(KindUnreachable, "there is no route to h:1", kind, words)
	}
	d, err := New(Config{URL: "amqp://h:1/"})
	if err != nil {
		t.Fatal(err)
	}
	for _, errno := range resetErrors() {
		kind, words := tlsSentence("h:1", "h", in("read", errno))
		check(KindTLS, "closed the connection during the TLS handshake", kind, words)
		kind, words = d.lostSentence("", amqp.ErrClosed, in("read", errno))
		check(KindLost, "was reset", kind, words)
	}
}

func TestResetAfterAFaultIsTheBrokers(t *testing.T) {
	for _, reset := range resetErrors() {
		if causeOf(KindInternal, reset) != ByBroker || causeOf(KindLost, reset) != ByNetwork {
			t.Error(reset)
		}
	}
}
