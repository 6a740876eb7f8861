package main

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
)

type failedRequest struct{ context.Context }

func (failedRequest) ManagementRequestFailed() {}

func TestLogDoesNotRepeatATypo(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	log := new(typoWaiter).quieten(slog.New(slog.NewTextHandler(&out, nil))).With("source", "ordres")

	log.Info("connecting")
	log.Warn(`queue "ordres" does not exist`, "kind", string(broker.KindNotFound))
	log.WarnContext(failedRequest{t.Context()}, `the management API at broker:15672 does not know queue "ordres"`)
	log.Warn("the broker has blocked the connection")

	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "blocked") {
		t.Errorf("got %q, want only the blocked connection", got)
	}
}

func TestTypoLogRecognizesTheManagementFailuresOfASource(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		status int
		body   string
		logged bool
	}{
		"refused":      {http.StatusUnauthorized, `{"error":"not_authorized","reason":"Login failed"}`, false},
		"not listed":   {http.StatusNotFound, `{"error":"Object Not Found","reason":"Not Found"}`, false},
		"server error": {http.StatusInternalServerError, "", false},
		"not JSON":     {http.StatusOK, "<html>", false},
		"a proxy":      {http.StatusNotFound, "404 page not found", true},
	} {
		t.Run(name, func(t *testing.T) {
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(tc.status)
				_, _ = io.WriteString(w, tc.body)
			}))
			defer api.Close()

			var out strings.Builder
			failure := peekUntilManagementFails(t, api.URL, new(typoWaiter).quieten(slog.New(slog.NewTextHandler(&out, nil))))
			if got := strings.Contains(out.String(), "msg="+strconv.Quote(failure)); got != tc.logged {
				t.Errorf("%q: got logged %t, want %t:\n%s", failure, got, tc.logged, &out)
			}
		})
	}
}

// peekUntilManagementFails peeks at a queue that does not exist. The source has stopped when it returns.
func peekUntilManagementFails(t *testing.T, managementURL string, log *slog.Logger) (failure string) {
	t.Helper()
	server, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: source.RabbitMQ, Version: "4.0.0"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()

	consumer, err := broker.New(broker.Config{
		URL: server.URL(), ManagementURL: managementURL, Queue: "ordres", Mode: source.Peek,
		Archive: archive.New(archive.Config{}), Logger: log,
	})
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = consumer.Run(ctx) })
	defer running.Wait()
	defer stop()

	eventually.True(t, time.Minute, "the management API has failed", func() bool {
		failure = consumer.Status().Management
		return failure != ""
	})
	return failure
}
