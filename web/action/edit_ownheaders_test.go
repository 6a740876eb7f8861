package action

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// listedQueues is a broker that has these queues, and tells nothing else.
type listedQueues struct {
	*fakeBroker // nil: nothing is held or sent
	unmanaged
	names []string
}

func (b listedQueues) Depth(_ context.Context, queue string) (Depth, error) {
	exists := slices.Contains(b.names, queue)
	return Depth{Counted: exists, Gone: !exists}, nil
}

func preparerOf(r Request, b Broker) *preparer {
	return &preparer{Request: &r, lookup: &lookup{broker: b}}
}

// prepared returns the message as its target gets it, and what the plan says.
func prepared(t *testing.T, r Request, m archive.Message) (_ archive.Message, out outgoing) {
	t.Helper()
	out, reason := preparerOf(r, listedQueues{}).prepare(t.Context(), m, r.To, sender{})
	if reason != "" {
		t.Fatalf("it is refused: %s", reason)
	}
	return delivered(t, "", out.key, out.header, out.body), out
}

func headersBesidesText(m archive.Message) (names []string) {
	for scan := headersOf(m).Scan(); scan.Next(); {
		if scan.Value().Tag() != 'S' {
			names = append(names, string(scan.Name()))
		}
	}
	return names
}

func TestOwnHeaders_AreTextForWatermill(t *testing.T) {
	t.Parallel()
	number := func(e *encode.Encoder) { e.Int32(counterHeader, 2); e.Int64("x-delivery-count", 1) }
	text := func(e *encode.Encoder) { e.Str(counterHeader, "2") }

	for name, test := range map[string]struct {
		verb        Verb
		marker, set string
		headers     fields
		redrives    int64
		besidesText string
		warns       bool
	}{
		"poisoned":            {verb: Redrive, marker: "reason_poisoned", headers: func(*encode.Encoder) {}, redrives: 1},
		"rejected":            {verb: Redrive, headers: rejectedIn("x-death", "work"), redrives: 1},
		"an earlier failure":  {verb: Redrive, headers: rejectedIn("x-death", "work", "first"), redrives: 1},
		"counted as text":     {verb: Redrive, headers: text, redrives: 3},
		"counted as a number": {verb: Redrive, headers: number, redrives: 3},
		"the count is set":    {verb: Redrive, headers: number, set: counterHeader + "=0"},
		"a number is set":     {verb: Redrive, headers: text, set: "n:int8=1", redrives: 3, besidesText: "n", warns: true},
		"moved":               {verb: Move, headers: number, redrives: 2},
		"moved with deaths":   {verb: Move, headers: rejectedIn(deathsHeader, "first")},
		"moved with x-death":  {verb: Move, headers: rejectedIn("x-death", "work"), besidesText: "x-death", warns: true},
		"restored":            {verb: Restore, headers: number, redrives: 2},
		"another's text":      {verb: Redrive, marker: "other", headers: text, redrives: 3, besidesText: counterHeader},
		"another is moved":    {verb: Move, marker: "other", headers: number, redrives: 2, besidesText: counterHeader + " x-delivery-count"},
	} {
		edits, err := ParseEdits(strings.Fields(test.set), nil)
		must(t, err)
		m := messageWith(t, "", "dlq", "", func(e *encode.Encoder) {
			e.Str(cmp.Or(test.marker, "_watermill_message_uuid"), "a")
			test.headers(e)
		})

		sent, out := prepared(t, Request{Verb: test.verb, Queue: "dlq", To: "work", Edits: edits}, m)
		got := fmt.Sprint(redrivesIn(headersOf(sent)), headersBesidesText(sent), strings.Contains(fmt.Sprint(out.changes), "Watermill"))
		if want := fmt.Sprint(test.redrives, strings.Fields(test.besidesText), test.warns); got != want {
			t.Errorf("%s: the count, the headers besides text and the warning are %s, want %s", name, got, want)
		}
		if test.verb == Restore && printAcrossRestores(sent) != printAcrossRestores(m) {
			t.Errorf("%s: it is not recognized after the restore", name)
		}
	}
}

func TestOwnHeaders_DeathsAsTextNameTheOrigin(t *testing.T) {
	t.Parallel()
	m := messageWith(t, "", "parking", "", func(e *encode.Encoder) {
		e.Str("_watermill_message_uuid", "a")
		rejectedIn("x-death", "work.dlq", "work")(e)
	})

	for _, step := range [][2]string{{"parking", "work.dlq"}, {"work.dlq", "work"}} {
		var out outgoing
		m, out = prepared(t, Request{Verb: Redrive, Queue: step[0]}, m)
		if others := headersBesidesText(m); out.queue != step[1] || others != nil {
			t.Fatalf("from %s it goes to %q with %v, want %q and only text", step[0], out.queue, others, step[1])
		}
	}
	if _, kept := headersOf(m).Get(deathsHeader); kept {
		t.Errorf("it has kept %s", deathsHeader)
	}
}

func TestOwnHeaders_DamagedDeathsAreIgnored(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "not base64", "QQ==", "Qf////8=", "UwAAAAA="} {
		table := encode.Table(func(e *encode.Encoder) { e.Str(deathsHeader, text) })
		if got := savedDeaths(fieldtable.View(table, fieldtable.Lenient())); got != nil {
			t.Errorf("%q: got %v, want no deaths", text, got)
		}
		if got := withOwnHeadersAsText(table); !bytes.Equal(got, table) {
			t.Errorf("%q: it became %q", text, got)
		}
	}
}
