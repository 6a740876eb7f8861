package reading

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// commandTimes counts a queue until end, lets each read succeed, and returns the seconds at which verb was commanded.
func commandTimes(o Options, f Facts, s Statistics, verb Verb, end time.Duration, queue func(second float64) Count) (seconds []float64) {
	const sampleSize, took = 250, 200 * time.Millisecond
	o.SampleBudget = 1000
	o.Cycle = time.Hour
	o.SamplePause = 10 * time.Second
	start := time.Unix(1e9, 0)
	m := New(o)
	m.Step(start, f)
	m.Step(start, s)

	for since := time.Duration(0); since < end; since += CountEvery {
		now := start.Add(since)
		command := m.Step(now, queue(since.Seconds()))
		read := command.Plan.Messages
		if command.Verb == Sample {
			read = sampleSize
		}
		if command.Verb == verb && read > 0 {
			seconds = append(seconds, since.Seconds())
		}
		if command.Verb != Wait {
			m.Step(now, Ended{Read: read, End: source.PassWhole, Took: took})
		}
	}
	return seconds
}

func TestWhenAQueueIsRead(t *testing.T) {
	quiet := Statistics{Answered: true, Collected: true}
	polled := Statistics{Answered: true, Collected: true, EmptyGets: pollerGets}
	free := Facts{TTL: NoTTL}
	person := Options{Asks: true}
	still := func(float64) Count { return Count{Ready: 10} }
	growing := func(second float64) Count { return Count{Ready: 1 + int(2*min(second, 5))} }
	refilled := func(second float64) Count {
		if second == 10 {
			return Count{}
		}
		return Count{Ready: 10}
	}
	visitedFor := func(seconds float64) func(float64) Count {
		return func(second float64) Count {
			if second < seconds {
				return Count{Ready: 10, Consumers: 1}
			}
			return Count{Ready: 10}
		}
	}

	for name, tc := range map[string]struct {
		options    Options
		facts      Facts
		statistics Statistics
		queue      func(float64) Count
		want       []float64
	}{
		"unused":                      {person, free, quiet, still, []float64{0}},
		"no statistics":               {person, free, Statistics{}, still, []float64{4}},
		"a script does not wait":      {Options{}, free, Statistics{}, still, []float64{0}},
		"a tenth of the time":         {person, free, quiet, growing, []float64{0, 2, 4, 6}},
		"a requeue has a cost":        {person, Facts{TTL: NoTTL, NoRepeat: "it delays"}, quiet, growing, []float64{0}},
		"a short TTL":                 {person, Facts{TTL: 1500 * time.Millisecond}, quiet, growing, []float64{0}},
		"a very short TTL":            {person, Facts{TTL: time.Millisecond}, quiet, growing, nil},
		"a purge and a refill":        {person, free, quiet, refilled, []float64{0, 10.5}},
		"a visitor":                   {person, free, quiet, visitedFor(2), []float64{2}},
		"a worker that has left":      {person, free, quiet, visitedFor(5), nil},
		"a poller":                    {person, free, polled, still, nil},
		"a poller, accepted":          {Options{Asks: true, SharedAccepted: true}, free, polled, still, []float64{0}},
		"a script forgets the poller": {Options{}, free, polled, still, []float64{pollerTime.Seconds()}},
	} {
		if got := commandTimes(tc.options, tc.facts, tc.statistics, Read, 2*pollerTime, tc.queue); !slices.Equal(got, tc.want) {
			t.Errorf("%s: read at seconds %v, want %v", name, got, tc.want)
		}
	}
}

func TestSamplesStayWithinOneWindowInACycle(t *testing.T) {
	for ready, want := range map[int][]float64{0: {0, 10, 20, 30}, 1: {0}} {
		queue := func(float64) Count { return Count{Ready: ready, Consumers: 1} }
		if got := commandTimes(Options{Style: Peek}, Facts{TTL: time.Hour}, Statistics{}, Sample, time.Hour, queue); !slices.Equal(got, want) {
			t.Errorf("with %d ready: samples at seconds %v, want %v", ready, got, want)
		}
	}
}

func TestASampleDoesNotWaitOnAQueueWithATTL(t *testing.T) {
	start := time.Unix(1e9, 0)
	for ttl, want := range map[time.Duration]source.PassEnd{NoTTL: "", time.Hour: source.PassWindow} {
		p := NewPass(start, Plan{Messages: 10, Sample: true, Brief: true, Shared: true})
		if got := p.Step(start.Add(sampleHold), Progress{TTL: ttl}).End; got != want {
			t.Errorf("TTL %s: ended with %q, want %q", ttl, got, want)
		}
	}
}
