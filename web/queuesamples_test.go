package web

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

type sampleQueue struct {
	name     string
	messages []message
}

// sampleQueues returns up to size messages for each of the demo's queues, for each framework, and for all frameworks together.
func sampleQueues(t *testing.T, seed uint64, size int) (queues []sampleQueue) {
	t.Helper()

	byName := map[string][]message{"recorded .NET": recordedDotNet(t)}
	fromDemo := func(name string, m demoserver.Message) {
		byName[name] = append(byName[name], message{exchange: m.Exchange, key: m.RoutingKey, payload: m.Header, body: m.Body})
	}

	estate := traffic.NewEstate(seed)
	for range 20 * size {
		for _, d := range estate.Next().Deliveries {
			fromDemo(d.Queue, d.Message)
		}
	}

	generator := traffic.New(seed)
	random := seededRandom(seed)
	frameworks := []func(int) message{springMessage, celeryMessage, massTransitMessage, nServiceBusMessage}
	for i := range size {
		fromDemo("single", generator.Next())
		byName["frameworks"] = append(byName["frameworks"], frameworks[random.IntN(len(frameworks))](i))
		for j, framework := range frameworks {
			name := fmt.Sprint("framework ", j)
			byName[name] = append(byName[name], framework(i))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byName)) {
		queues = append(queues, sampleQueue{name, byName[name][:min(len(byName[name]), size)]})
	}
	return queues
}

func seededRandom(seed uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a failure must repeat
}

func recordedDotNet(t *testing.T) (messages []message) {
	t.Helper()

	files, err := filepath.Glob("../cmd/headerglass/testdata/dotnet/*.jsonl")
	if err != nil || len(files) == 0 {
		t.Fatalf("no recorded messages: %v", err)
	}

	for _, file := range files {
		export, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			t.Fatal(err)
		}

		stored, _ := replayed(t, export)
		var seq uint64
		for range bytes.Lines(export) {
			seq++
			m := storedMessage(t, stored, seq)
			messages = append(messages, message{
				exchange: string(m.Exchange()), key: string(m.RoutingKey()), payload: m.Header().Payload(), body: m.Body(),
			})
		}
	}
	return messages
}

func storedMessage(t *testing.T, a *archive.Archive, seq uint64) archive.Message {
	t.Helper()

	m, err := a.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func fixtureWith(t *testing.T, messages []message, change ...func(*Config, *archive.Config)) *fixture {
	t.Helper()

	f := newFixture(t, change...)
	for _, m := range messages {
		f.add(m)
	}
	return f
}
