package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"
)

// simStatisticsInterval is RabbitMQ's default. Each channel and each queue emits its statistics on a timer of its own.
const simStatisticsInterval = 5 * time.Second

type simJSON = map[string]any

// simCounter has the time of each event.
type simCounter []time.Time

func (c simCounter) before(t time.Time) int {
	return sort.Search(len(c), func(i int) bool { return !c[i].Before(t) })
}

func (q *simQueue) count(names ...string) {
	for _, name := range names {
		q.counters[name] = append(q.counters[name], time.Now())
	}
}

type simTotals struct {
	at                        time.Time
	ready, unacked, consumers int
}

func (q *simQueue) recordTotals() {
	now := simTotals{time.Now(), len(q.ready), q.unacked, len(q.consumers)}
	before := q.totalsAt(now.at)
	before.at = now.at
	if now != before {
		q.totals = append(q.totals, now)
	}
}

func (q *simQueue) totalsAt(t time.Time) simTotals {
	for _, totals := range slices.Backward(q.totals) {
		if !totals.at.After(t) {
			return totals
		}
	}
	return simTotals{}
}

func lastEmission(t time.Time, phase time.Duration) time.Time {
	return t.Add(-phase).Truncate(simStatisticsInterval).Add(phase)
}

// RoundTrip is the management API. It takes mu.
func (b *simBroker) RoundTrip(r *http.Request) (*http.Response, error) {
	pause(r.Context(), b.ResponseTime/2)
	response, err := b.respond(r)
	pause(r.Context(), b.ResponseTime/2)
	if r.Context().Err() != nil {
		return nil, r.Context().Err()
	}
	return response, err
}

func (b *simBroker) respond(r *http.Request) (*http.Response, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, errors.New("the network is down")
	}

	w := httptest.NewRecorder()
	path := strings.Replace(strings.TrimPrefix(r.URL.EscapedPath(), "/api/"), "/%2F", "", 1)
	resource := b.resource(path, r.URL.Query())
	if resource == nil {
		w.WriteHeader(http.StatusNotFound)
		resource = map[string]string{"error": "Object Not Found", "reason": "Not Found"}
	}
	err := json.NewEncoder(w).Encode(resource)
	return w.Result(), err
}

func (b *simBroker) resource(path string, query url.Values) any {
	switch path {
	case "overview":
		rates := "basic"
		if b.NoRates {
			rates = "none"
		}
		return simJSON{"rabbitmq_version": b.version(), "product_name": "RabbitMQ", "node": simNode, "rates_mode": rates}
	case "vhosts":
		return []simJSON{{"name": "/", "tracing": b.tracing}}
	case "policies", "operator-policies":
		return []simJSON{}
	case "exchanges":
		return []simJSON{b.listExchange("", query), b.listExchange(simExchange, query), {"name": "amq.rabbitmq.trace", "type": "topic"}}
	case "exchanges/amq.default":
		return b.listExchange("", query)
	case "exchanges/" + simExchange:
		return b.listExchange(simExchange, query)
	}

	var queues, bindings []simJSON
	for _, q := range b.queues() {
		switch path {
		case "queues/" + q.name:
			return b.listQueue(q, query)
		case "queues/" + q.name + "/bindings":
			return q.listBindings()
		case "queues":
			queues = append(queues, b.listQueue(q, query))
		case "bindings":
			bindings = append(bindings, q.listBindings()...)
		}
	}
	if path == "queues" && b.DeadLetters {
		queues = append(queues, b.listFeeder())
	}
	if query.Has("page") {
		return simJSON{"items": queues}
	}
	if list := slices.Concat(queues, bindings); len(list) > 0 {
		return list
	}
	return nil
}

func (b *simBroker) listExchange(name string, query url.Values) simJSON {
	var published simCounter
	for _, m := range b.published {
		if m.counted && m.exchange == name {
			published = append(published, m.enqueuedAt)
		}
	}
	if name == "" {
		published = append(published, b.elsewhere...)
		slices.SortFunc(published, time.Time.Compare)
	}
	return simJSON{"name": name, "type": "direct", "message_stats": b.messageStats(map[string]simCounter{"publish_in": published}, query)}
}

func (q *simQueue) listBindings() []simJSON {
	entry := func(exchange, key string) simJSON {
		return simJSON{"source": exchange, "destination": q.name, "destination_type": "queue", "routing_key": key, "properties_key": key}
	}
	list := []simJSON{entry("", q.name)}
	for binding := range q.bindings {
		list = append(list, entry(binding.exchange, binding.key))
	}
	return list
}

func (b *simBroker) listFeeder() simJSON {
	arguments := simJSON{"x-dead-letter-exchange": simExchange, "x-dead-letter-routing-key": simKey}
	if b.Unbound {
		arguments = simJSON{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": simQueueName}
	}
	return simJSON{"name": simFeeder, "vhost": "/", "node": simNode, "type": "classic", "arguments": arguments}
}

func (b *simBroker) listQueue(q *simQueue, query url.Values) simJSON {
	entry := simJSON{
		"name": q.name, "vhost": "/", "node": simNode, "type": b.typeOf(q), "arguments": simJSON{},
		"auto_delete": q.owner != nil, "exclusive": q.owner != nil,
	}
	if b.TTL > 0 && q == b.queue {
		entry["arguments"] = simJSON{"x-message-ttl": b.TTL.Milliseconds()}
	}

	totals := q.totalsAt(lastEmission(time.Now(), 0))
	switch {
	case !b.NoStatistics && !query.Has("disable_stats"):
		details := []simJSON{}
		for _, c := range q.consumers {
			details = append(details, simJSON{"consumer_tag": c.tag, "channel_details": simJSON{"node": simNode}})
		}
		entry["consumer_details"] = details
		entry["consumers"] = totals.consumers
		entry["message_bytes"] = 3 * (totals.ready + totals.unacked)
		entry["message_stats"] = b.messageStats(q.counters, query)
	case !query.Has("enable_queue_totals"):
		return entry
	case !b.isQuorum(q): // the queue itself is asked
		totals = q.totalsAt(time.Now())
	}

	entry["messages"] = totals.ready + totals.unacked
	entry["messages_ready"] = totals.ready
	entry["messages_unacknowledged"] = totals.unacked
	return entry
}

// messageStats returns nil until something has been counted.
func (b *simBroker) messageStats(counters map[string]simCounter, query url.Values) simJSON {
	stats := simJSON{}
	age, _ := strconv.Atoi(query.Get("msg_rates_age"))
	for name, counter := range counters {
		phase := b.DeliverPhase
		if strings.HasPrefix(name, "publish") {
			phase = b.PublishPhase
		}
		earlier := func(by time.Duration) int { return counter.before(lastEmission(time.Now().Add(-by), phase)) }
		if earlier(0) == 0 {
			continue
		}

		var samples []simJSON
		for by := time.Duration(0); age > 0 && by <= time.Duration(age)*time.Second; by += simStatisticsInterval {
			samples = append(samples, simJSON{"sample": earlier(by), "timestamp": lastEmission(time.Now().Add(-by), 0).UnixMilli()})
		}
		rate := float64(earlier(0)-earlier(simStatisticsInterval)) / simStatisticsInterval.Seconds()
		stats[name] = earlier(0)
		stats[name+"_details"] = simJSON{"rate": rate, "samples": samples}
	}

	if !b.hasCounters() || len(stats) == 0 {
		return nil
	}
	return stats
}

// pause ends early if ctx is done.
func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
