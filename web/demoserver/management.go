package demoserver

import (
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

type jsonObject = map[string]any

// routesLike is the RabbitMQ release whose routing rules the server follows.
const routesLike = "4.2.0"

// Management serves the read-only part of RabbitMQ's management API that copies and routes need. It asks for no
// login, so it belongs on loopback. The server keeps no arguments from clients and has no policies, so those are empty.
func (s *Server) Management() http.Handler {
	routes := map[string]func(name string) (response any, found bool){
		"vhosts":              func(string) (any, bool) { return []jsonObject{{"name": s.cfg.VHost, "tracing": false}}, true },
		"overview":            func(string) (any, bool) { return jsonObject{"rabbitmq_version": routesLike}, true },
		"policies/*":          func(string) (any, bool) { return []jsonObject{}, true },
		"operator-policies/*": func(string) (any, bool) { return []jsonObject{}, true },
		"queues/*":            func(string) (any, bool) { return describeAll(s.queues, s.describeQueue), true },
		"queues/*/*":          s.describeQueue,
		"exchanges/*":         func(string) (any, bool) { return describeAll(s.kinds, s.describeExchange), true },
		"exchanges/*/*":       s.describeExchange,
		"bindings/*":          func(string) (any, bool) { return s.describeBindings(func(binding) bool { return true }), true },
		"queues/*/*/bindings": func(name string) (any, bool) {
			return s.describeBindings(func(b binding) bool { return b.queue == name }), s.queues[name] != nil
		},
		"exchanges/*/*/bindings/source": func(name string) (any, bool) {
			return s.describeBindings(func(b binding) bool { return b.exchange == name }), s.kinds[name] != ""
		},
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route, name := s.managementRoute(r.URL)
		describe := routes[route]
		if route == "queues/*" && r.URL.Query().Has("page") {
			describe = func(string) (any, bool) { return s.describeQueuePage(r.URL.Query()) }
		}
		if describe == nil || r.Method != http.MethodGet {
			answerNotFound(w)
			return
		}

		s.mu.Lock()
		response, found := describe(name)
		s.mu.Unlock()
		if !found {
			answerNotFound(w)
			return
		}

		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(response) // it fails only if the client has gone
	})
}

// managementRoute replaces the virtual host and the name in a path with *. http.ServeMux would take the virtual host
// "%2F" for a trailing slash.
func (s *Server) managementRoute(u *url.URL) (route, name string) {
	const vhostAt, nameAt = 1, 2

	parts := strings.Split(strings.TrimPrefix(u.EscapedPath(), "/api/"), "/")
	if len(parts) > vhostAt && parts[vhostAt] == url.PathEscape(s.cfg.VHost) {
		parts[vhostAt] = "*"
	}
	if len(parts) > nameAt {
		name, _ = url.PathUnescape(parts[nameAt]) // EscapedPath is valid
		parts[nameAt] = "*"
	}

	return strings.Join(parts, "/"), name
}

func describeAll[T any](byName map[string]T, describe func(string) (any, bool)) []any {
	list := []any{}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		one, _ := describe(name)
		list = append(list, one)
	}

	return list
}

// ListDeadLetterQueue has the management API say that a declared queue dead-letters to another. The caller plays that part.
func (s *Server) ListDeadLetterQueue(queue, deadLetterQueue string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queues[queue].deadLetterQueue = deadLetterQueue
}

func (s *Server) describeQueue(name string) (any, bool) {
	q := s.queues[name]
	if q == nil {
		return nil, false
	}

	arguments := jsonObject{}
	if q.deadLetterQueue != "" {
		arguments = jsonObject{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": q.deadLetterQueue}
	}
	if q.owner != nil { // arguments are not stored, and only copies declare exclusive queues
		arguments = jsonObject{"x-max-length": math.MaxInt32, "x-max-length-bytes": math.MaxInt32, "x-overflow": "drop-head"}
	}

	return jsonObject{
		"name": name, "vhost": s.cfg.VHost, "type": "classic", "state": "running", "arguments": arguments,
		"auto_delete": q.autoDelete, "exclusive": q.owner != nil, "consumers": len(q.consumers),
		"messages": q.size(), "messages_ready": q.waiting(), "messages_unacknowledged": q.unsettled,
		"reductions": time.Now().UnixMilli(), // a change tells a trial that the counts are fresh
		"message_stats": jsonObject{
			"publish": q.place, "ack": q.place - uint64(q.size()), // #nosec G115 -- a length
			"publish_details": q.published.describe(), "ack_details": q.acked.describe(),
		},
	}, true
}

func (s *Server) describeExchange(name string) (any, bool) {
	kind := s.kinds[name]
	if name == "amq.default" { // the API's name for the default exchange
		kind = "direct"
	}
	if kind == "" {
		return nil, false
	}

	return jsonObject{
		"name": name, "vhost": s.cfg.VHost, "type": kind, "auto_delete": false, "arguments": jsonObject{},
		"message_stats": jsonObject{"publish_in_details": s.meterOf(name).describe()},
	}, true
}

func (s *Server) describeBindings(wanted func(binding) bool) []jsonObject {
	list := []jsonObject{}
	for _, b := range s.bindings {
		if wanted(b) {
			list = append(list, s.describeBinding(b))
		}
	}

	return list
}

func (s *Server) describeBinding(b binding) jsonObject {
	described := jsonObject{
		"source": b.exchange, "destination": b.queue, "destination_type": "queue", "vhost": s.cfg.VHost,
		"routing_key": b.key, "properties_key": url.QueryEscape(b.key), "arguments": jsonObject{},
	}
	if b.toExchange != "" {
		described["destination"] = b.toExchange
		described["destination_type"] = "exchange"
	}
	if b.header != "" {
		described["arguments"] = jsonObject{b.header: b.text}
	}

	return described
}

// answerNotFound answers as RabbitMQ does. Any other 404 passes for a proxy's.
func answerNotFound(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusNotFound)
	_ = json.NewEncoder(w).Encode(jsonObject{"error": "Object Not Found", "reason": "Not Found"}) // it fails only if the client has gone
}
