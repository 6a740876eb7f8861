package export

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/internal/exportcomment"
	"github.com/headerglass/headerglass/web/sources"
)

func TestIncompleteExportsAreReadAsIncomplete(t *testing.T) {
	const unsearched = "incomplete (window): searched 2 of an unknown number of messages"
	coverage := sources.Coverage{Why: sources.ShortMemory, Searched: 2, Total: 5000, TotalKnown: true}
	a := archive.New(archive.Config{BodyLimit: 1 << 20})
	for _, body := range []string{strings.Repeat("long", 20_000), ""} {
		size := uint64(len(body))
		a.Writer().Begin(&wire.Delivery{
			RoutingKey: []byte("incomplete"), Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size,
		}, time.Unix(1_700_000_000, 0))
		a.Writer().Body([]byte(body))
		a.Writer().Commit()
	}
	for _, f := range Formats() {
		if f.Columns { // it cannot be read back
			continue
		}
		for name, tc := range map[string]struct {
			Selection
			filter, late string
			partial      bool
		}{
			"complete":             {},
			"complete, known late": {Selection: Selection{Late: new(string)}},
			"words in the filter":  {filter: "a = '; " + unsearched + " (only the newest 2)'"},
			"limit":                {Selection: Selection{More: true}, partial: true},
			"limit, in bulk":       {Selection: Selection{More: true, Bulk: true}, partial: true},
			"unsearched":           {Selection: Selection{Incomplete: unsearched}, partial: true},
			"a source's coverage":  {Selection: Selection{Incomplete: coverage.Remark()}, partial: true},
			"known late":           {Selection: Selection{Late: new(string)}, late: unsearched, partial: true},
			"long filter": {
				Selection: Selection{More: true, Incomplete: unsearched}, filter: "a = " + strings.Repeat("x", 2000), partial: true,
			},
		} {
			t.Run(f.Extension+"/"+name, func(t *testing.T) {
				s := tc.Selection
				s.Dialect, s.Count = fieldtable.Lenient(), 2
				var err error
				if s.Filter, err = query.Compile(tc.filter); err != nil {
					t.Fatal(err)
				}
				var file bytes.Buffer
				w, err := f.Begin(&file, s)
				if err != nil {
					t.Fatal(err)
				}
				for m := range a.Snapshot().Forward(0) {
					if err := w.Write(m); err != nil {
						t.Fatal(err)
					}
				}
				if s.Late != nil {
					*s.Late = tc.late
				}
				if err := w.Close(); err != nil {
					t.Fatal(err)
				}
				if lines := bytes.Count(file.Bytes(), []byte("\n")); f.Extension == "jsonl" && lines != 2 {
					t.Errorf("%d lines, want one for each of 2 messages", lines)
				}
				read, err := capture.New("export", bytes.NewReader(file.Bytes()), int64(file.Len()))
				if err != nil {
					t.Fatal(err)
				}
				report, err := read.Read(t.Context(), capture.Config{Archive: archive.New(archive.Config{}), BodyLimit: 1 << 20})
				if err != nil || report.Messages != 2 || report.Partial != tc.partial {
					t.Errorf("%+v, %v, want 2 messages and Partial %v", report, err, tc.partial)
				}
			})
		}
	}
}

func TestEveryShortfallIsReadAsIncomplete(t *testing.T) {
	everything, err := query.Compile("")
	if err != nil {
		t.Fatal(err)
	}

	for _, why := range []sources.Shortfall{
		sources.ShortOfTime, sources.ShortSample, sources.ShortWindow, sources.ShortHeld, sources.ShortMemory,
		sources.ShortGap, sources.ShortDelayed, sources.ShortExport, sources.ShortStale, sources.ShortBody,
	} {
		for _, known := range []bool{false, true} {
			coverage := sources.Coverage{Why: why, Searched: 1000, Total: 5000, TotalKnown: known}
			comment := Selection{Filter: everything, Incomplete: coverage.Remark()}.String()
			if !exportcomment.SaysIncomplete(comment) {
				t.Errorf("%q: got complete, want incomplete", comment)
			}
		}
	}
}
