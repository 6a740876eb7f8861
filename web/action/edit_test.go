package action

import (
	"bytes"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func headerWith(write fields) []byte {
	return wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: encode.Table(write)})
}

func edited(t *testing.T, before fields, set, unset string) (header []byte, reason string) {
	t.Helper()
	edits, err := ParseEdits(strings.Fields(set), strings.Fields(unset))
	if err != nil {
		return nil, err.Error()
	}
	out := outgoing{header: headerWith(before)}
	reason = (&splice{edits: edits.after(nil), drop: func(string) bool { return false }}).apply(&out)
	return out.header, reason
}

func TestEdits_Paths(t *testing.T) {
	nested := func(attempts int16, list ...string) fields {
		return func(e *encode.Encoder) {
			e.Nested("laravel", func(e *encode.Encoder) {
				if attempts >= 0 {
					e.Int16("attempts", attempts)
				}
				e.Array("a=b", func(e *encode.Encoder) {
					for _, text := range list {
						e.Str("", text)
					}
				})
			})
		}
	}
	and := func(more fields) fields { return func(e *encode.Encoder) { nested(3, "x", "y")(e); more(e) } }
	for _, tc := range []struct {
		set, unset string
		want       fields
		reason     string
	}{
		{set: `"laravel".attempts=0`, want: nested(0, "x", "y")},
		{unset: `"laravel".attempts`, want: nested(-1, "x", "y")},
		{set: `laravel."a=b"[1]=z=`, want: nested(3, "x", "z=")},
		{unset: `laravel."a=b"[0]`, want: nested(3, "y")},
		{unset: `"laravel".none "none".attempts "laravel".attempts.deeper laravel."a=b"[7]`, want: nested(3, "x", "y")},
		{set: `laravel.attempts=0`, want: and(func(e *encode.Encoder) { e.Str("laravel.attempts", "0") })},
		{set: `"new".n:int8=1`, want: and(func(e *encode.Encoder) { e.Nested("new", func(e *encode.Encoder) { e.Int8("n", 1) }) })},
		{set: `"laravel".attempts.deeper=1`, reason: "not a table"},
		{set: `laravel."a=b"[2]=1`, reason: "beyond the end"},
		{set: `"laravel".attempts=many`, reason: "not a valid int16"},
		{set: `"laravel"attempts=1`, reason: "at byte"},
		{set: `"a"=1`, unset: "a", reason: "changed twice"},
		{set: `"BCC"=1`, reason: "cannot be set"},
		{set: `d:decimal=-1.50`, want: and(func(e *encode.Encoder) { e.Decimal("d", 2, -150) })},
		{set: `f:float64=NaN`, reason: "not a valid float64"},
		{set: `laravel:int=0`, want: func(e *encode.Encoder) { e.Int32("laravel", 0) }},
		{set: `laravel:long=0`, want: func(e *encode.Encoder) { e.Int64("laravel", 0) }},
		{set: `laravel:string=0`, want: func(e *encode.Encoder) { e.Str("laravel", "0") }},
		{set: `v:int=0`, want: and(func(e *encode.Encoder) { e.Str("v:int", "0") })},
		{set: `retries`, reason: "not a valid change"},
	} {
		got, reason := edited(t, nested(3, "x", "y"), tc.set, tc.unset)
		if (tc.want != nil && (reason != "" || !bytes.Equal(got, headerWith(tc.want)))) || !strings.Contains(reason, tc.reason) {
			t.Errorf("set %s, unset %s: got %q, %q", tc.set, tc.unset, got, reason)
		}
	}
}

