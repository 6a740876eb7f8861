package crossing

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// longest bounds the name of a site, which any publisher can write.
const longest = 200

// Site returns the URI of the site that m has come from, without credentials. A shovel that runs at that site calls it
// localhost, or nothing, so its cluster's name is returned instead. Site returns "" if m has none, or if that is redacted.
func (c *Crossing) Site(m archive.Message) string {
	uri := withoutCredentials(c.textOfHop(m, c.siteKey))
	_, address, _ := strings.Cut(uri, "://")
	host, _, _ := strings.Cut(address, "/")

	cluster := c.textOfHop(m, "shovelled-by")
	if isLocal := uri != "" && (host == "" || host == "localhost"); isLocal && cluster != "" && len(cluster) <= longest {
		return cluster + address[len(host):]
	}
	return uri
}

// textOfHop returns a field of the latest hop, or "" if it is redacted.
func (c *Crossing) textOfHop(m archive.Message, key string) string {
	header, _ := headersOf(m).Get(c.header)
	hops, _ := header.Array()
	latest, _ := hops.Index(0)
	hop, _ := latest.Table()
	value, _ := hop.Get(key)

	text, isText := value.Text()
	if !isText || (m.Redacted() && m.ValueRemoved(&value)) {
		return ""
	}
	return string(text)
}

// withoutCredentials removes the user, and the query, which can hold the password of a TLS key. RabbitMQ removes the
// user itself, but any publisher can write these headers. url.Parse would take a part of a password with an unescaped
// slash for the host, so everything up to the last @ goes.
func withoutCredentials(uri string) string {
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
