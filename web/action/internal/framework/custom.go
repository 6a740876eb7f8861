package framework

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// custom is for headers that an application has made up.
func custom() Framework { return Framework{HomeMade: true, Origins: customOrigins} }

// envelope is for a body that an application has made up. Nothing says how to get the original bytes back from it.
func envelope() Framework {
	return Framework{
		HomeMade: true,
		NoOrigin: "its body is an envelope with the error in it, which the original consumer may not understand",
		ResetBody: func(_ *query.Failure, out *Content) {
			out.note("note: the envelope is sent as it is, with the error in its body")
		},
	}
}

// customOrigins follows the original exchange and key. Without an exchange, the key may be the name of any queue.
func customOrigins(m Message, key, reading string, broker Topology) []string {
	if _, recorded := m.Headers.Get("x-original-exchange"); !recorded && m.Failure.Exchange == "" {
		return nil
	}
	return slices.DeleteFunc(broker.Bound(m.Failure.Exchange, key), func(name string) bool { return name == reading })
}

// Counters returns the headers in which the application has counted attempts.
func (m Message) Counters() []string {
	return m.plainNames(func(name string) bool { return m.Failure.KeepsCount(name) && m.count(name) > 0 })
}

// Guessed returns the headers whose names suggest a failure that no framework has recorded.
func (m Message) Guessed() []string {
	if m.Failure == nil || (m.Failure.Convention != "rabbitmq" && !m.Framework().HomeMade) {
		return nil
	}
	return m.plainNames(m.Failure.MayDescribe)
}

// plainNames returns the matching headers of a failed message. A plan suggests a command with them, so a name that a
// shell would interpret is left out.
func (m Message) plainNames(matches func(name string) bool) (names []string) {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

	for scan := m.Headers.Scan(); m.Failure != nil && scan.Next(); {
		if name := string(scan.Name()); matches(name) && strings.Trim(name, plain) == "" {
			names = append(names, name)
		}
	}
	return names
}