func TestEdits_ConvertOnlyWhatStaysTheSame(t *testing.T) {
	text := func(s string) fields { return func(e *encode.Encoder) { e.Str("n", s) } }
	int32Of := func(n int32) fields { return func(e *encode.Encoder) { e.Int32("n", n) } }
	float := func(f float64) fields { return func(e *encode.Encoder) { e.Float64("n", f) } }
	other := func(e *encode.Encoder) { e.Str("other", "3") }
	for i, tc := range []struct {
		from fields
		to   string
		want fields // nil: it is refused
	}{
		{text("3"), "int32", int32Of(3)},
		{text("-3.0"), "int32", int32Of(-3)},
		{text("3.5"), "int32", nil},
		{text("007"), "int32", nil},
		{text(" 3"), "int32", nil},
		{text(""), "int32", nil},
		{text("300"), "int8", nil},
		{text("0.1"), "float64", float(0.1)},
		{text("9007199254740993"), "float64", nil},
		{text("1.50"), "decimal", func(e *encode.Encoder) { e.Decimal("n", 1, 15) }},
		{text("true"), "bool", func(e *encode.Encoder) { e.Bool("n", true) }},
		{text("T"), "bool", nil},
		{text("2026-01-01T00:00:00Z"), "timestamp", func(e *encode.Encoder) { e.Timestamp("n", 1767225600) }},
		{text("2026-01-01T00:00:00.5Z"), "timestamp", nil},
		{int32Of(3), "longstr", text("3")},
		{int32Of(3), "int32", int32Of(3)},
		{int32Of(-1), "uint8", nil},
		{int32Of(1<<24 + 1), "float32", nil},
		{int32Of(3), "void", nil},
		{float(3), "int32", int32Of(3)},
		{float(0.1), "float32", nil},
		{float(0.1), "longstr", text("0.1")},
		{func(e *encode.Encoder) { e.Bytes("n", []byte("3")) }, "longstr", text("3")},
		{func(e *encode.Encoder) { e.Void("n") }, "int32", nil},
		{other, "int32", other},
	} {
		got, reason := edited(t, tc.from, "n:"+tc.to, "")
		if (tc.want == nil && !strings.Contains(reason, "cannot be converted")) || (tc.want != nil && !bytes.Equal(got, headerWith(tc.want))) {
			t.Errorf("case %d, %q to %s: got %q, %q", i, encode.Table(tc.from), tc.to, got, reason)
		}
	}
}

func TestEdits_UnsettingWhatARedriveAddsIsNoMisspelling(t *testing.T) {
	for name, want := range map[string]int{counterHeader: 0, overruledHeader: 0, deathsHeader: 0, "x-headerglass-redrive": 1} {
		edits, err := ParseEdits(nil, []string{name})
		must(t, err)
		_, out := prepared(t, Request{Verb: Redrive, Queue: "dlq", To: "work", Edits: edits}, messageWith(t, "", "dlq", "", func(*encode.Encoder) {}))
		plan := newPlan(Redrive, &Record{})
		plan.add(new(item), &out)

		if got := edits.unmatched(plan); len(got) != want {
			t.Errorf("--unset %s: got %q, want %d remarks", name, got, want)
		}
	}
}

// A repeated command finds an interrupted action by these words, also in the journal of an older release.
func TestEdits_WordsAreAStoredFormat(t *testing.T) {
	edits, err := ParseEdits([]string{"a=1", "b:int32=2", "c:int32", counterHeader + "=0"}, []string{"d", "$user_id"})
	must(t, err)

	const want = `set header a to "1"; set header b to int32 "2"; convert header c to int32; ` +
		`count the redrive in header x-headerglass-redrives; unset d; unset $user_id`
	if got := strings.Join(edits.words(), "; "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEdits_RefuseWhiteSpaceAtTheEndsOfAName(t *testing.T) {
	for written, right := range map[string]string{
		"tenant = acme":     "tenant=acme",
		" tenant=acme":      "tenant=acme",
		"tenant\t=acme":     "tenant=acme",
		"tenant\u00a0=acme": "tenant=acme",
		"n:int32 = 5":       "n:int32=5",
		"n :int32=5":        "n:int32=5",
		"n :int32":          "n:int32",
		`"a".b = 1`:         `"a".b=1`,
	} {
		if _, err := ParseEdits([]string{written}, nil); err == nil || !strings.Contains(err.Error(), "write "+right+",") {
			t.Errorf("--set %q: got %v, want the form %s", written, err, right)
		}
	}
	if _, err := ParseEdits(nil, []string{"tenant "}); err == nil || !strings.Contains(err.Error(), "write tenant,") {
		t.Errorf("--unset: got %v", err)
	}

	edits, err := ParseEdits([]string{`"tenant "=acme`, "Last Error= none"}, []string{`" old"`})
	if err != nil {
		t.Fatal(err)
	}
	out := outgoing{header: headerWith(func(e *encode.Encoder) { e.Str(" old", "1") })}
	reason := (&splice{edits: edits.after(nil), drop: func(string) bool { return false }}).apply(&out)
	want := headerWith(func(e *encode.Encoder) {
		e.Str("tenant ", "acme")
		e.Str("Last Error", " none")
	})
	if reason != "" || !bytes.Equal(out.header, want) {
		t.Errorf("quoted names and inner spaces: got %q, %q", out.header, reason)
	}
}
