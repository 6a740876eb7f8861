package sources

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// posted is a message of a test. Its headers are names and texts in turn, and a name with $ is a property.
type posted struct {
	headers []string
	body    string
	damaged bool
}

func shopOf(t *testing.T, messages ...posted) *shop {
	t.Helper()
	const perBatch = 50

	s := new(shop)
	whole := Batch{BodyLimit: 1024}
	part := &Batch{BodyLimit: 1024}
	for i, p := range messages {
		delivery := wire.Delivery{Header: p.header(), BodySize: uint64(len(p.body))}
		for _, batch := range []*Batch{part, &whole} {
			m, err := batch.Put(delivery, time.Now(), []byte(p.body), nil)
			if err != nil {
				t.Fatal(err)
			}
			if batch == &whole {
				s.messages = append(s.messages, m)
			}
		}
		if (i+1)%perBatch == 0 || i+1 == len(messages) {
			s.batches = append(s.batches, takeView(t, part))
			part = &Batch{BodyLimit: 1024}
		}
	}

	s.view = takeView(t, &whole)
	return s
}

func (p posted) header() []byte {
	var properties []wire.Property
	table := encode.Table(func(e *encode.Encoder) {
		for pair := range slices.Chunk(p.headers, 2) {
			if name, isProperty := strings.CutPrefix(pair[0], "$"); isProperty {
				properties = append(properties, wire.Property{Name: name, Raw: []byte(pair[1])})
			} else {
				e.Str(pair[0], pair[1])
			}
		}
	})
	if p.damaged {
		table = []byte("\x00\x00\x00\x04\x01a?x")
	}
	return wire.AppendContentHeaderPayload(nil, uint64(len(p.body)), append(properties, wire.Property{Name: "headers", Raw: table})...)
}

func times(n int, p posted) []posted { return slices.Repeat([]posted{p}, n) }

func (s *shop) expectHint(t *testing.T, filter, want string) {
	t.Helper()
	for where, hints := range s.hints(t, filter) {
		if got := hints.String(); !strings.Contains(got, want) || (want == "" && got != "") {
			t.Errorf("%s, %s: got %q, want %q", filter, where, got, want)
		}
	}
}

// expectOffer checks how many messages the first offer selects.
func (s *shop) expectOffer(t *testing.T, filter string, want int) {
	t.Helper()
	for where, hints := range s.hints(t, filter) {
		if len(hints) == 0 || len(hints[0].Readings) == 0 {
			t.Errorf("%s, %s: got %q, want an offer", filter, where, hints)
		} else if _, got := s.selects(t, hints[0].Readings[0]); len(got) != want {
			t.Errorf("%s, %s: %q selects %d messages, want %d", filter, where, hints, len(got), want)
		}
	}
}

func TestAHintCountsTheMessagesThatItCouldCheck(t *testing.T) {
	s := shopOf(t, slices.Concat(
		times(2, posted{body: `{"pad":"` + strings.Repeat("x", 2000) + `","colour":"red"}`}),
		times(3, posted{body: "<colour>red</colour>"}),
		times(4, posted{body: "{}", damaged: true}),
		times(71, posted{body: `{"n":1}`}),
	)...)

	s.expectHint(t, "$body.colour = red", "75 of 80 messages could be checked, and none has $body.colour.")
	s.expectHint(t, "colour = red", "76 of 80 messages could be checked, and none has a header colour.")
	s.expectHint(t, "$type = red", "message has $type.")

	shopOf(t, times(3, posted{body: "<colour>red</colour>"})...).expectHint(t, "$body.colour = red", "")
}

