package main

import (
	"encoding/json"
	"net/http"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestExplanationsLimitTheirPassesOverAHistory(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	h := openCounted(t, filepath.Join(t.TempDir(), "demo"))
	defer func() { noError(t, h.Close()) }()
	h.fill(t, 80_000)

	status := source.Status{Mode: source.Drain, State: source.Consuming}
	server, stop := h.serve(t, status)
	defer stop()

	blocksOf := func(path string, status int) int64 {
		before := h.blocks.Load()
		get(t, server.URL+path, status)
		return h.blocks.Load() - before
	}

	var found struct {
		Groups []struct{ Cause string }
	}
	noError(t, json.Unmarshal(get(t, server.URL+"/api/failures?explanations=0", http.StatusOK), &found))
	cause := found.Groups[0].Cause

	if got := blocksOf("/api/count?cause="+cause, http.StatusOK); got > 0 {
		t.Errorf("the count of a cause decompresses %d blocks, want none", got)
	}
	h.archive.MarkLeft(func(seq uint64) bool { return seq%2 == 0 })
	if got := blocksOf("/api/count?cause="+cause, http.StatusOK); got > 0 {
		t.Errorf("after messages have left, the count of a cause decompresses %d blocks, want none", got)
	}

	// Every block of the demo has a failure. Two passes read all failures, and the third only the groups with a finding.
	pass := blocksOf("/api/count?q="+url.QueryEscape("search('orders')"), http.StatusOK)
	const ofPage = 70
	for _, c := range []struct {
		path   string
		status int
		most   int64
	}{
		{"/api/failures", http.StatusOK, 5 * pass / 2},
		{"/api/failures", http.StatusOK, 0},
		{"/failures?longer=1", http.StatusOK, 5*pass/2 + ofPage},
		// One pass finds the originals. The other does not end early, since no healthy message of the demo took the route.
		{"/healthy?cause=" + cause, http.StatusNotFound, 2*pass + ofPage},
	} {
		got := blocksOf(c.path, c.status)
		if got > c.most {
			t.Errorf("%s decompresses %d blocks, want at most %d; one pass has %d", c.path, got, c.most, pass)
		}
	}
}
