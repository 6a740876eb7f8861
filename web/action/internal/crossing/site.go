package crossing

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Site returns the URI of the site that m has come from, without credentials. It returns "" if m has none, or if that
// is redacted.
func (c *Crossing) Site(m archive.Message) string {
	header, _ := headersOf(m).Get(c.header)
	hops, _ := header.Array()
	latest, _ := hops.Index(0)
	hop, _ := latest.Table()
	value, _ := hop.Get(c.siteKey)

	uri, isText := value.Text()
	if !isText || (m.Redacted() && m.ValueRemoved(&value)) {
		return ""
	}
	return withoutCredentials(string(uri))
}

// withoutCredentials removes the user, and the query, which can hold the password of a TLS key. RabbitMQ removes the
// user itself, but any publisher can write these headers. url.Parse would take a part of a password with an unescaped
// slash for the host, so everything up to the last @ goes.
func withoutCredentials(uri string) string {
	const longest = 200

	scheme, rest, _ := strings.Cut(uri, "://")
	if scheme != "amqp" && scheme != "amqps" {
		return ""
	}

	address, options, _ := strings.Cut(rest, "?")
	if strings.Contains(options, "@") { // either side of the @ may be a password
		return ""
	}

	address = address[strings.LastIndexByte(address, '@')+1:]
	if len(address) > longest {
		return ""
	}
	return scheme + "://" + address
}
