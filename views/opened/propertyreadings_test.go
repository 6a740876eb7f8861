package opened

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/viewtest"
)

func timestampProperty(n uint64) wire.Property {
	return wire.Property{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, n)}
}

func TestPropertyReadings_WhoFails(t *testing.T) {
	const pamqp = "Python (pamqp: aio-pika)"
	for _, tc := range []struct {
		property wire.Property
		want     []string
	}{
		{timestampProperty(1790000000), nil},
		{timestampProperty(253402300799999), nil}, // py-amqp fails at such a header, but not at the property
		{timestampProperty(253402300800000), []string{pamqp}},
		{timestampProperty(1790000000123456), []string{pamqp}},
		{timestampProperty(1<<64 - 1), []string{pamqp}},
		{wire.Property{Name: "message_id", Raw: []byte("müller")}, nil},
		{wire.Property{Name: "correlation_id", Raw: []byte("\xff")}, []string{"Python (py-amqp)", pamqp, "Rust (lapin)"}},
	} {
		for _, d := range fieldtable.Dialects() {
			var got []string
			for _, other := range propertyReadings(facts.Message{Properties: []wire.Property{tc.property}}, d)[0].Others {
				if other.Fatal {
					got = append(got, other.Client)
				}
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("%s %x in %s: %q fail, want %q", tc.property.Name, tc.property.Raw, d.Name(), got, tc.want)
			}
		}
	}
}

func panelWords(t *testing.T, m facts.Message, tab string) string {
	t.Helper()
	in := Build(m, Options{Links: address.Links{State: address.State{Tab: tab}}, Now: viewtest.Now})
	return viewtest.Words(viewtest.Render(t, Panel(&in)))
}

func TestReadings_WithoutHeaders(t *testing.T) {
	m := facts.Message{Properties: []wire.Property{timestampProperty(1790000000123456)}}
	got := panelWords(t, m, address.TabReadings)
	if !strings.Contains(got, "1 of 1 value is not") || !strings.Contains(got, "closes the connection") {
		t.Errorf("got %s, want that aio-pika closes the connection", got)
	}
}

func TestCutTimestamp_IsNoTime(t *testing.T) {
	m := facts.Message{Properties: []wire.Property{timestampProperty(3320000000)}, TimestampCut: true}
	for _, tab := range []string{tabProperties, address.TabReadings} {
		if got := panelWords(t, m, tab); strings.Contains(got, "2075") || !strings.Contains(got, "low 32 bits") {
			t.Errorf("%s: got %s, want no year, and the reason", tab, got)
		}
	}
}
