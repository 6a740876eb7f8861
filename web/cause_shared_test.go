package web

import (
	"encoding/binary"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestACauseListsWhatItsMessagesShare(t *testing.T) {
	f := newFixture(t)
	sent := []wire.Property{{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, 1_700_000_000)}}
	for i := range 300 {
		exception := "refused"
		tenant := []string{"acme", "initech"}[i%2]
		region := "us"
		if i < 250 {
			exception, tenant = "timeout", "hooli"
		}
		if i > 0 && i < 260 {
			region = "eu"
		}
		f.add(message{props: sent, headers: table("x-exception-message", exception, "tenant", tenant, "region", region, "locale", "en")})
	}

	f.get("/api/failures?explanations=0").wantText(`"other_failures":null`)
	api := f.get("/api/failures").wantText(`"other_failures":50,"times_of":"sending"`,
		`"count":250,"same_messages":false,"field":"tenant","value":"hooli","value_type":null,"other_count":0}`)
	cause := api.json()["groups"].([]any)[0].(map[string]any)["cause"].(string)

	page := f.get("/?cause="+cause).want(http.StatusOK).wantText("These were sent at", "All 250 have", "As frequent in the other failures: locale",
		"q=tenant+%3D+%27hooli%27")
	if head := text(find(page.html(), "id", "list")); !strings.Contains(head, "tenant") || !strings.Contains(head, "region") {
		t.Errorf("the list lacks the columns tenant and region: %.200s", head)
	}

	want := []string{"tenant hooli 100% 0%", "region eu >99% 20%"}
	if got := tableLines(page, "shared"); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		t.Errorf("got %q, want %q first", strings.Join(got, "; "), want)
	}
}

func TestFieldsThatDifferAlikeAreAllShown(t *testing.T) {
	f := newFixture(t)
	for i := range 40 {
		v := []string{"a", "b"}[i%2]
		f.add(message{headers: table("x-exception-message", []string{"timeout", "refused"}[i%2],
			"channel", v, "locale", v, "plan", v, "region", v, "tenant", v)})
	}

	page := f.get(f.get("/failures").link("cause"))
	got := text(find(page.html(), "id", "shared"))
	if !strings.Contains(got, "channel") || !strings.Contains(got, "tenant") || strings.Contains(string(page.body), "More fields") {
		t.Errorf("got %q, want all five fields, and none folded", got)
	}
}
