package dial

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// standardURL returns an amqp:// or amqps:// URL. Celery's schemes only choose a library, and are accepted. The
// addresses of .NET frameworks and OpenStack mean more than a URL can say, so the error offers the URL that was probably meant.
func standardURL(text string) (string, error) {
	text = spelled.URL(text)
	if text == "" {
		return "", errors.New("no AMQP URL is given")
	}

	const rule = "the AMQP URL must begin with amqp:// or amqps://"
	scheme, rest, _ := strings.Cut(text, ":")
	switch scheme = strings.ToLower(scheme); scheme {
	case "amqp", "pyamqp", "librabbitmq":
		return "amqp:" + rest, nil
	case "amqps", "pyamqps":
		return "amqps:" + rest, nil
	case "rabbitmq", "rabbitmqs", "rabbit", "rabbits":
		return "", fmt.Errorf("%s. Try: %s", rule, readForeignURL(scheme, rest))
	}

	if regexp.MustCompile(`^((py)?amqp|(lib)?rabbit(mq)?)s?([+-]\w+)+$`).MatchString(scheme) { // such as amqp+ssl
		return "", fmt.Errorf("%s. Try: %s", rule, readForeignURL(scheme, rest))
	}
	if address := readConnectionString(text); address.hosts != "" {
		return "", fmt.Errorf("%s, and this is a .NET connection string. Try: %s", rule, address)
	}
	return "", errors.New(rule)
}

// OfferedURL returns the URL as it was given, but with another virtual host and a placeholder for each password.
func (d *Dialer) OfferedURL(vhost string) string {
	address, _ := standardURL(d.cfg.URL) // New has checked it
	address, parameters, _ := strings.Cut(address, "?")
	scheme, rest, _ := strings.Cut(address, "://")
	authority, _, _ := strings.Cut(rest, "/")

	authority = regexp.MustCompile(`:.*@`).ReplaceAllString(authority, ":PASSWORD@")
	offered := scheme + "://" + authority + "/" + strings.ReplaceAll(url.PathEscape(vhost), "@", "%40")
	if parameters == "" {
		return offered
	}
	return offered + "?" + regexp.MustCompile(`(?i)(password=)[^&]*`).ReplaceAllString(parameters, "${1}PASSWORD")
}

// foreignAddress is what another notation says about a broker. It never holds a password.
type foreignAddress struct {
	secure      bool
	user, vhost string
	hosts       string // separated by commas, each with or without a port
	port        string // of the hosts that have none
	queue       string
	noLogin     bool // the default login is meant
}

// readForeignURL reads //user:password@host/vhost, to which MassTransit adds /queue. It does without url.Parse, which
// takes a part of a password with an unescaped / for the port.
func readForeignURL(scheme, rest string) foreignAddress {
	address := foreignAddress{secure: regexp.MustCompile(`(amqp|rabbit(mq)?)s|ssl|tls`).MatchString(scheme)}
	rest = strings.TrimPrefix(rest, "//")

	if at := strings.LastIndex(rest, "@"); at >= 0 {
		if regexp.MustCompile(`[?;].*=`).MatchString(rest[:at]) {
			return address // the @ may be inside a password that is given as a parameter
		}
		user, _, _ := strings.Cut(rest[:at], ":")
		address.user, _ = url.PathUnescape(user)
		rest = rest[at+1:]
	}

	parts := regexp.MustCompile(`^([^/?;]*)/?([^/?;]*)`).FindStringSubmatch(rest)
	address.hosts = parts[1]
	address.vhost, _ = url.PathUnescape(parts[2])
	return address
}

// readSymfony reads the path /vhost/name of Symfony Messenger, whose queue has that name unless queues[...] gives
// another. Such a path is also a valid vhost, so it counts only once the broker has refused that.
func readSymfony(u *url.URL, d *Dialer) foreignAddress {
	path := regexp.MustCompile(`^/([^/]+)/([^/]+)/?$`).FindStringSubmatch(u.EscapedPath())
	if path == nil {
		return foreignAddress{}
	}

	address := foreignAddress{secure: d.secure, user: d.username, noLogin: u.User == nil, hosts: strings.Join(d.Nodes(), ",")}
	address.vhost, _ = url.PathUnescape(path[1])
	address.queue, _ = url.PathUnescape(path[2])
	parameters, _ := url.QueryUnescape(u.RawQuery)
	if named := regexp.MustCompile(`(?:^|&)queues\[([^\]]+)\]`).FindStringSubmatch(parameters); named != nil {
		address.queue = named[1]
	}
	return address
}

// offerSymfony adds the URL and the queue that were probably meant to the refusal of a vhost.
func (d *Dialer) offerSymfony(f *Failure) *Failure {
	if f.Kind == KindVHost && d.symfony.queue != "" {
		f.Msg += fmt.Sprintf(". If this is Symfony's URL, its last part is the queue. Try: %s %s", d.symfony, shellword.Arg(d.symfony.queue))
	}
	return f
}

// readConnectionString reads host=h;username=u;password=p, as EasyNetQ, NServiceBus and Wolverine write it.
func readConnectionString(text string) (address foreignAddress) {
	setting := regexp.MustCompile(`([^=;]+)=\s*("(?:[^"]|"")*"|'(?:[^']|'')*'|[^;]*)`)

	for _, match := range setting.FindAllStringSubmatch(text, -1) {
		value := strings.Trim(match[2], "\"' \t\r\n")

		switch strings.ToLower(strings.Join(strings.Fields(match[1]), "")) {
		case "host", "hostname", "server":
			address.hosts = value
		case "port":
			address.port = value
		case "virtualhost", "vhost":
			address.vhost = value
		case "username", "user", "userid":
			address.user = value
		case "ssl", "usessl", "tls", "usetls":
			address.secure = strings.EqualFold(value, "true")
		}
	}
	return address
}

// String returns the AMQP URL. A part that is missing, or that may have run into the password, gets a placeholder.
func (a foreignAddress) String() string {
	hostAndPort := regexp.MustCompile(`^(?:[\w.-]+|\[[\da-fA-F:]+\])(:\d{1,5})?$`)

	var hosts []string
	for host := range strings.SplitSeq(a.hosts, ",") {
		host = strings.TrimSpace(host)
		if !hostAndPort.MatchString(host) {
			hosts = []string{"HOST"}
			break
		}
		if withPort := host + ":" + a.port; hostAndPort.MatchString(withPort) {
			host = withPort
		}
		hosts = append(hosts, host)
	}

	if a.user == "" || strings.Contains(a.user, "=") {
		a.user = "USER"
	}
	if strings.Contains(a.vhost, "=") {
		a.vhost = "VHOST"
	}

	u := url.URL{Scheme: "amqp", User: url.UserPassword(a.user, "PASSWORD"), Host: strings.Join(hosts, ",")}
	if a.noLogin {
		u.User = nil
	}
	if a.secure || strings.HasSuffix(u.Host, fmt.Sprint(":", amqpTLSPort)) {
		u.Scheme = "amqps"
	}
	return u.String() + "/" + url.PathEscape(cmp.Or(a.vhost, "/"))
}
