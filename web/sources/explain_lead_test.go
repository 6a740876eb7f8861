package sources

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func int8Header(n int8) func(*encode.Encoder, string) {
	return func(e *encode.Encoder, name string) { e.Int8(name, n) }
}

func TestExplain_AWidthNeedsAnErrorThatNamesANumericType(t *testing.T) {
	const width, tenant = "type(retries) = int32", "tenant = 'hooli'"

	for name, c := range map[string]struct {
		fail func(*letter)
		want string
	}{
		"republished":           {springFailure("unknown customer", `{}`), tenant},
		"a cast, republished":   {springFailure("Integer cannot be cast to Byte", `{}`), width},
		"rejected":              {func(l *letter) { l.raw = `{}` }, width},
		"retried, and rejected": {func(l *letter) { l.raw, l.headers["x-retry-count"] = `{}`, int32(3) }, tenant},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			orders := route{key: "orders"}
			dead := orders.letters(20, noon, func(l *letter) {
				l.headers = map[string]any{"retries": int32(0), "tenant": "hooli"}
				c.fail(l)
			})
			live := orders.letters(100, noon.Add(time.Second), arrival(`{}`))
			for i := range live {
				live[i].headers = map[string]any{"retries": int8Header(0), "tenant": fmt.Sprint("t", i*i%7)}
			}

			for _, g := range explainedAmong(t, sourceAt(t, "dead", "shop", "", dead), sourceAt(t, "live", "shop", "orders", live)) {
				expectFindings(t, g, 100, c.want)
			}
		})
	}
}

// An older cause is no healthy traffic: a new one differs from it by not having its defect.
func TestExplain_TheDefectOfOlderFailuresExplainsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		exception, body string
		retries         any
	}{
		"a null":  {"no vat", `{"vat":null}`, int32(0)},
		"a text":  {"String cannot be cast to Integer", `{"vat":19}`, "0"},
		"a width": {"unknown customer", `{"vat":19}`, int8Header(0)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			orders := route{key: "orders"}
			older := orders.letters(200, noon, func(l *letter) {
				springFailure(c.exception, c.body)(l)
				l.headers = map[string]any{"retries": c.retries}
			})
			newer := orders.letters(30, noon.Add(4*time.Hour), func(l *letter) {
				l.exception = "timeout"
				l.republished = true
				l.raw = `{"vat":19}`
				l.headers = map[string]any{"retries": int32(0)}
			})

			g := explainedAmong(t, sourceAt(t, "dead", "shop", "", older, newer))["timeout"]
			expectFindings(t, g, 0)
			if !g.New {
				t.Error("the cause is not new, so it was not compared")
			}
		})
	}
}

