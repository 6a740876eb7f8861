package web

import (
	"encoding/hex"
	"net/http"
	"regexp"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestInspectSaysWhatAnInputIs(t *testing.T) {
	f := fixtureWith(t, []message{{headers: table("tenant", "acme"), body: []byte("x")}})
	for input, want := range map[string]string{
		string(f.get("/export.excel.csv").want(http.StatusOK).body): "CSV output",
		string(f.get("/export.csv").want(http.StatusOK).body):       "CSV output",
		`{"tenant":"acme"}`: "This is plain JSON",
	} {
		for _, field := range []string{"file", "bytes"} {
			page := f.send(nil, field, input)
			if page.StatusCode == http.StatusSeeOther {
				page = f.get(page.Header.Get("Location"))
			}
			page.want(http.StatusBadRequest).wantText(want)
		}
	}
}

func TestInspectNamesTheCommandThatShowsABody(t *testing.T) {
	header := wire.AppendContentHeaderPayload(nil, 12, wire.Property{Name: "headers", Raw: table("tenant", "acme")})
	newFixture(t).get("/inspect?hex="+hex.EncodeToString(header)).wantText("The body is not shown here", "headerglass replay FILE")
}

func TestALongTableIsDamagedAtOnePlace(t *testing.T) {
	long := table("tenant", "acme", "region", "eu")
	long[3] += 40
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: long})
	f := fixtureWith(t, []message{{payload: header}})

	place := regexp.MustCompile(`Damaged</strong> at byte \d+`).Find
	stored, inspected := place(f.get("/m/1").body), place(f.get("/inspect?hex="+hex.EncodeToString(header)).body)
	if stored == nil || string(stored) != string(inspected) {
		t.Errorf("the message says %q, and Inspect %q", stored, inspected)
	}
}
