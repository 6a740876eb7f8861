package action

import (
	"bytes"
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestARecipeMakesWhatWasPrepared(t *testing.T) {
	r := rand.New(rand.NewSource(1)) // #nosec G404 -- a seeded test
	var kept recipes
	var sent int

	for i := range 500 {
		header := wire.AppendContentHeaderPayload(nil, 4, wire.Property{Name: "content_type", Raw: fmt.Append(nil, "text/", i)},
			wire.Property{Name: "headers", Raw: specimens.Mix(r)}, wire.Property{Name: "message_id", Raw: fmt.Append(nil, i)})
		m := delivered(t, "", "key", header, []byte("body"))

		for _, verb := range []Verb{Move, Redrive, Redrive} { // the second redrive changes headers in their places
			out, reason := preparerOf(Request{Verb: verb, Queue: "dlq"}, listedQueues{}).prepare(t.Context(), m, "to", sender{})
			made := kept.of(m.Header().Payload(), m.Body(), &out)
			if reason != "" || made == nil || !bytes.Equal(out.body, m.Body()) {
				break
			}

			sent++
			got := made.apply(m.Header().Payload(), m.Body(), "to")
			if got.key != out.key || !bytes.Equal(got.header, out.header) {
				t.Fatalf("got %q and %q, want %q and %q", got.key, got.header, out.key, out.header)
			}
			m = delivered(t, "", out.key, out.header, out.body)
		}
	}
	if sent < 1000 {
		t.Errorf("got a recipe for only %d of 1500", sent)
	}
}

func TestSimilarMessagesShareARecipe(t *testing.T) {
	var kept recipes
	for i := range 50 {
		m := messageWith(t, "", "dlq", "body", func(e *encode.Encoder) {
			e.Str("tenant", strings.Repeat("t", i))
			rejectedIn("x-death", "orders")(e)
		})
		_, out := prepared(t, Request{Verb: Redrive, Queue: "dlq", To: "orders"}, m)

		if kept.of(m.Header().Payload(), m.Body(), &out) == nil {
			t.Fatal("got no recipe")
		}
		if kept.of(m.Header().Payload(), []byte("a wrapper"), &out) != nil {
			t.Fatal("got a recipe for a message whose body changes")
		}
	}
	if len(kept.known) != 1 {
		t.Errorf("got %d recipes, want 1", len(kept.known))
	}
}

func TestRecipesHaveABound(t *testing.T) {
	var kept recipes
	header := wire.AppendContentHeaderPayload(nil, 0)
	for i := range 100_000 {
		kept.of(header, nil, &outgoing{key: fmt.Sprintf("%0200d", i), header: header})
	}
	if most := maxRecipeBytes / 200; len(kept.known) > most {
		t.Errorf("got %d recipes, want at most %d", len(kept.known), most)
	}
}
