package action

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

func TestLastDeliveries_EntryIsRecognized(t *testing.T) {
	t.Parallel()
	j := onDisk(t.TempDir())
	l := newLastDeliveries(j, &Record{Queue: "pay.dlq"})
	l.expect(source.Status{DeliveryLimit: 3, Preflight: source.Preflight{Findings: []source.Finding{{Risk: source.RiskRedeliveryCount}}}})
	must(t, l.add(messageWith(t, "", "pay", "", func(e *encode.Encoder) { e.Int64(stamps.DeliveryCount, 3) })))
	must(t, l.save())

	crashed, err := readRecord(j, l.record.ID)
	must(t, err)
	l.conclude(false)
	concluded, err := readRecord(j, l.record.ID)
	must(t, err)

	if !crashed.droppedAtLimit() || !concluded.droppedAtLimit() {
		t.Fatalf("got %+v and then %+v, want both to be recognized", crashed, concluded)
	}

	// Released versions read these journals too.
	const want = `x-delivery-count >= 3; 1 message was on the last delivery, and left queue "pay.dlq"`
	if got := concluded.Filter + "; " + concluded.Runs[0].Lines[0]; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want the stored format %q", got, want)
	}
}
