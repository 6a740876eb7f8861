package broker

import (
	"reflect"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// A copied binding keeps every Bypass away until the statistics have counted a miss.
func TestNodeCompatTracingIsOfferedBeforeAnyMiss(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.Asks = true
	c.worker(t, "q", 1)

	r := run(t, cfg)
	s := r.untilStatus(t, "tracing is offered", func(s source.Status) bool { return s.TraceOffer() != nil })
	if offer := s.TraceOffer(); !offer.Switchable || len(offer.On) != 1 || s.Bypass() != nil {
		t.Errorf("got %+v and %+v, want a button and a command, and no bypass", offer, s.Bypass())
	}

	c.traceOn(t)
	r.untilStatus(t, "the offer has gone", func(s source.Status) bool { return s.TraceOffer() == nil })
}

func TestTracingIsNotOfferedWhereItBreaksReplies(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.13.0", "3.13.4"} {
		offer := new(follower).tracingOffer(&source.Status{Version: version}, copyReport{private: "copy"}, reading.View{Worker: true})
		if offer.Obstacle == "" || !reflect.DeepEqual(*offer, source.TraceOffer{Obstacle: offer.Obstacle}) {
			t.Errorf("%s: got %+v, want only an obstacle", version, offer)
		}
	}
}
