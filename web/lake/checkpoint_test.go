package lake

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// rowKeys returns the routing keys of all rows in a lake, sorted.
func rowKeys(t *testing.T, dir string) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*", "*", "*", "*.parquet"))
	must(t, err)
	var keys []string
	for _, name := range names {
		file, err := os.ReadFile(name) // #nosec G304 -- written by the test
		must(t, err)
		rows, err := readAll(file)
		must(t, err)
		for _, r := range rows {
			keys = append(keys, string(r.RoutingKey))
		}
	}
	slices.Sort(keys)
	return strings.Join(keys, " ")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openKeeper(t *testing.T, cfg Config) *Keeper {
	t.Helper()
	k, err := New(cfg)
	must(t, err)
	t.Cleanup(func() { _ = k.Close() })
	return k
}

// The archive of this test stands for a history: it outlives the keepers.
func TestKeeper_CrashAtEachStepLosesAndDoublesNothing(t *testing.T) {
	closeFile := func(k *Keeper) error {
		return errors.Join(k.open.w.Close(), k.open.out.Flush())
	}
	prepare := func(k *Keeper) error {
		next := filepath.Join(k.dir, nextCheckpointName)
		return errors.Join(closeFile(k), k.writeCheckpoint(next, k.read, k.open.name))
	}
	for name, beforeCrash := range map[string]func(*Keeper) error{
		"the file is open": func(*Keeper) error { return nil },
		"the next checkpoint is torn": func(k *Keeper) error {
			return errors.Join(prepare(k), os.Truncate(filepath.Join(k.dir, nextCheckpointName), 20))
		},
		"the next checkpoint is written": prepare,
		"the file is renamed": func(k *Keeper) error {
			return errors.Join(prepare(k), k.open.f.Close(),
				os.Rename(k.open.name, filepath.Join(filepath.Dir(k.open.name), "x.parquet")))
		},
		"the file is given up": func(k *Keeper) error {
			defer k.fail(errors.New("the rename failed"))
			return prepare(k)
		},
		"the file is finished": (*Keeper).finish,
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Dir: t.TempDir(), Archive: orders(), HistoryID: "h"}
			w := cfg.Archive.Writer()
			keyed(w, "before-the-lake", received)
			k := openKeeper(t, cfg)
			keyed(w, "a", received)
			keyed(w, "b", received)
			must(t, k.write(t.Context()))
			file := k.open.f
			must(t, beforeCrash(k))
			_ = file.Close()
			must(t, k.Close())
			keyed(w, "c", received)
			for range 2 {
				running(openKeeper(t, cfg))()
				if got := rowKeys(t, cfg.Dir); got != "a b c" {
					t.Fatalf("the lake has %q", got)
				}
			}
		})
	}
}

func TestKeeper_SecondKeeperIsRefused(t *testing.T) {
	cfg := Config{Dir: t.TempDir(), Archive: orders()}
	k := openKeeper(t, cfg)
	keyed(cfg.Archive.Writer(), "a", received)
	must(t, k.write(t.Context()))
	if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), "in use by another explorer") {
		t.Errorf("a second keeper: %v", err)
	}
	running(k)()
	if got := rowKeys(t, cfg.Dir); got != "a" {
		t.Errorf("the lake has %q", got)
	}
	openKeeper(t, cfg)
}

// deliver adds messages with these routing keys. A key that ends in ' is a redelivery, with the
// header that a quorum queue adds. The prefixes copy: and trace: set the consumer tag.
func deliver(w *archive.Writer, keys string, at time.Time) {
	for key := range strings.FieldsSeq(keys) {
		key, again := strings.CutSuffix(key, "'")
		var tag string
		if way, rest, ok := strings.Cut(key, ":"); ok {
			tag = map[string]string{"copy": source.CopyConsumerTag, "trace": archive.TraceConsumerTag}[way]
			key = rest
		}
		var properties []wire.Property
		if again {
			table := encode.Table(func(e *encode.Encoder) { e.Int32("x-delivery-count", 1) })
			properties = append(properties, wire.Property{Name: "headers", Raw: table})
		}
		header := wire.AppendContentHeaderPayload(nil, 0, properties...)
		w.Begin(&wire.Delivery{ConsumerTag: []byte(tag), RoutingKey: []byte(key), Redelivered: again, Header: header}, at)
		w.Commit()
	}
}

