package metrics

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
)

// scrape returns the metrics of an explorer with one source in a state.
func scrape(t *testing.T, state source.State) string {
	t.Helper()
	status := func() source.Status { return source.Status{State: state} }
	set, err := sources.New(sources.Config{
		Sources: []sources.Source{{Archive: archive.New(archive.Config{}), Status: status}}, Now: time.Now,
	})
	if err != nil {
		t.Fatal(err)
	}
	feeds, limiter := live.New(live.Config{}), budget.NewLimiter(1, 0)
	defer feeds.Close()
	w := httptest.NewRecorder()
	New(Config{
		Ready:   func() bool { return true },
		Sources: set, Feeds: feeds, Budget: budget.New(1 << 20), Admitted: limiter, Pages: limiter, Long: limiter,
		FullDecodes: new(atomic.Uint64), ExportsCutOff: new(atomic.Uint64),
	}).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return w.Body.String()
}

// Each line of the table comes out with its type and its help.
func TestMetricsAreThoseOfTheTable(t *testing.T) {
	page := scrape(t, source.Consuming)
	for _, m := range slices.Concat(metrics(), sourceMetrics()) {
		kind := "gauge"
		if m.kind == prometheus.CounterValue {
			kind = "counter"
		}
		name := "headerglass_" + m.name
		want := "# HELP " + name + " " + m.help + "\n# TYPE " + name + " " + kind + "\n" + name
		if !strings.Contains(page, want) {
			t.Errorf("no %q", want)
		}
		if strings.HasSuffix(m.name, "_total") != (m.kind == prometheus.CounterValue) {
			t.Errorf("%s: a counter's name ends with _total, and only a counter's", m.name)
		}
	}
}

func TestBrokerState_NamesTheHistory(t *testing.T) {
	for state, want := range map[source.State][]string{
		source.Consuming:     {`"history full"} 0`, `"history failed"} 0`},
		source.HistoryFull:   {`"history full"} 1`, `"history failed"} 0`},
		source.HistoryFailed: {`"history failed"} 1`, `"history full"} 0`},
	} {
		page := scrape(t, state)
		for _, sample := range want {
			if !strings.Contains(page, `headerglass_broker_state{source="",state=`+sample+"\n") {
				t.Errorf("in the state %s there is no sample %s", state, sample)
			}
		}
	}
}
