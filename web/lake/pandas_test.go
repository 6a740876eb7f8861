//go:build lake

package lake

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// fillLake writes a message for each tenant through a Keeper, and returns the archive.
func fillLake(t *testing.T, dir, name string, tenants ...string) *archive.Archive {
	t.Helper()
	cfg := archive.Config{Origin: archive.Origin{Source: name}, MaxBytes: 1 << 20}
	if name == "refunds" { // its files have the column redacted
		var err error
		cfg.Redact, err = archive.ParseRedaction("card")
		must(t, err)
	}
	a := archive.New(cfg)
	k, err := New(Config{Dir: dir, Archive: a, HistoryID: name})
	if err != nil {
		t.Fatal(err)
	}
	w := a.Writer()
	for _, tenant := range tenants {
		table := encode.Table(func(e *encode.Encoder) { e.Str("tenant", tenant) })
		header := wire.AppendContentHeaderPayload(nil, 2, wire.Property{Name: "headers", Raw: table})
		w.Begin(&wire.Delivery{RoutingKey: []byte("k"), Header: header, BodySize: 2}, received)
		w.Body([]byte{0xff, 0})
		w.Commit()
	}
	running(k)()
	return a
}

const askPandas = `
import sys, pandas, pyarrow, pyarrow.parquet as pq, base64, glob
lake, back = sys.argv[1:]
rows = pandas.read_parquet(lake)
print([(r.source, r.date, r.hour, dict(r.headers)["tenant"]) for r in rows.itertuples()])
print(len(pandas.read_parquet(lake, filters=[("source", "=", "refunds")])))
print(list(pandas.read_parquet(lake + "/source=refunds").source))
pandas.read_parquet(lake + "/source=orders").iloc[::-1][
    ["received", "exchange", "routing_key", "content_header", "body"]].to_parquet(back)

# Some readers believe the declared Arrow schema, so it must agree with the Parquet one.
for file in map(pq.ParquetFile, glob.glob(lake + "/*/*/*/*.parquet")):
    declared = pyarrow.ipc.read_schema(pyarrow.py_buffer(base64.b64decode(file.metadata.metadata[b"ARROW:schema"])))
    print(declared.names == file.schema_arrow.names, [f.name for f, g in zip(declared, file.schema_arrow) if f != g])
`

func TestPandas_ReadsALake(t *testing.T) {
	dir, back := t.TempDir(), filepath.Join(t.TempDir(), "back.parquet")
	a := fillLake(t, dir, "orders", "acme", "initech")
	fillLake(t, dir, "refunds", "acme")
	const want = "[('orders', '2026-03-01', 12, 'acme'), ('orders', '2026-03-01', 12, 'initech'), " +
		"('refunds', '2026-03-01', 12, 'acme')]\n1\n['refunds']\nTrue []\nTrue []"
	if got := python(t, askPandas, dir, back); got != want {
		t.Errorf("pandas says\n%s\nwant\n%s", got, want)
	}
	wantReversed(t, a, back)
}

const askOfOldAndNew = `
import sys, duckdb, pandas
lake = sys.argv[1]
for hive in "true", "false":
    print(duckdb.sql(f"""SELECT source, headers['tenant'], count(*)
        FROM read_parquet('{lake}/**/*.parquet', hive_partitioning = {hive}) GROUP BY ALL ORDER BY ALL""").fetchall())
print(list(pandas.read_parquet(lake, partitioning=None).source))
`

// Files of earlier releases have no Arrow schema.
func TestPandas_OldAndNewFilesTogether(t *testing.T) {
	dir := t.TempDir()
	a := fillLake(t, dir, "orders", "acme")
	old := filepath.Join(dir, "source=orders", "date=2026-02-28", "hour=23", "20260228T230000.000000Z.parquet")
	file := written(t, a)
	if bytes.Contains(file, []byte(arrowSchemaKey)) {
		t.Fatal("the old file has an Arrow schema")
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(old), 0o700), os.WriteFile(old, file, 0o600)); err != nil {
		t.Fatal(err)
	}
	const want = "[('orders', 'acme', 2)]\n[('orders', 'acme', 2)]\n['orders', 'orders']"
	if got := python(t, askOfOldAndNew, dir); got != want {
		t.Errorf("the queries say\n%s\nwant\n%s", got, want)
	}
}
