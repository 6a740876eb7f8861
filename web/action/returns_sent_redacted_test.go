package action

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func TestSentRecordHasTheCauseThatThePageShows(t *testing.T) {
	redaction, err := archive.ParseRedaction("token")
	if err != nil {
		t.Fatal(err)
	}

	headers := map[string]any{"token": "Bearer s3cr3t", "x-exception-message": "Bearer s3cr3t was refused"}
	header := wire.AppendContentHeaderPayload(nil, 0, encode.Properties(map[string]any{"headers": headers})...)
	var batch sources.Batch
	m, err := batch.Put(wire.Delivery{Header: header}, time.Unix(1, 0), nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	request := &Request{Dialect: fieldtable.Lenient(), listRules: listRules{redaction: redaction}}
	p := &preparer{Request: request}
	s := newSentRecord(request)
	s.sign(p, m, &outgoing{header: header, trail: p.trailOf(m)})

	whole, shown := p.trailOf(m).failure.Cause, p.trailOf(s.asStored(m)).failure.Cause
	if whole == shown || !slices.Contains(s.causes, shown) {
		t.Errorf("got the causes %q, want %q, which is %q without redaction", s.causes, shown, whole)
	}
}
