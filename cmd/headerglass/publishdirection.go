package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// oneDirection keeps the messages of a file that went one way, and says what it leaves out. A relay
// and a capture see a message when it is published, and again when it is delivered or returned.
func oneDirection(all []parcel, direction string) (kept []parcel, notes []string) {
	ways := map[string][]parcel{}
	for _, p := range all {
		way := "delivered"
		switch p.method {
		case wire.Publish:
			way = "published"
		case wire.Return:
			way = "returned"
		}
		ways[way] = append(ways[way], p)
	}
	for _, way := range []string{"published", "delivered", "returned"} {
		n := len(ways[way])
		switch {
		case n == 0:
		case way == direction || (direction == "auto" && kept == nil):
			kept = ways[way]
		case way == "returned":
			notes = append(notes, plural.Of(n, "returned message")+" skipped: a return repeats a published message")
		default:
			notes = append(notes, fmt.Sprintf(
				"%s skipped, so that none is published twice; --direction %s takes %s instead",
				plural.Of(n, way+" message"), way, plural.Verb(n, "it", "them")))
		}
	}
	return kept, notes
}

func isTracedPublication(wrapperKey []byte) bool {
	return bytes.HasPrefix(wrapperKey, []byte("publish."))
}

// firehoseNotes warn that a saved firehose is sent as it was saved, which is right only for a consumer of traces.
func firehoseNotes(parcels []parcel) []string {
	var wrappers, publications int
	for _, p := range parcels {
		if p.wrapper {
			wrappers++
		}
		if p.wrapper && isTracedPublication(p.RoutingKey) {
			publications++
		}
	}
	if wrappers == 0 {
		return nil
	}

	return []string{fmt.Sprintf("%s of RabbitMQ's firehose, for %s and %s. Wrappers are sent, and not the messages in them: "+
		"consumers get the firehose's routing keys and headers, and each body once for every time that it was traced",
		plural.Of(wrappers, "wrapper"), plural.Of(publications, "publication"), deliveries(wrappers-publications))}
}

func deliveries(n int) string {
	return fmt.Sprintf("%d %s", n, plural.Verb(n, "delivery", "deliveries"))
}

// repeatsWithoutDirection warns of messages that may be one message twice, in a Parquet file that
// does not record which way each went.
func repeatsWithoutDirection(parcels []parcel) (notes []string) {
	type content struct {
		key  string
		body [sha256.Size]byte
	}
	distinct := map[content]bool{}
	for _, p := range parcels {
		if p.method != wire.Deliver {
			return nil
		}
		distinct[content{string(p.RoutingKey), sha256.Sum256(p.Body)}] = true
	}
	if n := len(parcels) - len(distinct); n > 0 {
		notes = append(notes, plural.Of(n, "message")+" with the routing key and body of an earlier one. "+
			"The file does not say which were published and which delivered, so all go out; "+
			"if it is from a relay or a capture, export it again with the filter $method = publish")
	}
	return notes
}
