package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestOperandCell_KeepsFailureOnlyForItsMessage(t *testing.T) {
	// Each message has an archive of its own, so all have the same number and time.
	rejectedIn := func(queue string) archive.Message {
		a := archive.New(archive.Config{})
		seq := appendMessage(a.Writer(), &testMessage{received: testTime, table: encode.Table(func(e *encode.Encoder) {
			e.Str("x-first-death-reason", "rejected")
			e.Str("x-first-death-queue", queue)
		})})
		m, _ := a.Snapshot().Get(seq)
		return m
	}
	orders, refunds := rejectedIn("orders"), rejectedIn("refunds")
	queue, err := CompileOperand("$failure.queue")
	if err != nil {
		t.Fatal(err)
	}

	var s Scratch
	expect := func(m archive.Message, want string) {
		t.Helper()
		if got := queue.Cell(m, nil, &s).Text; string(got) != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect(orders, "orders")
	expect(refunds, "refunds")
	compile(t, "$failure.queue = orders").Match(orders, nil, &s)
	expect(refunds, "refunds")

	s.failed.failure.Queue = []byte("not read again")
	expect(refunds, "not read again")
	if allocs := testing.AllocsPerRun(10, func() { queue.Cell(orders, nil, &s) }); allocs != 0 {
		t.Errorf("a cell takes %v allocations, want 0", allocs)
	}
}
