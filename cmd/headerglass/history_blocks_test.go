package main

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// countedHistory counts the blocks of messages that a history decompresses.
type countedHistory struct {
	*history.History
	archive *archive.Archive
	blocks  atomic.Int64
}

func (h *countedHistory) Fetch(first uint64) []byte {
	h.History.EachBlock(first, new(archive.BlockBuffers), func(int, int) bool {
		h.blocks.Add(1)
		return false
	}, nil)
	return h.History.Fetch(first)
}

func (h *countedHistory) FetchAround(first uint64, i int) (from, n int, records, slots []byte) {
	h.blocks.Add(1)
	return h.History.FetchAround(first, i)
}

func (h *countedHistory) EachBlock(first uint64, buffers *archive.BlockBuffers, wanted, visit func(from, n int) bool) bool {
	return h.History.EachBlock(first, buffers, wanted, func(from, n int) bool {
		h.blocks.Add(1)
		return visit(from, n)
	})
}

func openCounted(t *testing.T, dir string) *countedHistory {
	stored, err := history.Open(dir, history.Config{Index: true})
	noError(t, err)
	redact, err := archive.ParseRedaction("traceparent,$user_id")
	noError(t, err)

	h := &countedHistory{History: stored}
	h.archive = archive.New(archive.Config{MaxBytes: 32 << 20, SegmentBytes: 1 << 20, Shelf: h, Redact: redact})
	_, err = h.Load(h.archive, 0)
	noError(t, err)
	return h
}

// fill stores messages of the demo, of which some are damaged, and waits for their index.
func (h *countedHistory) fill(t *testing.T, messages int) {
	demo := traffic.New(1)
	var batch []*history.Record
	for range messages {
		m := demo.Next()
		d := wire.Delivery{Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Header: m.Header, BodySize: uint64(len(m.Body))}
		r := h.NewRecord(&d, time.Now())
		r.Write(m.Body)
		r.Seal(h.archive.Redactor(), 0)
		if batch = append(batch, r); len(batch) == 1000 {
			_, err := h.Append(batch)
			for _, r := range batch {
				noError(t, errors.Join(err, r.Store(h.archive.Writer()), h.Pace()))
			}
			batch = nil
		}
	}

	// Those of a backlog that record no time are left out of every count over time.
	var scratch query.Scratch
	for seq := range uint64(5000) {
		scratch.MarkUnlessTimed(h.archive, seq+1, nil)
	}
	noError(t, h.SaveNoTime(h.archive))
	eventually.True(t, 2*time.Minute, "all is indexed", func() bool { return h.archive.Unshelved() == 0 && h.Stats().Unindexed == 0 })
}

func (h *countedHistory) serve(t *testing.T, status source.Status) (server *httptest.Server, stop func()) {
	t.Helper()
	s, err := web.New(web.Config{
		Sources:     []sources.Source{{Archive: h.archive, Status: func() source.Status { return status }}},
		QueryBudget: time.Hour,
	})
	noError(t, err)

	server = httptest.NewServer(s)
	return server, func() {
		server.Close()
		s.Close()
	}
}

func (h *countedHistory) askEverydayQuestions(t *testing.T, status source.Status) {
	server, stop := h.serve(t, status)
	defer stop()

	blocksOf := func(path, filter string) int64 {
		before := h.blocks.Load()
		get(t, server.URL+path+"q="+url.QueryEscape(filter), http.StatusOK)
		return h.blocks.Load() - before
	}

	// A page reads a sample to choose its clock, the messages that it shows, and the few segments with messages that have
	// no time. None of these grows with the history.
	const ofPage = 70
	for _, c := range []struct {
		path, filter string
		most         int64
	}{
		{"/api/count?", "tenant = acme", 0},
		{"/api/count?", "tenant = acme AND retries > 0", 0},
		{"/api/count?", "$failure.reason = rejected", 0},
		{"/api/values?of=tenant&", "", 0},
		{"/api/histogram?", "tenant = acme", 0},
		{"/kinds?", "", ofPage},
		{"/kinds?", "tenant = acme", ofPage},
		{"/api/failures?explanations=0&", "", 0},
		{"/failures?", "", ofPage},
		{"/?", "tenant = acme", ofPage},
	} {
		if got := blocksOf(c.path, c.filter); got > c.most {
			t.Errorf("%s: %sq=%s decompresses %d blocks of messages, want at most %d", status.Mode, c.path, c.filter, got, c.most)
		}
	}

	const ofBodies = "search('orders')"
	if got := blocksOf("/api/count?", ofBodies); got < 3*ofPage {
		t.Errorf("a question about bodies decompresses only %d blocks, so the counts above prove nothing", got)
	}
	if got := blocksOf("/api/count?", ofBodies); got > ofPage { // the hints take a sample
		t.Errorf("asked again, it decompresses %d blocks", got)
	}
}

// blocksOfQuery asks as the command query does once it has opened a history.
func (h *countedHistory) blocksOfQuery(t *testing.T, flags string) int64 {
	var command queryCmd
	parser, err := newParser(&command, nil)
	noError(t, err)
	_, err = parser.Parse(strings.Fields(flags))
	noError(t, err)
	question, _, err := command.question(stdio{err: io.Discard})
	noError(t, err)
	set, err := sources.NewPrivate([]sources.Source{{Archive: h.archive}}, 0)
	noError(t, err)

	a := answer.Answer{Question: question}
	defer a.Close()
	before := h.blocks.Load()
	noError(t, a.Add(t.Context(), set.View()))
	if a.Matched == 0 {
		t.Errorf("query %s matches nothing, so its count of blocks proves nothing", flags)
	}
	return h.blocks.Load() - before
}

func (h *countedHistory) askInTerminal(t *testing.T) {
	// A range reads the messages in the second of its limit, and its hints take a sample.
	const ofRange = 70
	pass := h.blocksOfQuery(t, "--count -q search('orders')")
	if pass < 3*ofRange {
		t.Errorf("a question about bodies decompresses only %d blocks, so the counts below prove nothing", pass)
	}

	for _, c := range []struct {
		flags string
		most  int64
	}{
		{"--count", 0},
		{"--count --from 1h", ofRange},
		{"--count --to 1h -q tenant=acme", ofRange},
		{"--top tenant --from 1h", ofRange},
		{"--failures", 5 * pass / 2}, // for the explanations
	} {
		if got := h.blocksOfQuery(t, c.flags); got > c.most {
			t.Errorf("query %s decompresses %d blocks of messages, want at most %d", c.flags, got, c.most)
		}
	}
}

func TestEverydayQuestionsReadNoMessageOfAHistory(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "demo")

	live := openCounted(t, dir)
	live.fill(t, 80_000)
	live.askEverydayQuestions(t, source.Status{Mode: source.Drain, State: source.Consuming})
	noError(t, live.Close())

	replayed := openCounted(t, dir)
	replayed.LoadNoTime(replayed.archive, slog.Default())
	replayed.askEverydayQuestions(t, source.Status{Mode: source.Replay, State: source.Replayed})
	noError(t, replayed.Close())

	queried := openCounted(t, dir)
	queried.LoadNoTime(queried.archive, slog.Default())
	queried.askInTerminal(t)
	noError(t, queried.Close())
}