func TestKeeper_SkipsWhatAnEarlierRunWrote(t *testing.T) {
	type run struct {
		mode source.Mode
		keys string
	}
	for _, tt := range []struct {
		name, product string
		runs          []run
		want          string
	}{
		{"peeks", source.RabbitMQ,
			[]run{{source.Peek, "a b"}, {source.Peek, "a' c"}, {source.Peek, "a' b' c'"}}, "a b c"},
		{"twins are counted", source.RabbitMQ, []run{{source.Peek, "a a"}, {source.Peek, "a' a' a'"}}, "a a a"},
		{"a first delivery is new", source.RabbitMQ, []run{{source.Peek, "a"}, {source.Peek, "a"}}, "a a"},
		{"browsing marks nothing", "qpid", []run{{source.Peek, "a"}, {source.Peek, "a b"}}, "a b"},
		{"drain after peek", source.RabbitMQ, []run{{source.Peek, "a"}, {source.Drain, "a' b"}}, "a b"},
		{"what drain took is gone", source.RabbitMQ,
			[]run{{source.Peek, "a"}, {source.Drain, "a'"}, {source.Drain, "a'"}, {source.Peek, "a'"}}, "a a a"},
		{"a stream from its start", source.RabbitMQ, []run{{source.Stream, "a"}, {source.Stream, "a b"}}, "a b"},
		{"a file again", "", []run{{source.Replay, "a a"}, {source.Replay, "a a"}}, "a a"},
		{"copies are all new", source.RabbitMQ, []run{{source.Peek, "a"}, {source.Copy, "a"}}, "a a"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			for _, r := range tt.runs {
				a := orders()
				k := openKeeper(t, Config{Dir: dir, Archive: a, Status: func() source.Status {
					return source.Status{Mode: r.mode, Product: tt.product}
				}})
				deliver(a.Writer(), r.keys, received)
				// A write that fails and is repeated must come to the same result.
				must(t, k.write(t.Context()))
				k.fail(errors.New("the disk is full"))
				running(k)()
			}
			if got := rowKeys(t, dir); got != tt.want {
				t.Errorf("the lake has %q, want %q", got, tt.want)
			}
		})
	}
}

func TestKeeper_SkipsWhatAnEarlierRunCopied(t *testing.T) {
	for name, c := range map[string]struct {
		consumers, ready uint64
		runs, want       string
	}{
		"read later":              {runs: "copy:a copy:b | a b' c | a' b' c'", want: "a b c"},
		"twins are counted":       {runs: "a copy:a | a' a a", want: "a a a"},
		"unmarked only once":      {runs: "copy:a | a | a", want: "a a"},
		"a copy is always new":    {runs: "a copy:a | copy:a", want: "a a a"},
		"the worker keeps up":     {consumers: 1, runs: "copy:a trace:b | a b'", want: "a a b b"},
		"the worker has backlog":  {consumers: 1, ready: 2, runs: "copy:a copy:b | trace:a b", want: "a b"},
		"a worker gets a requeue": {consumers: 1, runs: "a | trace:a' trace:a", want: "a a"},
	} {
		status := source.Status{Mode: source.Peek, Adaptive: true, Product: source.RabbitMQ, Consumers: c.consumers, Ready: c.ready}
		dir := t.TempDir()
		for keys := range strings.SplitSeq(c.runs, "|") {
			a := orders()
			k := openKeeper(t, Config{Dir: dir, Archive: a, Status: func() source.Status { return status }})
			deliver(a.Writer(), keys, received)
			must(t, k.write(t.Context()))
			k.fail(errors.New("the disk is full"))
			running(k)()
		}

		if got := rowKeys(t, dir); got != c.want {
			t.Errorf("%s: the lake has %q, want %q", name, got, c.want)
		}
	}
}

func TestDedup_KeepsTheNewest(t *testing.T) {
	var d dedup
	for i := range uint64(maxFingerprints + 1) {
		d.pending = append(d.pending, sighting{fingerprint: i, stays: true})
	}
	loaded := newDedup(d.encode())
	if n := len(loaded.earlier); n != maxFingerprints || loaded.earlier[0] != 1 {
		t.Errorf("%d fingerprints from %d on", n, loaded.earlier[0])
	}
}

func TestKeeper_UnfinishedFileThatCannotBeRemovedIsRemovedLater(t *testing.T) {
	k := openKeeper(t, Config{Dir: t.TempDir(), Archive: orders(), HistoryID: "h"})

	// No system removes a directory that has a file, so this stands for a file that another program holds.
	held := filepath.Join(k.dir, unfinishedBefore+"1"+unfinishedAfter)
	holder := filepath.Join(held, "holder")
	must(t, os.MkdirAll(holder, 0o700))
	k.abandon(held)

	for _, key := range []string{"while-held", "released"} {
		keyed(k.cfg.Archive.Writer(), key, received)
		must(t, errors.Join(k.write(t.Context()), k.finish()))
		if got, want := isGone(held), key == "released"; got != want {
			t.Errorf("%s: it is gone: %t, want %t", key, got, want)
		}
		must(t, os.RemoveAll(holder))
	}

	if got := rowKeys(t, k.cfg.Dir); got != "released while-held" {
		t.Errorf("the lake has %q", got)
	}
}
