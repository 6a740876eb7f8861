package main

import (
	"encoding/binary"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// TestAutoDialectReachesListWatchAndLake: Qpid Broker-J's timestamps are milliseconds. Read as
// seconds, this one would be in the year 58,000.
func TestAutoDialectReachesListWatchAndLake(t *testing.T) {
	t.Parallel()
	const filter = "sent < 1798761600"
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: source.BrokerJ, AnyArgument: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = broker.Close() }()
	broker.Declare("q")
	lake := t.TempDir()
	site, end := startPicking(t, "--amqp", broker.URL(), "--queue", "q", "--mode", "drain", "--accept-loss",
		"--watch", "old="+filter, "--lake", lake)
	sourcesWhen(t, site, "it reads", func(s checkedSource) bool { return s.State == "consuming" })
	const millis = 1_780_000_000_000
	sent := wire.AppendContentHeaderPayload(nil, 0,
		wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { e.Timestamp("sent", millis) })},
		wire.Property{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, millis)})
	if err := broker.Publish(t.Context(), "q", demoserver.Message{Header: sent}); err != nil {
		t.Fatal(err)
	}
	eventual(t, "the list and the watch find it", func() bool {
		listed := getJSON[struct{ Messages []any }](t, site+"/api/messages?q="+url.QueryEscape(filter))
		watches := getJSON[struct{ Watches []struct{ Matches int } }](t, site+"/api/watches")
		return len(listed.Messages) == 1 && watches.Watches[0].Matches == 1
	})
	end()
	files, err := filepath.Glob(filepath.Join(lake, "*", "*", "*", "*.parquet"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	rows, err := parquet.ReadFile[struct {
		Micros int64 `parquet:"timestamp,optional"`
	}](files[0])
	if err != nil || len(rows) != 1 || rows[0].Micros != millis*1000 {
		t.Errorf("%+v, %v", rows, err)
	}
}
