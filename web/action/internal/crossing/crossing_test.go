package crossing

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

type fields = func(*encode.Encoder)

// hop is a link's header with one entry, given as names and values.
func hop(header string, entry ...string) fields {
	return func(e *encode.Encoder) {
		e.Array(header, func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				for i := 0; i < len(entry); i += 2 {
					e.Str(entry[i], entry[i+1])
				}
			})
		})
	}
}

func federatedTo(key, name string) fields {
	return hop(federationHeader, "uri", "amqp://far", key, name)
}

func shovelledWith(entry ...string) fields {
	return hop(shovelHeader, append(entry, "src-uri", "amqp://far", "dest-uri", "amqp://")...)
}

func rejectedAfter(exchange string) fields {
	return func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("queue", "orders")
				e.Str("reason", "rejected")
				e.Str("exchange", exchange)
				e.Array("routing-keys", func(e *encode.Encoder) { e.Str("", "orders") })
			})
		})
	}
}

func parked(e *encode.Encoder) { e.Str("NServiceBus.FailedQ", "orders") }

func healthy(*encode.Encoder) {}

// inDLQ returns a message that was published to the exchange with the key dlq, and is read from that queue.
func inDLQ(t *testing.T, exchange string, headers ...fields) archive.Message {
	t.Helper()
	table := encode.Table(func(e *encode.Encoder) {
		for _, write := range headers {
			write(e)
		}
	})
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})

	batch := sources.Batch{Origin: archive.Origin{Queue: "dlq"}}
	m, err := batch.Put(wire.Delivery{Exchange: []byte(exchange), RoutingKey: []byte("dlq"), Header: header}, time.Now(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestOnlyWhatArrivedAsADeadLetterHasFailedElsewhere(t *testing.T) {
	t.Parallel()
	judge := NewJudge(nil, Here{})
	rejected := rejectedAfter("shop")
	notAnArray := func(e *encode.Encoder) { e.Str(federationHeader, "dlx") }

	for name, c := range map[string]struct {
		exchange      string
		link, failure fields
		want          bool
	}{
		"a federated dead-letter exchange": {"dlx", federatedTo("exchange", "dlx"), rejected, true},
		"a federated error exchange":       {"dlq", federatedTo("exchange", "dlq"), parked, true},
		"a federated dead-letter queue":    {"", federatedTo("queue", "dlq"), parked, true},
		"a shovel to the queue":            {"", shovelledWith("dest-queue", "dlq"), rejected, true},
		"a shovel to an error exchange":    {"dlq", shovelledWith("dest-exchange", "dlq"), parked, true},
		"a shovel that changes the key":    {"", shovelledWith("dest-exchange", "", "dest-exchange-key", "dlq"), rejectedAfter(""), true},

		"no link":                          {"dlx", healthy, rejected, false},
		"no failure":                       {"", federatedTo("queue", "dlq"), healthy, false},
		"a header of another form":         {"dlx", notAnArray, rejected, false},
		"a federated job":                  {"dlx", federatedTo("exchange", "shop"), rejected, false},
		"a federated job that was retried": {"dlx", federatedTo("exchange", "shop"), rejectedAfter("retry"), false},
		"one exchange for both":            {"shop", federatedTo("exchange", "shop"), rejected, false},
		"parked through that exchange":     {"shop", federatedTo("exchange", "shop"), parked, false},
		"a federated work queue":           {"", federatedTo("queue", "orders"), rejectedAfter(""), false},
		"failed again here":                {"dlx", federatedTo("queue", "dlq"), rejected, false},
		"shovelled back to work":           {"dlx", shovelledWith("src-queue", "dlq", "dest-queue", "orders"), rejectedAfter(""), false},
		"a shovelled job, parked":          {"", shovelledWith("dest-exchange", "", "dest-exchange-key", "orders"), parked, false},
		"a static shovel":                  {"dlx", shovelledWith("shovel-type", "static"), rejected, false},
	} {
		m := inDLQ(t, c.exchange, c.link, c.failure)
		if got := judge.Of(m) != nil; got != c.want {
			t.Errorf("%s: failed elsewhere is %t, want %t", name, got, c.want)
		}

		for _, rule := range judge.crossings {
			if verdict := judge.verdict(rule, m); !c.want && verdict != query.Yes {
				t.Errorf("%s: got %v from %s, want it selected", name, verdict, rule.By)
			}
		}
	}
}

func TestSiteHasNoCredentials(t *testing.T) {
	t.Parallel()
	for uri, want := range map[string]string{ // #nosec G101 -- made up
		"amqp://far:5672/shop":             "amqp://far:5672/shop",
		"amqp:///shop":                     "amqp:///shop",
		"amqp://al:secret@far/%2F":         "amqp://far/%2F",
		"amqp://al:se/c@ret@far":           "amqp://far",
		"amqps://far/shop?password=secret": "amqps://far/shop",
		"amqps://far?password=sec@ret":     "",
		"amqp://al:sec?ret@far":            "",
		"al:secret@far":                    "",
	} {
		m := inDLQ(t, "dlx", hop(federationHeader, "uri", uri))
		if got := federated().Site(m); got != want {
			t.Errorf("%s: got %q, want %q", uri, got, want)
		}
	}
}

func TestShovelWithinOneBrokerCrossesNothing(t *testing.T) {
	t.Parallel()
	for uris, want := range map[[2]string]bool{
		{"amqp://", "amqp://localhost"}:          false,
		{"amqp://127.0.0.1:5672", "amqp:///%2F"}: false,
		{"amqp:///shop", "amqp:///shop"}:         false,
		{"amqp://", "amqp://localhost:5673"}:     true,
		{"amqp://", "amqp://localhost.example"}:  true,
		{"amqp:///shop", "amqp://localhost"}:     true,
	} {
		link := hop(shovelHeader, "dest-queue", "dlq", "src-uri", uris[0], "dest-uri", uris[1])
		if got := NewJudge(nil, Here{}).Of(inDLQ(t, "", link, rejectedAfter("shop"))) != nil; got != want {
			t.Errorf("%v: failed elsewhere is %t, want %t", uris, got, want)
		}
	}
}

func TestSiteOfAPushingShovelIsItsCluster(t *testing.T) {
	t.Parallel()
	for uri, want := range map[string]string{
		"amqp://":          "rabbit@far",
		"amqp://localhost": "rabbit@far",
		"amqp:///shop":     "rabbit@far/shop",
		"amqp://other":     "amqp://other",
		"":                 "",
	} {
		m := inDLQ(t, "", hop(shovelHeader, "shovelled-by", "rabbit@far", "src-uri", uri))
		if got := (Here{}).shovelled().Site(m); got != want {
			t.Errorf("%q: got %q, want %q", uri, got, want)
		}
	}
}
