package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/broker"
)

const (
	managementPort    = 15672
	managementTLSPort = 15671
	// Containers, and nodes that share a host, mostly keep RabbitMQ's distance between the two ports.
	managementPortDistance = 10_000
	firstUnprivilegedPort  = 1024

	// passwordPlaceholder takes the place of the password in an offered command.
	passwordPlaceholder = "PASSWORD"
	// secretPlaceholder takes the place of a flag's whole value.
	secretPlaceholder = "SECRET"
)

// managementAddress is an address of the management UI that was given for the broker's. It never holds a password.
type managementAddress struct {
	secure                 bool
	user, host             string // without a user, the offered URL has no login
	port                   int
	vhost, queue, exchange string
}

func (a managementAddress) onUsualPort() bool {
	return a.port == managementPort || a.port == managementTLSPort
}

// isWebURL reports whether text may have been copied from a browser.
func isWebURL(text string) bool {
	return regexp.MustCompile(`(?i)^https?://|:\d+/#/|/#/(queues|exchanges)`).MatchString(spelled.URL(text))
}

// parseManagementAddress cuts the login off before url.Parse sees the rest, since that takes a part of a password
// with an unescaped / or # for the port.
func parseManagementAddress(text string) (a managementAddress) {
	text = spelled.URL(text)
	page := regexp.MustCompile(`(?:#|/api)/(queues|exchanges|vhosts|login)/([^/?]*)/?([^/?]*).*`).FindStringSubmatch(text)
	if page != nil {
		text = strings.TrimSuffix(text, page[0])
		a.readPage(page[1], page[2], page[3])
	}

	if scheme, rest, found := strings.Cut(text, "://"); found {
		a.secure = strings.HasSuffix(strings.ToLower(scheme), "s")
		text = rest
	}
	if at := strings.LastIndex(text, "@"); at >= 0 {
		a.user, _, _ = strings.Cut(text[:at], ":")
		text = text[at+1:]
	}

	if u, err := url.Parse("//" + text); err == nil {
		a.host = u.Hostname()
		a.port, _ = strconv.Atoi(u.Port())
	}
	return a
}

func (a *managementAddress) readPage(kind, vhost, name string) {
	if kind == "login" { // it is followed by a user and a password
		return
	}

	a.vhost = unescaped(vhost)
	switch kind {
	case "queues":
		a.queue = unescaped(name)
	case "exchanges":
		a.exchange = unescaped(name)
	}
}

