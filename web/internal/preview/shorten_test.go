package preview

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// onLines returns what lines of a width show of the values.
func onLines(t *testing.T, operand string, width int, values []string) []string {
	o, err := query.CompileOperand(operand)
	if err != nil {
		t.Fatal(err)
	}

	lines := Shortener(o)(values, width)
	for i, line := range lines {
		if !utf8.ValidString(line) {
			t.Errorf("%q is cut inside a character", line)
		}
		if letters := []rune(line); len(letters) > width {
			lines[i] = string(letters[:width-1]) + ellipsis
		}
	}
	return lines
}

func TestShortener(t *testing.T) {
	const null = `Cannot invoke "String.length()" because `
	for _, c := range []struct {
		operand      string
		values, want []string
	}{
		{"event", []string{"order.refunded", "order.paid", ""}, []string{"order.refunded", "order.paid", ""}},
		{"__TypeId__", []string{"com.example.shop.OrderPaid", "com.example.shop.OrderPlaced"}, []string{"…OrderPaid", "…OrderPlaced"}},
		{`"meta".type`, []string{"com.example.shop.OrderPaid"}, []string{"…OrderPaid"}},
		{
			"task",
			[]string{"shop.billing.tasks.generate_invoice", "shop.mail.tasks.send", "fleet.routing.tasks.recalculate_arrival_time"},
			[]string{"…generate_invoice", "…send", "…recalculate_arriv…"},
		},
		{"task", []string{"shop.billing.nightly.tasks.run", "shop.shipping.nightly.tasks.run"}, []string{"shop.billing.night…", "shop.shipping.nigh…"}},
		{"note", []string{"the.first.part.of.a.long.text", "another.part.of.something"}, []string{"the.first.part.of.…", "another.part.of.so…"}},
		{
			"error",
			[]string{null + `"vatId" is null`, null + `"postcode" is null`, "could not execute the statement"},
			[]string{`Cannot…"vatId" is …`, `Cannot…"postcode" …`, "could not execute …"},
		},
	} {
		if got := onLines(t, c.operand, 19, c.values); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.operand, got, c.want)
		}
	}
}

func TestShortener_NoTwoValuesLookAlike(t *testing.T) {
	words := []string{"the connection was", "élève", "refused.by.the.other.side", "a", "0123456789abcdef0123456789"}
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(108, seed)) // #nosec G404 -- a seeded test
		parts := make([]string, 6)
		for i := range parts {
			parts[i] = words[r.IntN(len(words))]
		}

		var values []string
		for range 12 {
			varied := slices.Clone(parts)
			for _, i := range []int{1, 3, 5} {
				varied[i] += []string{"", "x", "ü"}[r.IntN(3)]
			}
			values = append(values, strings.Join(varied, " "))
		}
		slices.Sort(values)
		values = slices.Compact(values)

		lines := onLines(t, "error", 17, values)
		if distinct := slices.Compact(slices.Sorted(slices.Values(lines))); len(distinct) != len(values) {
			t.Errorf("seed %d: %q look like %q", seed, values, lines)
		}
	}
}
