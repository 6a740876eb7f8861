package action

import (
	"cmp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// parked is a failure of orders, as its zero value is parked: in errors, through the exchange errors, with the key
// order.failed. "-" is an empty value.
type parked struct {
	queue, exchange, key string
	body, id, err        string
	origin               string
	source               string // of its last redrive
	redrives             int32
	rejected             bool
	topic                string // on which Watermill has poisoned it
}

func (f parked) in() string { return cmp.Or(f.queue, "errors") }

func (f parked) message(t *testing.T) archive.Message {
	or := func(value, standard string) string { return strings.TrimPrefix(cmp.Or(value, standard), "-") }
	table := encode.Table(func(e *encode.Encoder) {
		if f.topic != "" {
			e.Str("reason_poisoned", or(f.err, "no stock"))
			e.Str("topic_poisoned", f.topic)
		} else {
			e.Str("x-error", or(f.err, "no stock"))
			e.Str("x-original-queue", or(f.origin, "orders"))
		}
		if f.rejected {
			rejectedIn("x-death", "orders")(e)
		}
		if f.redrives > 0 {
			e.Int32(counterHeader, f.redrives)
			e.Str(targetHeader, "orders")
			e.Str(sourceHeader, or(f.source, "errors"))
		}
	})

	body := []byte(or(f.body, "order"))
	header := wire.AppendContentHeaderPayload(nil, uint64(len(body)),
		wire.Property{Name: "headers", Raw: table}, wire.Property{Name: "message_id", Raw: []byte(or(f.id, "1"))})
	return delivered(t, or(f.exchange, "errors"), or(f.key, "order.failed"), header, body)
}

// earlierAction is a redrive or a move of one message. A redrive without to goes to orders.
type earlierAction struct {
	verb Verb
	to   string
	of   parked
}

func (a earlierAction) writeTo(t *testing.T, j journal.Journal) {
	entry, err := j.Stage()
	must(t, err)
	defer entry.Close()

	target := cmp.Or(a.to, "orders")
	m := a.of.message(t)
	must(t, entry.AddOriginal(m, target, &journal.Original{Print: journal.FingerprintOf(m)}))
	must(t, beginRecord(entry, &Record{Format: journal.Format, Verb: a.verb, Queue: a.of.in(), To: a.to, Targets: []string{target}}))
	must(t, entry.LogStates([]journal.Event{{N: 1, State: journal.Done}}))
}

type acceptingBroker struct{ listedQueues }

func (acceptingBroker) Accepts(risk source.Risk) bool { return risk == source.RiskInheritedOrigin }

func TestOrigin_OfAMessageWithTheHeadersOfARedrive(t *testing.T) {
	t.Parallel()
	const (
		sent    = "sent"
		doubted = "sent if the risk is accepted"
		refused = "refused"
		ours    = ownExchangePrefix + "quarantine"
	)
	redriven := func(f parked) earlierAction { return earlierAction{Redrive, "", f} }
	ofBilling := earlierAction{Redrive, "billing", parked{body: "bill", id: "b", origin: "billing"}}
	rejected := redriven(parked{exchange: "dlx", rejected: true})
	alone := []earlierAction{redriven(parked{})}
	shared := []earlierAction{redriven(parked{}), ofBilling}
	quarantined := []earlierAction{{Move, "quarantine", parked{}}, redriven(parked{queue: "quarantine", exchange: ours})}
	bare := []earlierAction{redriven(parked{body: "-", id: "-"}), ofBilling}
	poisoned := []earlierAction{redriven(parked{topic: "placed"})}
	parcel := parked{body: "parcel", err: "no address"}

	for name, test := range map[string]struct {
		journal []earlierAction
		now     parked
		want    string
	}{
		"the same failure":       {shared, parked{}, sent},
		"another error":          {shared, parked{err: "timeout"}, sent},
		"another error and id":   {shared, parked{err: "timeout", id: "2"}, sent},
		"another error and body": {shared, parked{err: "timeout", body: "order, attempt 2"}, doubted},
		"all is new":             {alone, parked{err: "timeout", body: "parcel", id: "2"}, doubted},
		"redriven elsewhere":     {shared, parked{body: "bill", id: "b"}, doubted},
		"an empty journal":       {nil, parked{}, sent},
		"and another queue":      {nil, parked{queue: "lot"}, doubted},
		"and another's queue":    {nil, parked{queue: "shipping.error"}, refused},

		"another body":                   {shared, parked{body: "order, attempt 2"}, sent},
		"only the id, with one service":  {alone, parcel, sent},
		"the error of an older original": {append([]earlierAction{redriven(parked{err: parcel.err})}, shared...), parcel, sent},
		"the error of another order":     {append(shared[:2:2], redriven(parked{id: "2", err: parcel.err})), parcel, sent},
		"the error of another service":   {append(alone[:1:1], earlierAction{Redrive, "shipping", parcel}), parcel, doubted},

		"the same topic":              {poisoned, parked{topic: "placed", err: "timeout"}, sent},
		"another topic":               {poisoned, parked{topic: "packed"}, doubted},
		"an older original's topic":   {append(poisoned[:1:1], redriven(parked{topic: "packed"})), parked{topic: "placed"}, sent},
		"an original without a topic": {[]earlierAction{rejected}, parked{topic: "placed"}, sent},

		"empty, and the same error": {bare, parked{body: "-", id: "-"}, sent},
		"empty, and another error":  {bare, parked{body: "-", id: "-", err: "no address"}, doubted},
		"empty, with one service":   {bare[:1], parked{body: "-", id: "-", err: "timeout"}, sent},
		"no body, but the id":       {[]earlierAction{redriven(parked{body: "-"}), ofBilling}, parked{body: "-", err: "timeout"}, sent},

		"forwarded, another's key":      {alone, parked{key: "shipping"}, refused},
		"forwarded, another's exchange": {alone, parked{exchange: "shipping.errors"}, refused},
		"forwarded, another's queue":    {alone, parked{queue: "shipping.error"}, refused},
		"forwarded, some key":           {alone, parked{key: "parcel.failed"}, doubted},
		"forwarded, some exchange":      {alone, parked{exchange: "parcels"}, doubted},
		"forwarded, some queue":         {alone, parked{queue: "lot"}, doubted},

		"a key for each error": {alone, parked{key: "order.timeout", err: "timeout"}, sent},
		"the same, shared":     {shared, parked{key: "order.timeout", err: "timeout"}, doubted},
		"another's first word": {alone, parked{key: "shipping.timeout"}, refused},
		"another's last word":  {alone, parked{key: "order.shipping"}, refused},

		"the target's key":       {shared, parked{key: "orders"}, sent},
		"the target's queue":     {shared, parked{queue: "orders.error"}, sent},
		"a growing key":          {shared, parked{key: "order.order.failed.2"}, sent},
		"restored":               {shared, parked{exchange: ownExchangePrefix + "errors"}, sent},
		"it has named its queue": {[]earlierAction{{Redrive, "orders", parked{origin: "-"}}, ofBilling}, parked{key: "other"}, sent},

		"rejected, then parked": {[]earlierAction{rejected}, parked{}, sent},
		"and with two services": {[]earlierAction{rejected, ofBilling}, parked{}, doubted},

		"after a quarantine":     {quarantined, parked{source: "quarantine", err: "timeout"}, sent},
		"and forwarded":          {quarantined, parked{source: "quarantine", key: "shipping"}, refused},
		"a quarantine by --to":   {[]earlierAction{{Redrive, "quarantine", parked{}}, redriven(parked{queue: "quarantine", exchange: ours, redrives: 1})}, parked{source: "quarantine", redrives: 2}, sent},
		"quarantined again":      {append(quarantined[:2:2], earlierAction{Move, "quarantine", parked{source: "quarantine", redrives: 1}}), parked{queue: "quarantine", exchange: ours, source: "quarantine"}, sent},
		"another's, quarantined": {append(quarantined[:2:2], earlierAction{Move, "quarantine", parked{queue: "shipping.error", redrives: 1}}), parked{queue: "quarantine", exchange: ours, source: "quarantine"}, refused},

		"the fourth failure": {
			append(shared[:2:2], redriven(parked{id: "2", redrives: 1}), redriven(parked{id: "2", body: "changed", redrives: 2})),
			parked{id: "3", body: "changed", err: "timeout", redrives: 3}, sent,
		},
		"accepted once": {append(alone[:1:1], redriven(parked{queue: "lot", redrives: 1})), parked{queue: "lot", source: "lot", redrives: 2}, sent},
	} {
		j := onDisk(t.TempDir())
		for _, a := range test.journal {
			a.writeTo(t, j)
		}
		test.now.redrives = max(test.now.redrives, 1)

		origin := func(b Broker) (queue, reason string) {
			p := preparerOf(Request{Verb: Redrive, Queue: test.now.in()}, b)
			p.redriven = newEarlierRedrives(j, &Record{Queue: p.Queue})
			out, reason := p.prepare(t.Context(), test.now.message(t), "", sender{})
			return out.queue, reason
		}
		b := listedQueues{names: []string{"orders", "shipping", "billing", "errors", "quarantine", "lot"}}
		queue, reason := origin(b)
		accepted, _ := origin(acceptingBroker{b})

		got := map[[3]bool]string{{true, false, true}: sent, {false, true, true}: doubted, {}: refused}[[3]bool{
			queue == "orders", strings.Contains(reason, "--accept inherited-origin"), accepted == "orders",
		}]
		if got != test.want {
			t.Errorf("%s: got %q %s, and %q if accepted; want it %s", name, queue, reason, accepted, test.want)
		}
	}
}