func unescaped(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

// brokerURL returns where AMQP probably is.
func (a managementAddress) brokerURL() string {
	u := url.URL{Scheme: "amqp"}
	port := managementPort - managementPortDistance
	if a.secure || a.port == managementTLSPort {
		u.Scheme = "amqps"
		port = managementTLSPort - managementPortDistance
	}
	if !a.onUsualPort() && a.port-managementPortDistance >= firstUnprivilegedPort {
		port = a.port - managementPortDistance
	}

	u.Host = net.JoinHostPort(cmp.Or(a.host, "HOST"), strconv.Itoa(port))
	if a.user != "" {
		u.User = url.UserPassword(unescaped(a.user), passwordPlaceholder)
	}
	if a.vhost == "" {
		return u.String()
	}
	return u.String() + "/" + url.PathEscape(a.vhost)
}

// refuseManagementURL answers a pasted page of the management UI with the command that was meant. It does not run
// that command: the port is a guess, and the login is mostly missing.
func (l commandLine) refuseManagementURL() error {
	at := l.brokerIndex()
	if at < 0 || !isWebURL(l.items[at].value) {
		return nil
	}

	address := parseManagementAddress(l.items[at].value)
	if l.takes("amqp-user") && !l.has("amqp-user", "oauth-token-url") {
		address.user = cmp.Or(address.user, "USER")
	}

	text := "this looks like a URL of the management UI, but messages are read over AMQP. Try:\n  " + l.meant(address)
	if l.takes("server") && address.vhost == "" && !address.onUsualPort() {
		text += "\nTo ask a running explorer, put --server before its URL."
	}
	return usageError{text}
}

// meant returns the command line with the broker in place of its management UI, and without secrets.
func (l commandLine) meant(address managementAddress) string {
	at := l.brokerIndex()
	short := at >= 0 && l.items[at].flag == ""
	items := []argument{flagArgument("amqp", address.brokerURL())}
	if short {
		items[0] = positionalArgument(address.brokerURL())
	}

	queue := address.queue
	if l.takes("stream") { // these commands take patterns, and the actions do not
		queue = strings.NewReplacer("*", `\*`, "?", `\?`).Replace(queue)
	}
	switch {
	case !l.takes("queue") || l.namesSource() || l.queueIndex() >= 0:
	case queue != "" && short && !strings.HasPrefix(queue, "-"):
		items = append(items, positionalArgument(queue))
	case queue != "":
		items = append(items, flagArgument("queue", queue))
	case address.exchange != "" && l.takes("exchange"):
		items = append(items, flagArgument("exchange", address.exchange))
	}

	return l.offered(items, at)
}

// offered returns the command line without secrets, with first in place of the item at the index replaced, or -1.
func (l commandLine) offered(first []argument, replaced int) string {
	items := slices.Clone(first)
	for i, item := range l.items {
		switch {
		case i == replaced || (l.mayContinueSecret(i) && l.takes("queue")):
		case item.flag == "amqp" && regexp.MustCompile(`^amqps?://`).MatchString(item.value): // offeredWord hides its password
			items = append(items, flagArgument(item.flag, item.value))
		case isSecretFlag(item.flag) && item.flag != "management" && !l.namesSecretFile(item):
			items = append(items, flagArgument(item.flag, secretPlaceholder))
		default:
			items = append(items, item)
		}
	}

	l.items = items
	words := []string{"headerglass"}
	for _, word := range l.args() {
		words = append(words, offeredWord(word))
	}
	return strings.Join(words, " ")
}

// namesSecretFile reports whether the value of a flag is @FILE, and the parser has read that file.
func (l commandLine) namesSecretFile(item argument) bool {
	f := findFlag(l.command, "--"+item.flag)
	if f == nil {
		return false
	}
	value, _ := f.Target.Interface().(secret)
	return value.file != "" && item.value == "@"+value.file
}

// offeredWord quotes a word of the user's command line.
func offeredWord(word string) string {
	flag := regexp.MustCompile(`^-[-\w]*(=|$)`).FindString(word)
	value := word[len(flag):]
	address := spelled.URL(value)

	switch {
	case flag != "" && value == "":
		return flag
	case regexp.MustCompile(`^[\w+.-]+://`).MatchString(address): // it is not encoded, because the user fills in the password
		login := regexp.MustCompile(`(?s)(://[^:]*:).*@`)
		return flag + shellword.Literal(login.ReplaceAllString(address, "${1}"+passwordPlaceholder+"@"))
	}
	return flag + shellword.Arg(value)
}

// errManagementPort says that the AMQP URL has the management UI's port.
var errManagementPort = errors.New("the URL has the port of the management UI, but messages are read over AMQP")

// checkPort returns errManagementPort if the management API answers at the broker's address. A broker logs an HTTP
// request as an error, so one is sent only to the usual ports, or after a failure that shows another protocol.
func (f *connectionFlags) checkPort(ctx context.Context, failure error) error {
	suspect := hasKind(failure, broker.KindProtocol)
	if failure == nil {
		suspect = parseManagementAddress(f.Amqp.value).onUsualPort()
	}

	if suspect && broker.IsManagementPort(ctx, f.brokerConfig()) {
		return errManagementPort
	}
	return failure
}

// runConnected runs a command, and adds the command that was meant if it fails for the management UI's port.
func (f *connectionFlags) runConnected(ctx context.Context, line commandLine, run func() error) (err error) {
	if line.brokerIndex() >= 0 || line.namesSource() || line.command.Name == "serve" { // else it may read only files
		err = f.checkPort(ctx, nil)
	}
	if err == nil {
		if err = run(); err == nil {
			return nil
		}
		err = f.checkPort(ctx, err)
	}

	address := parseManagementAddress(f.Amqp.value)
	if address.onUsualPort() && hasKind(err, broker.KindProtocol, broker.KindUnreachable, broker.KindDNS, broker.KindTLS) {
		err = fmt.Errorf("%w\nProbably %w", err, errManagementPort)
	}
	if !errors.Is(err, errManagementPort) {
		return err
	}

	if cfg := f.brokerConfig(); cfg.NamesVHost() {
		_, address.vhost, _ = cfg.Location() // it has been dialled, so it is valid
	}
	return fmt.Errorf("%w. Try:\n  %s", err, line.meant(address))
}

// brokerIndex returns the item that names the broker, or -1.
func (l commandLine) brokerIndex() int {
	if at := l.urlIndex(); at >= 0 {
		return at
	}
	return slices.IndexFunc(l.items, func(a argument) bool { return a.flag == "amqp" })
}