func TestAScriptIsToldOnlyOfAMistake(t *testing.T) {
	healthy := shopOf(t, times(3, posted{body: "{}", headers: []string{"region", "eu", "stamps", "a", "tenant", "acme"}})...)
	untimed := shopOf(t, times(3, posted{body: "{}", headers: []string{"rbs2-error-details", "System.Exception: no"}})...)

	for _, c := range []struct {
		in   *shop
		text QueryText
		want string
	}{
		{healthy, QueryText{Filter: "$failure.time > NOW() - 5m"}, ""},
		{untimed, QueryText{Filter: "$failure.time > NOW() - 5m"}, "No stored message has $failure.time."},
		{healthy, QueryText{Filter: "EXISTS($sent) AND $sent < NOW() - 1h"}, ""},
		{healthy, QueryText{Columns: []string{"reason", "status"}}, ""},
		{healthy, QueryText{Columns: []string{"tennant"}}, "No stored message has a header tennant, but there is tenant."},
		{healthy, QueryText{Sort: []string{"Tenant"}}, "No stored message has a header Tenant, but there is tenant."},
	} {
		q, err := c.text.Compile()
		if err != nil {
			t.Fatal(err)
		}
		q.Unattended = true
		if got := c.in.view.Hints(t.Context(), q, Outcome{Matched: c.text.Filter == "", Decided: true}).String(); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestAPlanNamesEveryAbsentPath(t *testing.T) {
	s := shopOf(t, times(3, posted{body: `{"n":1}`})...)
	var paths, conditions []string
	for i := range 12 {
		paths = append(paths, fmt.Sprintf("header%c%c", 'a'+i, 'a'+i), fmt.Sprintf("$body.field%d", i))
	}
	for _, path := range append(paths, "$type", "JMSCorrelationID") {
		conditions = append(conditions, path+" IS NULL")
	}

	got := s.hints(t, strings.Join(conditions, " AND ")+" AND ($body.total * 2 > 3 OR $size > 0)")
	for _, path := range append(paths, "$type", "JMSCorrelationID", "$body.total") {
		if !strings.Contains(got["plan"].String(), " "+path+".") {
			t.Errorf("the plan does not name %s: %s", path, got["plan"])
		}
	}
	if len(got["page"])+len(got["command"]) > 0 {
		t.Errorf("beside matches, got %q and %q, want nothing", got["page"], got["command"])
	}
}

func TestTheOfferForAnAbsentPathSelectsItsMessages(t *testing.T) {
	manyKeys := `{"k":0`
	for i := range 90 {
		manyKeys += fmt.Sprintf(`,"%%[1]d-%d":0`, i)
	}
	var idsAsKeys []posted
	for i := range 20 {
		idsAsKeys = append(idsAsKeys, posted{body: fmt.Sprintf(manyKeys, i) + "}"})
	}

	s := shopOf(t, slices.Concat(
		times(1, posted{body: `{"http.response":{"status.code":500}}`}),
		times(2, posted{body: `{"log.level":"error"}`}),
		times(3, posted{body: `{"user":{"name":"ann"}}`}),
		times(4, posted{body: `{"Message":"{\"detail\":\"{\\\"state\\\":\\\"late\\\"}\"}"}`}),
		times(5, posted{body: `"{\"order\":{\"total\":7}}"`}),
		times(6, posted{body: `{}`, headers: []string{"correlationId", "c1", "span.kind", "server"}}),
		times(7, posted{body: `{"items":[{"a.b":1},{"a.b":2}]}`}),
		idsAsKeys,
	)...)

	for filter, want := range map[string]int{
		"$body.http.response.status.code = 500": 1,
		"$body.log.level = error":               2,
		`$body."user.name" = ann`:               3,
		"$body.state = late":                    4,
		"$body.total + 1 > 7":                   5,
		"$correlation_id = c1":                  6,
		`"span".kind = server`:                  6,
		"$body.items[1].a.b = 2":                7,
	} {
		s.expectOffer(t, filter, want)
	}
}

func TestATextThatABodyEscapesGetsAnOfferWithBothSpellings(t *testing.T) {
	s := shopOf(t, slices.Concat(
		times(3, posted{body: "<to>Miller &amp; Sons</to>"}),
		times(2, posted{body: "<to>M&#xFC;ller&apos;s</to>"}),
		times(1, posted{body: "<to><![CDATA[Miller & Sons]]></to>"}),
		times(94, posted{body: "<to>Smith</to>"}),
	)...)

	for filter, want := range map[string]int{
		"NOT $body CONTAINS 'Miller & Sons'":      96,
		"$body NOT CONTAINS 'Miller & Sons'":      96,
		"$body CONTAINS '<to>Miller & Sons</to>'": 3,
		"$body LIKE '%Müller''s%'":                2,
		"NOT search('miller & sons')":             96,
	} {
		s.expectOffer(t, filter, want)
	}
	s.expectHint(t, "$body CONTAINS '<to>Smith'", "")
	s.expectHint(t, "$body CONTAINS 'Miller &amp; Sons'", "")
}

func TestAnIDThatIsAHeaderIsNotCalledAbsent(t *testing.T) {
	s := shopOf(t, slices.Concat(times(2, posted{headers: []string{"b3", "1", "b4", "1"}}), times(3, posted{body: "0b3f"}))...)

	s.expectHint(t, FilterOrSearch("b3"), "b3 is a header, and is also searched for as text. Did you mean: EXISTS(b3)")
	s.expectOffer(t, FilterOrSearch("b3"), 2)
	s.expectHint(t, "search(b3) AND $size < 9", "")
}

func TestALifetimeThatIsComparedWithATimeGetsAnOffer(t *testing.T) {
	sent := string(binary.BigEndian.AppendUint64(nil, uint64(time.Now().Add(-time.Hour).Unix()))) // #nosec G115 -- it is after 1970
	s := shopOf(t, slices.Concat(
		times(2, posted{headers: []string{"$timestamp", sent, "$expiration", "60000"}}),
		times(5, posted{headers: []string{"$timestamp", sent, "$expiration", "86400000"}}),
	)...)

	for _, filter := range []string{
		"JMSExpiration > 0 AND JMSExpiration < UTC()",
		"UTC() - AMQExpiration > 0",
		"$expiration < NOW()",
		fmt.Sprint("JMSExpiration < ", time.Now().UnixMilli()),
	} {
		s.expectOffer(t, filter, 2)
	}
	s.expectHint(t, "JMSExpiration > 60000", "")
	s.expectHint(t, "JMSTimestamp + JMSExpiration < UTC()", "")

	withHeader := shopOf(t, times(2, posted{headers: []string{"JMSExpiration", "1"}})...)
	if got := withHeader.hints(t, "JMSExpiration < UTC()")["plan"].String(); strings.Contains(got, "lifetime") {
		t.Errorf("a header of that name gets the hint %q", got)
	}
}
