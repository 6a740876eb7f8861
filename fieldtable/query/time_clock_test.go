package query

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestATimestampInMillisecondsCountsSecondsBesideNow(t *testing.T) {
	table := encode.Table(func(e *encode.Encoder) { e.Timestamp("due", time.Now().Add(-48*time.Hour).UnixMilli()) })
	stored := archive.New(archive.Config{})
	writer := stored.Writer()
	writer.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})}, time.Now())
	seq := writer.Commit()
	m, err := stored.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]Verdict{
		"due > NOW() - 86400":                  No,
		"due > NOW() - 3 * 86400":              Yes,
		"NOW() - due < 86400":                  No,
		"due + 86400 > NOW()":                  No,
		"(NOW() - due) / 3600 > 47":            Yes,
		"(NOW() - due) / 3600 > 49":            No,
		"due / 1000 > NOW() - 86400":           No,
		"due / 1000 > NOW() - 3 * 86400":       Yes,
		"due > (NOW() - 259200) * 1000":        Yes,
		"due BETWEEN NOW() - 259200 AND UTC()": Yes,
		"due BETWEEN NOW() - 86400 AND UTC()":  No,
		"due > UTC() - 259200000":              Yes,
	} {
		filter, err := Compile(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := filter.Match(m, fieldtable.RabbitMQ(), new(Scratch)); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
