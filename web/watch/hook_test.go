package watch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// The example that Standard Webhooks publishes for its libraries.
func TestSign(t *testing.T) {
	h, err := NewHook("http://h/", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
	if err != nil {
		t.Fatal(err)
	}
	got := sign(h.key, "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", []byte(`{"test": 2432232314}`))
	if want := "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestWrongHooks(t *testing.T) {
	for _, tt := range [][2]string{
		{"hunter2", ""}, {"ftp://h/hunter2", ""}, {"http:///hunter2", ""}, {"http://h/%zzhunter2", ""},
		{"http://h/", "whsec_hunter2!"},
	} {
		if _, err := NewHook(tt[0], tt[1]); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", tt, err)
		}
	}
}

// told is what a webhook gets.
type told struct {
	Text string
	Data struct {
		Watches []struct {
			Name, Filter, Above string
			Matches             uint64
			Total               map[string]uint64
		}
	}
}

// A receiver gets a signed JSON as soon as a watch goes above its rate.
func TestHookIsTold(t *testing.T) {
	type request struct {
		http.Header
		body []byte
	}
	got := make(chan request, 1)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- request{r.Header, body}
	}))
	defer receiver.Close()
	hook, err := NewHook(receiver.URL+"/hook", "hunter2")
	if err != nil {
		t.Fatal(err)
	}
	q := newQueue("orders", archive.Config{})
	set := newSet(t, q)
	w, err := New(Config{Watches: watches(t, "acme=tenant = acme above 2/m"), Sources: set.All(), Hook: hook})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx, set) })
	defer running.Wait()
	defer stop()
	for range 3 {
		q.put("tenant", "acme")
	}
	var r request
	select {
	case r = <-got:
	case <-time.After(20 * time.Second):
		t.Fatal("nothing was sent")
	}
	id, at := r.Get("webhook-id"), r.Get("webhook-timestamp")
	if want := sign([]byte("hunter2"), id, at, r.body); id == "" || at == "" || r.Get("webhook-signature") != want {
		t.Errorf("the signature is %q, want %q", r.Get("webhook-signature"), want)
	}
	var said told
	if err := json.Unmarshal(r.body, &said); err != nil {
		t.Fatal(err)
	}
	one := said.Data.Watches[0]
	if said.Text != "acme: 3 matches in a minute, which is above 2/m" || one.Name != "acme" ||
		one.Filter != "tenant = acme" || one.Above != "2/m" || one.Matches != 3 || one.Total["orders"] != 3 {
		t.Errorf("%s", r.body)
	}
}

// transport stands for the network: each request is answered by the next of its answers, 0 being
// none.
type transport struct {
	answers []int
	at      []time.Duration // since the start
	ids     []string
	bodies  []told
	start   time.Time
	header  http.Header // of every answer
}

func (n *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	var body told
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		return nil, err
	}
	n.at = append(n.at, time.Since(n.start).Truncate(time.Second))
	n.ids, n.bodies = append(n.ids, r.Header.Get("Webhook-Id")), append(n.bodies, body)
	answer := http.StatusNoContent
	if len(n.answers) > 0 {
		answer, n.answers = n.answers[0], n.answers[1:]
	}
	if answer == 0 {
		return nil, errors.New("connection refused")
	}
	return &http.Response{StatusCode: answer, Header: n.header, Body: http.NoBody}, nil
}

// What is not taken is sent again, later each time. A minute after it was taken, everything that
// has gone above its rate meanwhile is told in one, though it may be over.
func TestHookIsToldAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		network := &transport{answers: []int{0, 503, 302}, start: time.Now()}
		hook, err := NewHook("https://user:hunter2@hooks.example/hunter2?key=hunter2", "hunter2")
		if err != nil {
			t.Fatal(err)
		}
		q := newQueue("q", archive.Config{})
		set := newSet(t, q)
		w, err := New(Config{
			Watches: watches(t, "a=a above 0/m", "b=b above 0/m", "c=c above 0/m", "quiet=a"),
			Sources: set.All(), Hook: hook, Transport: network, Logger: slog.New(slog.NewTextHandler(&log, nil)),
		})
		if err != nil {
			t.Fatal(err)
		}
		go w.Run(t.Context(), set)
		q.put("a", "")
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if want := "the webhook at hooks.example refused the call: 503 Service Unavailable"; w.Trouble() != want {
			t.Errorf("the trouble is %q, want %q", w.Trouble(), want)
		}
		q.put("b", "")
		q.put("c", "")
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		if w.Trouble() != "" {
			t.Errorf("the trouble is %q", w.Trouble())
		}
		// 5, 10 and 20 s between the tries, and a minute after the last.
		want := []time.Duration{0, 5 * time.Second, 15 * time.Second, 35 * time.Second, 95 * time.Second}
		if !slices.Equal(network.at, want) {
			t.Fatalf("sent after %v, want %v", network.at, want)
		}
		if network.ids[0] != network.ids[3] || network.ids[3] == network.ids[4] {
			t.Errorf("the ids are %v: one for each JSON", network.ids)
		}
		var names []string
		for _, one := range network.bodies[4].Data.Watches {
			names = append(names, one.Name)
		}
		if !slices.Equal(names, []string{"b", "c"}) {
			t.Errorf("the second is about %v", names)
		}
		if strings.Contains(log.String(), "hunter2") || strings.Count(log.String(), "hooks.example") != 3 {
			t.Errorf("the log says: %s", log.String())
		}
	})
}

// A webhook that stays away for an hour is not told of what is old by then.
func TestHookIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &transport{answers: make([]int, 100), start: time.Now()}
		hook, err := NewHook("http://hooks.example/", "")
		if err != nil {
			t.Fatal(err)
		}
		q := newQueue("q", archive.Config{})
		set := newSet(t, q)
		w, err := New(Config{
			Watches: watches(t, "a=a above 0/m", "b=b above 0/m"), Sources: set.All(), Hook: hook, Transport: network,
		})
		if err != nil {
			t.Fatal(err)
		}
		go w.Run(t.Context(), set)
		q.put("a", "")
		time.Sleep(time.Minute)
		q.put("b", "")
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		last := network.bodies[len(network.bodies)-1].Data.Watches
		if len(last) != 1 || last[0].Name != "b" {
			t.Errorf("the last try is about %v, want b", last)
		}
		if n := len(network.at); n > 40 {
			t.Errorf("%d tries in two hours", n)
		}
	})
}
