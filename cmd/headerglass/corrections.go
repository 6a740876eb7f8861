package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/nearest"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// correct returns an error that offers the command that a failed line probably meant, or nil. It never runs a guess.
func (l commandLine) correct(app *kong.Application, env environment) error {
	var reasons []string
	if command := l.mistypedCommand(app); command != "" {
		reasons = append(reasons, fmt.Sprintf("there is no command %q", l.items[0].value))
		l = splitCommandLine(app, append([]string{command}, l.args()[1:]...))
	}

	l, reason := l.withBrokerURL(env)
	if reason != "" {
		reasons = append(reasons, reason)
	}

	if len(reasons) == 0 {
		return nil
	}
	if at := slices.IndexFunc(l.items, isUnknownFlag); at >= 0 { // a secret may follow, and half a line is no offer
		reasons = append(reasons, "there is no flag "+l.items[at].flag)
		return usageError{strings.Join(reasons, ", and ")}
	}
	return usageError{strings.Join(reasons, ", and ") + ". Try:\n  " + l.offered(nil, -1)}
}

// offerQueue adds the command that reads a queue to an error about a name that was taken for a file, or not taken at
// all. A queue may follow only a URL that is an argument itself, and not one in --amqp or in the environment.
func (l commandLine) offerQueue(err error, env environment) error {
	namesBroker := l.has("amqp") || env.get(envPrefix+"_AMQP") != ""
	if !namesBroker || !l.takes("queue") || l.urlIndex() >= 0 || l.namesSource() || slices.ContainsFunc(l.items, isUnknownFlag) {
		return err
	}

	meant := l
	meant.items = slices.Clone(l.items)
	blamed := false
	for i, item := range l.items {
		if item.flag != "" {
			continue
		}

		missing := errors.Is(err, fs.ErrNotExist) && strings.Contains(err.Error(), item.value)
		unexpected := strings.HasPrefix(err.Error(), "unexpected argument "+item.value)
		if _, absent := os.Stat(item.value); absent == nil || item.value == "-" || (l.mayContinueSecret(i) && !missing) {
			return err
		}
		blamed = blamed || missing || unexpected
		meant.items[i] = flagArgument("queue", item.value)
	}

	if !blamed || l.has("--") {
		return err
	}
	return fmt.Errorf("%w\nIf that is a queue, try:\n  %s", err, meant.offered(nil, -1))
}

func isUnknownFlag(a argument) bool {
	return strings.HasPrefix(a.flag, "-") && !slices.Contains([]string{"--", "--help", "-h"}, a.flag)
}

// mistypedCommand returns the command that the first word resembles, or "".
func (l commandLine) mistypedCommand(app *kong.Application) string {
	if l.named || len(l.items) == 0 || l.items[0].flag != "" {
		return ""
	}

	var commands []string
	for _, command := range app.Children {
		commands = append(commands, command.Name)
	}
	typed := strings.ToLower(l.items[0].value)
	best := nearest.To(typed, commands)

	const swap = 2 // the distance of two swapped letters
	if len(typed) <= swap || strings.ContainsAny(typed, ":./") || nearest.Distance(typed, best) > swap {
		return ""
	}
	return best
}

// brokerAddress is a broker as the user has named it. It never holds a password.
type brokerAddress struct {
	scheme, user, host, port string
	rest                     string // the path and the parameters, still escaped
	hasPassword              bool
}

// parseBrokerAddress does without url.Parse, which takes a part of a password with an unescaped / for the port.
func parseBrokerAddress(text string) (a brokerAddress, ok bool) {
	form := regexp.MustCompile(`(?s)^(?:([\w+.-]+)://)?(?:([^:]+)?(:.*)?@)?(\[[\da-fA-F:]+\]|[\w.-]+)(?::(\d{1,5}))?([/?].*)?$`)
	part := form.FindStringSubmatch(spelled.URL(text))
	if part == nil || strings.HasPrefix(text, "@") {
		return brokerAddress{host: "HOST"}, false
	}
	return brokerAddress{
		scheme: part[1], user: unescaped(part[2]), hasPassword: part[3] != "", host: part[4], port: part[5], rest: part[6],
	}, true
}

// setter returns what a flag of other RabbitMQ tools, such as rabbitmqadmin, changes in an address, or nil.
func (a *brokerAddress) setter(flag string) func(value string) {
	if isForeignPassword(flag) {
		return func(string) { a.hasPassword = true }
	}

	switch flag {
	case "--user", "--username", "-u":
		return func(value string) { a.user = value }
	case "--host", "--hostname", "-H":
		return func(value string) {
			given, _ := parseBrokerAddress(value)
			a.host = given.host
			a.port = cmp.Or(given.port, a.port)
		}
	case "--port", "-P":
		return func(value string) { a.port = value }
	case "--vhost", "--virtual-host", "-V":
		return func(value string) {
			a.rest = "/" + url.PathEscape(value) + regexp.MustCompile(`\?.*`).FindString(a.rest)
		}
	}
	return nil
}

