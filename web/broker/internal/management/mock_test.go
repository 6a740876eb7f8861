package management

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

const responseTime = 10 * time.Millisecond

// mockAPI has the queues q0, q1 and so on in each virtual host. It is for virtual time.
type mockAPI struct {
	mu         sync.Mutex
	queues     int
	statistics bool
	version3   bool   // only lists have totals
	password   string // that clients send
	// refuse returns the status 0 for a request that is accepted. It may be nil.
	refuse func(path, password string) (status int, reason string)

	counts mockCounts
}

type mockCounts struct {
	requests, refused int
	visited           int // queues that the broker has gone through
}

type mockObject = map[string]any

func (m *mockAPI) change(do func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	do()
}

// during returns what was counted in so much time.
func (m *mockAPI) during(d time.Duration) (counts mockCounts) {
	m.change(func() { m.counts = mockCounts{} })
	time.Sleep(d)
	m.change(func() { counts = m.counts })
	return counts
}

func (m *mockAPI) client(t *testing.T, vhost string) *Client {
	t.Helper()
	cfg := dial.Config{URL: "amqp://al@broker.invalid/" + vhost, ManagementURL: "http://broker.invalid"}
	cfg.Reread = func() (dial.Config, error) {
		current := cfg
		m.change(func() { current.Password = m.password })
		return current, nil
	}

	d, err := dial.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	client, err := New(cfg.ManagementURL, d, &http.Client{Transport: m})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// follow polls for the first queues until the test ends. It returns once the rounds are regular, between two of them.
func follow(t *testing.T, client *Client, sources int) *API {
	api := NewAPI(client, nil)
	var watching sync.WaitGroup
	t.Cleanup(watching.Wait)

	for i := range sources {
		watch := api.Watch(Subject{Queue: fmt.Sprint("q", i), Private: fmt.Sprint("private", i)})
		watching.Go(func() {
			for watch.Next(t.Context(), nil) != nil {
				continue
			}
		})
	}
	time.Sleep(3*PollEvery + PollEvery/2)
	return api
}

func listQueues(ctx context.Context, client *Client) error {
	return client.Get(ctx, nil, new(any), "the queues", "queues", client.Dialer.VHost())
}

func (m *mockAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	var body any
	m.change(func() { body = m.respond(w, r) })
	err := json.NewEncoder(w).Encode(body)

	time.Sleep(responseTime)
	if r.Context().Err() != nil {
		return nil, r.Context().Err()
	}
	return w.Result(), err
}

func (m *mockAPI) respond(w http.ResponseWriter, r *http.Request) any {
	m.counts.requests++
	path := strings.TrimPrefix(r.URL.Path, "/api/")
	if m.refuse != nil {
		_, password, _ := r.BasicAuth()
		if status, reason := m.refuse(path, password); status != 0 {
			m.counts.refused++
			w.WriteHeader(status)
			return mockObject{"error": map[bool]string{true: "not_found"}[status == http.StatusNotFound], "reason": reason}
		}
	}

	switch parts := strings.Split(path, "/"); {
	case parts[0] == "exchanges":
		return []mockObject{{"name": "x", "type": "direct"}}
	case parts[0] == "bindings":
		return m.list("", mockBinding)
	case parts[0] != "queues":
		return []mockObject{}
	case len(parts) == 2 && r.URL.Query().Has("page"):
		return mockObject{"items": m.list(r.URL.Query().Get("name"), m.queue), "total_count": m.queues}
	case len(parts) == 2:
		return m.list("", m.queue)
	case len(parts) == 3:
		m.counts.visited++
		entry := m.queue(parts[2])
		if m.version3 {
			delete(entry, "messages_unacknowledged")
		}
		return entry
	default:
		m.counts.visited++
		return []mockObject{mockBinding(parts[2])}
	}
}

// list filters last, as RabbitMQ does.
func (m *mockAPI) list(pattern string, entry func(queue string) mockObject) (entries []mockObject) {
	const privateQueues = 64

	var names []string
	for i := range m.queues {
		names = append(names, fmt.Sprint("q", i))
	}
	for i := range privateQueues {
		names = append(names, fmt.Sprint("private", i))
	}
	m.counts.visited += len(names)

	filter := regexp.MustCompile(pattern)
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return !filter.MatchString(name) }) {
		entries = append(entries, entry(name))
	}
	return entries
}

func (m *mockAPI) queue(name string) mockObject {
	entry := mockObject{"name": name, "type": "classic", "messages_unacknowledged": 2}
	if m.statistics {
		entry["consumers"] = 0
		entry["message_stats"] = mockObject{"publish": 7}
	}
	return entry
}

func mockBinding(queue string) mockObject {
	return mockObject{"source": "x", "destination": queue, "destination_type": "queue", "routing_key": queue}
}
