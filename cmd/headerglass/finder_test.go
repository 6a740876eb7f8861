package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// listing is a search whose queues a test sets.
type listing struct {
	queues  []string
	more    int // queues that match beside these
	fails   error
	deleted map[string]bool
}

func (l *listing) reading() reading {
	return reading{search: &search{
		what: `the pattern "q*"`,
		list: func(context.Context) (found source.Queues, _ error) {
			for _, name := range l.queues {
				found.List = append(found.List, source.Queue{Name: name})
			}
			found.Matching = len(found.List) + l.more
			return found, l.fails
		},
		source: func(q source.Queue) reading {
			return reading{
				origin: archive.Origin{Source: sources.Name(q.Name), Queue: q.Name},
				cfg:    broker.Config{URL: "amqp://127.0.0.1:1/", Queue: q.Name},
				draw: func(s source.Status) source.Status {
					if s.Kind = ""; l.deleted[q.Name] {
						s.Kind = broker.KindNotFound
					}
					return deleted(s)
				},
			}
		},
	}}
}

// TestFinder: what a search finds is read, once, as far as there is room; what is deleted stays
// until something else needs its place; and what it cannot do it says.
func TestFinder(t *testing.T) {
	flags := &explorerFlags{keepFlags: keepFlags{Memory: 256 << 20}, pageFlags: pageFlags{Dialect: autoDialect}}
	m, err := flags.memory()
	if err != nil {
		t.Fatal(err)
	}
	set, err := sources.New(sources.Config{Growing: true, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	l := &listing{deleted: map[string]bool{}}
	o := &opener{flags: flags, memory: m, log: slog.New(slog.DiscardHandler), set: set}
	f := newFinder(o, []reading{l.reading()})
	ctx, cancel := context.WithCancel(t.Context())
	defer func() {
		cancel()
		f.run(ctx) // ends what was started
	}()
	numbered := func(from, to int) (names []string) {
		for i := from; i < to; i++ {
			names = append(names, fmt.Sprintf("q%03d", i))
		}
		return names
	}
	second := history.Origin{Nodes: []string{"127.0.0.1:1"}, VHost: "/", Queue: "q a"}.Qualify("q-a")
	for _, step := range []struct {
		name    string
		queues  []string
		more    int
		fails   error
		deleted []string
		want    []string // sources
		says    string
		asked   bool
	}{
		{name: "nothing matches", says: `There is no queue for the pattern "q*".`, asked: true},
		{name: "two match", queues: numbered(1, 3), want: numbered(1, 3), asked: true},
		{name: "one more", queues: numbered(0, 3), want: []string{"q001", "q002", "q000"}, asked: true},
		{
			name: "nobody answers", fails: errors.New("the API is away"), want: []string{"q001", "q002", "q000"},
			says: `What is read of the pattern "q*" is not known: the API is away.`,
		},
		{
			name: "two of one name", queues: append(numbered(0, 3), "q/a", "q a"),
			want: []string{"q001", "q002", "q000", "q-a", second}, asked: true,
		},
		{
			name: "a thousand", queues: numbered(0, 500), more: 500,
			want:  append([]string{"q001", "q002", "q000", "q-a", second}, numbered(3, 62)...),
			says:  `Of 1000 queues for the pattern "q*" 62 are read: an explorer finds 64 sources at most.`,
			asked: true,
		},
		{
			name: "some are deleted", queues: numbered(3, 64), deleted: []string{"q001", "q000"},
			want: append([]string{"q002", "q-a", second}, numbered(3, 64)...), asked: true,
		},
	} {
		t.Run(step.name, func(t *testing.T) {
			l.queues, l.more, l.fails = step.queues, step.more, step.fails
			for _, name := range step.deleted {
				l.deleted[name] = true
			}
			if asked := f.look(ctx); asked != step.asked {
				t.Errorf("asked: %t", asked)
			}
			if got := set.Names(); !slices.Equal(got, step.want) {
				t.Errorf("sources are %v, want %v", got, step.want)
			}
			if got := strings.Join(f.Notes(), " "); got != step.says {
				t.Errorf("it says %s\nwant %s", got, step.says)
			}
		})
	}
	if n := m.common.Pool.Len(); n != mostFound {
		t.Errorf("%d archives share the memory", n)
	}
}

// findByPattern reads the queues of a pattern. One is deleted, which is a state of its source.
func findByPattern(t *testing.T, p *publishing) {
	for _, name := range []string{"find.a", "find.b", "find-c", "refind.d"} {
		if _, err := p.ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
		if err := p.ch.PublishWithContext(t.Context(), "", name, false, false, amqp.Publishing{}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := p.ch.QueueDeclare("find.own", false, false, true, false, nil); err != nil {
		t.Fatal(err)
	}
	site, end := startPicking(t, "--amqp", p.url, "--management", p.management, "--queue", "find.*", "--queue", "nothing?")
	eventual(t, "two queues are found and read", func() bool { return states(t, site) == "find.a consuming 1, find.b consuming 1" })
	status := string(get(t, site+"/api/status", http.StatusOK))
	if says := `There is no queue for the pattern \"nothing?\".`; !strings.Contains(status, says) {
		t.Errorf("%s is not in %s", says, status)
	}
	if _, err := p.ch.QueueDelete("find.b", false, false, false); err != nil {
		t.Fatal(err)
	}
	eventual(t, "one has ended", func() bool { return states(t, site) == "find.a consuming 1, find.b ended 1" })
	get(t, site+"/s/find.b/m/1", http.StatusOK)
	get(t, site+"/readyz", http.StatusOK)
	end()
	eventual(t, "the message is in the queue", func() bool { return p.waitingIn(t, "find.a") == 1 })
}

// states are the sources of an explorer with what each is doing and how many messages it has.
func states(t *testing.T, site string) string {
	t.Helper()
	var all []string
	for _, s := range getJSON[struct {
		Sources []struct {
			Name, State string
			Stored      int
		}
	}](t, site+"/api/sources").Sources {
		all = append(all, fmt.Sprint(s.Name, " ", s.State, " ", s.Stored))
	}
	return strings.Join(all, ", ")
}

// shareSuperStream has three explorers read a super stream of six partitions: each message is read
// by one of them. One asks for no bindings and goes by the names of the partitions.
func shareSuperStream(t *testing.T, p *publishing) {
	const partitions, messages = 6, 60
	err := p.ch.ExchangeDeclare("invoices", "direct", true, false, false, false, amqp.Table{"x-super-stream": true})
	if err != nil {
		t.Fatal(err)
	}
	for i := range partitions {
		name := fmt.Sprint("invoices-", i)
		_, err := p.ch.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
		if err == nil {
			err = p.ch.QueueBind(name, fmt.Sprint(i), "invoices", false, amqp.Table{"x-stream-partition-order": int32(i)})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range messages {
		err := p.ch.PublishWithContext(t.Context(), "invoices", fmt.Sprint(i%partitions), true, false,
			amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint(i)})
		if err != nil {
			t.Fatal(err)
		}
	}
	var sites []string
	for part := range 3 {
		args := []string{"--amqp", p.url, "--super-stream", "invoices", "--share", fmt.Sprint(part+1, "/3"), "--offset", "first"}
		if part < 2 {
			args = append(args, "--management", p.management)
		}
		site, end := startPicking(t, args...)
		defer end()
		sites = append(sites, site)
	}
	read := map[string]int{}
	for part, site := range sites {
		eventual(t, "two partitions are read", func() bool {
			return states(t, site) == fmt.Sprintf("invoices-%d consuming 10, invoices-%d consuming 10", part, part+3)
		})
		for _, m := range getJSON[struct {
			Messages []struct {
				Columns struct {
					ID string `json:"$message_id"`
				}
			}
		}](t, site+"/api/messages?limit=100&cols=$message_id").Messages {
			read[m.Columns.ID]++
		}
	}
	if once := slices.Max(slices.Collect(maps.Values(read))) == 1; len(read) != messages || !once {
		t.Errorf("%d of %d messages were read, each once: %t", len(read), messages, once)
	}
}
