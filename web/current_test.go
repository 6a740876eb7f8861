package web

import (
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/shell"
)

var versionAttribute = regexp.MustCompile(`data-version="([^"]*)"`)

func (f *fixture) versionOfPage(path string) string {
	f.t.Helper()
	found := versionAttribute.FindSubmatch(f.get(path).want(http.StatusOK).body)
	if found == nil {
		f.t.Fatalf("%s has no version", path)
	}
	return string(found[1])
}

func TestVersionChangesWhenAGapIsNoLongerRecent(t *testing.T) {
	now := noon.Add(10 * time.Second)
	f := newFixture(t, func(cfg *Config, _ *archive.Config) {
		cfg.Now = func() time.Time { return now }
		cfg.Sources[0].Status = func() source.Status {
			return source.Status{Mode: source.Copy, State: source.Consuming, Gaps: []source.Gap{{From: noon, To: noon.Add(time.Second)}}}
		}
	})

	recent := f.versionOfPage("/failures")
	if again := f.versionOfPage("/failures"); recent == "" || again != recent {
		t.Errorf("the versions of an unchanged page are %q and %q", recent, again)
	}

	now = now.Add(2 * time.Minute)
	if f.versionOfPage("/failures") == recent {
		t.Error("the version is the same, so an open page would stay Partial")
	}
}

func TestPageThatShowsAnotherStatusThanItsVersionHasNone(t *testing.T) {
	f := newFixture(t)
	view := f.sources.View()
	current := shell.Current{Version: f.versionOf(view, view.Status())}

	passing := view.Status()
	passing.State = source.Connecting
	if got := f.stillCurrent(current, view, passing); got.Version != "" {
		t.Errorf("the version is %q, so the page would show the passing status for good", got.Version)
	}
}
