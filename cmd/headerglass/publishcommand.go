package main

import (
	"cmp"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// withPublishCommand adds to a status a shell command that puts one message with a header where the
// explorer sees it.
func withPublishCommand(managementURL, exchange, key string) func(source.Status) source.Status {
	api, err := url.Parse(regexp.MustCompile(`(?s)://.*@`).ReplaceAllString(spelled.URL(managementURL), "://"))
	if err != nil {
		api = &url.URL{}
	}
	arguments := "publish exchange=" + shellword.Literal(exchange) + " routing_key=" + shellword.Literal(key) +
		` payload='hello' properties='{"headers":{"tenant":"acme"}}'`

	return func(s source.Status) source.Status {
		if !s.CopiesQueue() && s.NotCopied() == nil && s.CopyOffer == nil { // such a copy does not see the default exchange, or every key
			s.PublishCommand = "rabbitmqadmin " + adminOptions(api, s) + arguments
		}
		return s
	}
}

// adminOptions returns the options in which a source differs from rabbitmqadmin's defaults, each before a space.
func adminOptions(api *url.URL, s source.Status) (options string) {
	add := func(name, value, usual string) {
		if value != "" && value != usual {
			options += "--" + name + "=" + shellword.Literal(value) + " "
		}
	}

	firstNode, _, _ := strings.Cut(s.URL, ",")
	broker, err := url.Parse(firstNode)
	if err != nil {
		broker = &url.URL{}
	}

	if host := cmp.Or(api.Hostname(), broker.Hostname()); !net.ParseIP(host).Equal(net.IPv4(127, 0, 0, 1)) {
		add("host", host, "localhost")
	}
	add("port", cmp.Or(api.Port(), map[string]string{"http": "80", "https": "443"}[api.Scheme]), "15672")
	if api.Scheme == "https" {
		options += "--ssl "
	}
	add("path-prefix", strings.TrimSuffix(strings.TrimRight(api.Path, "/"), "/api"), "")
	add("vhost", s.VHost, "/")

	if user := broker.User.Username(); user != "" && user != "guest" {
		add("username", user, "")
		add("password", passwordPlaceholder, "")
	}
	return options
}