func TestExplain_ANullOrATypeIsNoChangeOverTime(t *testing.T) {
	t.Parallel()
	for want, bug := range map[string]orderBug{
		"$body.currency is null, was a string":  {"currency", []any{nil}},
		"$body.total is a string, was a number": {"total", []any{"12", "340"}},
		"weight is a string, was int32":         {"weight", []any{"12", "34"}},
	} {
		if got := besideLive(t, 1, bug, versionMark, 0).Explanations; len(got) == 0 || got[0].Text != want {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}

func TestShared_LackingAnotherDefectSetsNothingApart(t *testing.T) {
	type headers = func(i int) map[string]any
	always := func(name string, value any) headers {
		return func(int) map[string]any { return map[string]any{name: value} }
	}
	tenants := func(i int) map[string]any { return map[string]any{"tenant": fmt.Sprint("t", i%5)} }
	void := func(e *encode.Encoder, name string) { e.Void(name) }

	for name, c := range map[string]struct {
		causes map[string]headers
		want   []string // the causes that a value sets apart
	}{
		"one tenant among many": {map[string]headers{"a": always("tenant", "hooli"), "b": tenants}, []string{"a"}},
		"a tenant each":         {map[string]headers{"a": always("tenant", "hooli"), "b": always("tenant", "acme")}, nil},
		"a third cause decides": {
			map[string]headers{"a": always("tenant", "hooli"), "b": always("tenant", "acme"), "c": always("tenant", "acme")}, []string{"a"},
		},
		"a null":       {map[string]headers{"a": always("vat", void), "b": always("vat", int32(19))}, []string{"a"}},
		"a lost field": {map[string]headers{"a": always("locale", "en"), "b": always("vat", int32(19))}, nil},
		"a type each":  {map[string]headers{"a": always("retries", "0"), "b": always("retries", int32(0))}, nil},
		"a cast":       {map[string]headers{"no Integer": always("retries", "0"), "b": always("retries", int32(0))}, []string{"no Integer"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(1, time.Hour)
			for exception, of := range c.causes {
				e.failing("q", exception, 50, of)
			}
			set := e.sourcesOf(t, nil)

			for exception := range c.causes {
				got := sharedBy(t, set, exception).Values
				apart := slices.ContainsFunc(got, func(v query.SharedValue) bool { return v.SetsApart })
				if apart != slices.Contains(c.want, exception) {
					t.Errorf("%s is set apart: %t, want that of %q: %+v", exception, apart, c.want, got)
				}
			}
		})
	}
}

func TestShared_ARewrittenWidthIsTheSameValue(t *testing.T) {
	t.Parallel()
	e := newEstate(1, time.Hour)
	e.failing("q", "timeout", 20, func(int) map[string]any { return map[string]any{"retries": int32(0)} })
	e.failing("q", "refused", 20, func(int) map[string]any { return map[string]any{"retries": int8Header(0)} })

	got := sharedBy(t, e.sourcesOf(t, nil), "timeout")
	expectShared(t, got.Leading(), "")
}

func TestShared_OneCauseLeadsWithItsOwnFields(t *testing.T) {
	t.Parallel()
	e := newEstate(1, time.Hour)
	for i := range 20 {
		e.letters = append(e.letters, letter{
			at: noon, queue: "q", contentType: "application/json", id: fmt.Sprint(i),
			headers: map[string]any{"region": []string{"south", "north"}[min(i/2, 1)]},
			raw:     fmt.Sprintf(`{"pattern":"order_created","id":%d,"currency":"EUR","data":{"channel":"web","v":1,"note":"%099d"}}`, i, 0),
		})
	}

	got := sharedBy(t, e.sourcesOf(t, nil), "")
	expectShared(t, got.With(query.NotFolded), "$body.pattern = order_created 20/0, region = north 18/0, "+
		"$body.currency = EUR 20/0, $body.data.channel = web 20/0, $body.data.v = 1 20/0, "+
		"$failure.routing_key = q 20/0, $content_type = application/json 20/0, $failure.exchange = shop 20/0")
}

func TestShared_ADayThatACauseSharesIsShown(t *testing.T) {
	t.Parallel()
	day := func(ago int) string { return noon.AddDate(0, 0, -ago).Format(time.DateOnly) }
	e := newEstate(1, time.Hour)
	e.failing("q", "timeout", 20, func(i int) map[string]any {
		return map[string]any{"release": day(1), "due": day(i % 2), "today": day(0), "created": noon.Format(time.RFC3339)}
	})
	e.failing("q", "refused", 20, func(int) map[string]any { return map[string]any{"today": day(0)} })

	got := sharedBy(t, e.sourcesOf(t, nil), "timeout")
	expectShared(t, got.With(query.NotFolded), "release = "+day(1)+" 20/0")
}

// Filters take many values for equal that differ in a body, and see only the first member of a name.
func TestShared_EachCountInABodyIsWhatItsFilterSelects(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	values := []string{
		`3`, `3.0`, `30e-1`, `"3"`, `"\u0033"`, `["3"]`, `{"a.b":3,"":{"c":"3"}}`, `"{\"a.b\":3}"`, `0`, `-0`, `-0.0`, `1.50`, `1.5`, `1e400`,
		`12345678901234567890`, `0.1234567890123456789`, `true`, `"true"`, `null`, `"null"`, `""`, `"it's \"x\"\n"`, "\"\xff\"", `"a","f":3`, `nope`,
	}

	for _, usual := range values {
		e := newEstate(1, time.Hour)
		for i, value := range slices.Concat(values, slices.Repeat([]string{usual}, len(values)), values) {
			exception := []string{"timeout", "timeout", "refused"}[i/len(values)]
			e.letters = append(e.letters, letter{at: noon, queue: "q", exception: exception, raw: `{"first":1,"f":` + value + `,"last":2}`})
		}

		got := sharedBy(t, e.sourcesOf(t, nil), "timeout")
		if !slices.ContainsFunc(got.Values, func(v query.SharedValue) bool { return v.Path == "$body.first" }) {
			t.Errorf("beside %s: got %s, want $body.first", usual, pathsOf(got.Values))
		}
	}
}
