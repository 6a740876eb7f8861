// Package crossing recognizes dead letters that have failed at another site, and were brought here by federation or
// a shovel.
//
// x-death names a queue but no broker, and sites tend to have the same queues. Nor does a link's header say whether the
// message crossed before or after it failed. The address does: a link records where it has published the message.
// If the message still has that address, nothing has dead-lettered it since, so it arrived as a dead letter. A job that
// crossed and then failed here has the address of the dead-letter exchange instead.
//
// Each rule is a filter that leaves out the dead letters which came one way, and selects all other messages.
package crossing

import (
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// The headers of the links. Both are arrays of tables, with the latest hop first.
const (
	federationHeader = "x-received-from"
	shovelHeader     = "x-shovelled"
)

// Crossing is how a dead letter has come from another site.
type Crossing struct {
	// By is "federation" or "a shovel".
	By string

	header  string
	siteKey string // of the URI in the header's tables
	filter  func() (*query.Filter, error)
}

// Judge applies the rules. One goroutine uses it at a time.
type Judge struct {
	crossings []*Crossing
	dialect   *fieldtable.Dialect
	scratch   query.Scratch
}

// NewJudge returns a Judge of the messages at here, which reads headers in this dialect.
func NewJudge(d *fieldtable.Dialect, here Here) *Judge {
	const (
		upstream = federationHeader + "[0]."
		shovel   = shovelHeader + "[0]."
	)

	// Federation records the local exchange or queue, even if the upstream's has another name.
	return &Judge{dialect: d, crossings: []*Crossing{
		federated(notByExchange(upstream + "exchange")),
		federated(notByName(upstream + "exchange")),
		federated(notByName(upstream+"queue"), "$exchange != ''"),

		here.shovelled(notByName(shovel+"dest-queue"), "$exchange != ''"),
		here.shovelled(notByExchange(shovel + "dest-exchange")),
		here.shovelled(notByName(shovel + "dest-exchange")),
		here.shovelled(notByKey(shovel+"dest-exchange-key"), "$exchange != "+shovel+"dest-exchange"),

		// A shovel without a destination publishes to the address that the message had at its source.
		here.shovelled(notByExchange(shovel+"src-exchange"), shovel+"dest-exchange IS NOT NULL", shovel+"dest-queue IS NOT NULL"),
		here.shovelled(notByName(shovel+"src-queue"), shovel+"dest-exchange IS NOT NULL", shovel+"dest-queue IS NOT NULL",
			shovel+"dest-exchange-key IS NOT NULL"),
	}}
}

// notByExchange is false if the message still has the exchange in field, and had another when it failed. If one
// exchange takes both jobs and dead letters, the headers are the same wherever the job has failed.
func notByExchange(field string) string {
	return anyOf(field+" IS NULL", "$exchange != "+field, "$failure.exchange IS NULL", "$failure.exchange = "+field)
}

func notByKey(field string) string {
	return anyOf(field+" IS NULL", "$routing_key != "+field, "$failure.routing_key IS NULL", "$failure.routing_key = "+field)
}

// notByName is false if field names the queue that is read. That includes an exchange which is named after the error
// queue, as with NServiceBus, whose failures record no exchange.
func notByName(field string) string {
	return anyOf(field+" IS NULL", "$queue != "+field, "$failure.reason IS NULL")
}

func anyOf(conditions ...string) string { return strings.Join(conditions, " OR ") }

func federated(keep ...string) *Crossing {
	return newCrossing("federation", federationHeader, "uri", anyOf(keep...))
}

func (h Here) shovelled(keep ...string) *Crossing {
	return newCrossing("a shovel", shovelHeader, "src-uri", anyOf(anyOf(keep...), h.withinOneSite()))
}

func newCrossing(by, header, siteKey, keep string) *Crossing {
	return &Crossing{
		By: by, header: header, siteKey: siteKey,
		filter: sync.OnceValues(func() (*query.Filter, error) { return query.Compile(keep) }),
	}
}

// Of returns how m has come from another site after it failed, or nil if its headers do not show that.
func (j *Judge) Of(m archive.Message) *Crossing {
	if !hasLinkHeader(m) {
		return nil
	}

	for _, c := range j.crossings {
		if verdict := j.verdict(c, m); verdict != query.Yes && verdict != query.Damaged {
			return c
		}
	}
	return nil
}

func (j *Judge) verdict(c *Crossing, m archive.Message) query.Verdict {
	filter, err := c.filter()
	if err != nil {
		return query.Damaged
	}
	return filter.Match(m, j.dialect, &j.scratch)
}

// hasLinkHeader reports whether federation or a shovel has left its header on m.
func hasLinkHeader(m archive.Message) bool {
	headers := headersOf(m)
	_, isFederated := headers.Get(federationHeader)
	_, isShovelled := headers.Get(shovelHeader)
	return isFederated || isShovelled
}

func headersOf(m archive.Message) fieldtable.Table {
	table, _ := m.HeaderTable()
	return fieldtable.View(table, fieldtable.Lenient())
}