func isForeignPassword(flag string) bool {
	return flag == "--password" || flag == "--pass" || flag == "-p"
}

func (a brokerAddress) String() string {
	const amqpPort, amqpTLSPort = "5672", "5671"
	a.port = cmp.Or(map[string]string{"15672": amqpPort, "15671": amqpTLSPort}[a.port], a.port) // of the management UI

	u := url.URL{Scheme: cmp.Or(a.scheme, "amqp"), Host: a.host}
	if strings.ContainsAny(a.scheme, "+-") { // such as amqp+ssl
		u.Scheme = "amqp"
	}
	if (a.port == amqpTLSPort && a.scheme == "") || regexp.MustCompile(`(?i)^amqps|[+-](ssl|tls)`).MatchString(a.scheme) {
		u.Scheme = "amqps"
	}
	if a.port != "" {
		u.Host = net.JoinHostPort(strings.Trim(a.host, "[]"), a.port)
	}
	if a.user != "" || a.hasPassword {
		u.User = url.UserPassword(cmp.Or(a.user, "guest"), passwordPlaceholder)
	}
	return u.String() + a.rest
}

// withBrokerURL merges an address without a scheme and the connection flags of other tools into one URL. The reason
// is "" if the line has neither.
func (l commandLine) withBrokerURL(env environment) (_ commandLine, reason string) {
	if !l.takes("amqp") {
		return l, ""
	}

	address, _ := parseBrokerAddress(cmp.Or(env.get(envPrefix+"_AMQP"), "localhost"))
	changes, foreign := l.cutForeignFlags(&address)
	if len(foreign) > 0 {
		reason = "the URL takes the place of " + strings.Join(foreign, ", ")
	}

	at := l.brokerIndex()
	if at < 0 {
		if at = l.bareAddressIndex(); at >= 0 {
			reason = cmp.Or(reason, "a broker's address begins with amqp:// or amqps://")
		}
	}
	if reason == "" {
		return l, ""
	}

	if at >= 0 {
		address, _ = parseBrokerAddress(l.items[at].value)
	}
	for _, change := range changes {
		change()
	}

	switch {
	case at < 0:
		l.items = slices.Insert(l.items, 0, positionalArgument(address.String()))
	case l.items[at].flag == "":
		l.items[at] = positionalArgument(address.String())
	default:
		l.items[at] = flagArgument("amqp", address.String())
	}
	return l, reason
}

// cutForeignFlags removes the flags that have a setter, with their values, and returns what they would change.
func (l *commandLine) cutForeignFlags(address *brokerAddress) (changes []func(), flags []string) {
	var kept []argument
	for i := 0; i < len(l.items); i++ {
		item := l.items[i]
		set := address.setter(item.flag)
		if set == nil {
			kept = append(kept, item)
			continue
		}

		isPassword := isForeignPassword(item.flag)
		if !strings.Contains(item.words[0], "=") && i+1 < len(l.items) && (isPassword || l.items[i+1].flag == "") {
			i++
			item.value = l.items[i].value
		}
		for isPassword && i+1 < len(l.items) && l.items[i+1].flag == "" && !isBrokerAddress(l.items[i+1].value) {
			i++ // it may be the rest of a password that the shell has split at a space
		}

		changes = append(changes, func() { set(item.value) })
		flags = append(flags, item.flag)
	}

	l.items = kept
	return changes, flags
}

// bareAddressIndex returns the first positional argument if it is a broker's address without a scheme, or else -1.
func (l commandLine) bareAddressIndex() int {
	at := slices.IndexFunc(l.items, func(a argument) bool { return a.flag == "" })
	if at < 0 || l.mayContinueSecret(at) || (at > 0 && strings.HasPrefix(l.items[at-1].flag, "-")) {
		return -1
	}

	text := l.items[at].value
	address, ok := parseBrokerAddress(text)
	if _, err := os.Stat(text); err == nil || !ok || address.scheme != "" {
		return -1
	}

	// The names of files and queues have dots too, but only the default command would take neither first.
	beforeQueue := at+1 < len(l.items) && l.items[at+1].flag == ""
	isDomain := !l.named && beforeQueue && strings.Contains(address.host, ".")
	if isDomain || address.host == "localhost" || net.ParseIP(address.host) != nil || address.port != "" || address.hasPassword {
		return at
	}
	return -1
}
