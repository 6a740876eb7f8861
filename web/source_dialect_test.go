package web

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// twoDialects returns a source that counts timestamps in milliseconds and one that counts them in
// seconds, each with one message of the same second.
func twoDialects(t *testing.T, configured *fieldtable.Dialect) *fixture {
	t.Helper()
	rabbit := archive.New(archive.Config{Origin: archive.Origin{Source: "rabbit"}})
	f := newFixture(t, func(c *Config, a *archive.Config) {
		c.Dialect, a.Origin.Source = configured, "qpid"
		c.Sources[0].Name, c.Sources[0].Dialect = "qpid", fieldtable.QpidJava
		c.Sources = append(c.Sources, sources.Source{Name: "rabbit", Archive: rabbit, Dialect: fieldtable.Lenient})
	})
	for a, sent := range map[*archive.Archive]int64{f.archive: 1700000000123, rabbit: 1700000000} {
		stamp := binary.BigEndian.AppendUint64(nil, uint64(sent)) // #nosec G115 -- positive
		(&fixture{archive: a}).add(message{
			headers: encode.Table(func(e *encode.Encoder) { e.Timestamp("sent", sent) }),
			props:   []wire.Property{{Name: "timestamp", Raw: stamp}},
		})
	}
	return f
}

func TestSourceDialect_ReadsEachSourceWithItsOwn(t *testing.T) {
	f := twoDialects(t, nil)
	const in2023 = "q=sent<1704067200" // against a date, both dialects would read milliseconds
	f.get("/api/messages?" + in2023).wantText(`"matched":2`)
	f.get("/api/messages?dialect=lenient&" + in2023).wantText(`"matched":1`)
	twoDialects(t, fieldtable.Lenient()).get("/api/messages?" + in2023).wantText(`"matched":1`)
	for _, path := range []string{"/?cols=sent", "/api/messages?cols=sent", "/export.jsonl"} {
		body := string(f.get(path).body)
		if !strings.Contains(body, "22:13:20.123") || strings.Count(body, "22:13:20") < 2 {
			t.Errorf("%s does not show both times: %.2000s", path, body)
		}
	}
	for _, path := range []string{"/?clock=timestamp", "/kinds", "/inspect", "/s/qpid/m/1?all=1"} {
		if r := f.get(path); r.StatusCode != 200 {
			t.Errorf("%s: status %d", path, r.StatusCode)
		}
	}
	file := f.get("/export.parquet").body
	rows, err := parquet.Read[struct {
		Timestamp *int64 `parquet:"timestamp,optional"`
	}](bytes.NewReader(file), int64(len(file)))
	if err != nil || len(rows) != 2 || rows[0].Timestamp == nil || rows[1].Timestamp == nil {
		t.Fatalf("Parquet rows %v, %v: want two with a timestamp", rows, err)
	}
}
