package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/contract"
)

// What is not as agreed is marked in the list, said in the schema's words where it is opened, and
// found by a filter.
func TestViolations(t *testing.T) {
	file := filepath.Join(t.TempDir(), "contract.json")
	schema := `{"properties":{"tenant":{"enum":["acme"]}}}`
	if err := os.WriteFile(file, []byte(schema), 0o600); err != nil {
		t.Fatal(err)
	}
	agreed, err := contract.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, func(_ *Config, c *archive.Config) { c.Origin.Contract = agreed })
	f.add(message{headers: table("tenant", "acme")})
	f.add(message{headers: table("tenant", "<other>")})
	const mark = "The headers violate the contract"
	if marked := strings.Count(string(f.get("/").body), mark); marked != 1 {
		t.Errorf("%d rows are marked", marked)
	}
	f.get("/metrics").wantText("\nheaderglass_contract_checks_total 2\n", "\nheaderglass_contract_violations_total 1\n")
	f.get("/m/2?view=full").want(http.StatusOK).wantText("Contract violations", "value must be &#39;acme&#39;")
	if got := fmt.Sprint(f.get("/?q=violates()").want(http.StatusOK).rows()); got != "[2]" {
		t.Errorf("the filter finds %s", got)
	}
	f.get("/kinds").want(http.StatusOK).wantText(`href="/kinds?q=violates%28%29"`)
	f.get("/kinds?q=violates()").want(http.StatusOK).wantText("tenant")
}

// A draft says what the messages have that match.
func TestDraftContract(t *testing.T) {
	f := newFixture(t)
	f.fillChanges()
	f.get("/kinds?q=legacy").want(http.StatusOK).wantText(`href="/contract.json?q=legacy"`)
	r := f.get("/contract.json?q=NOT+retry").want(http.StatusOK).wantHeader("Content-Type", "application/schema+json")
	want := `{"$comment":"Drafted from 150 messages.","$schema":"http://json-schema.org/draft-07/schema#",` +
		`"properties":{"even":{"type":["string"]},"id":{"type":["string"]},"legacy":{"type":["string"]},` +
		`"region":{"type":["string"]},"version":{"type":["integer","string"]}},` +
		`"required":["even","id","region","version"],"type":"object"}`
	var got bytes.Buffer
	if err := json.Compact(&got, r.body); err != nil || got.String() != want {
		t.Errorf("%s, want %s, %v", got.String(), want, err)
	}
	file := filepath.Join(t.TempDir(), "contract.json")
	if err := os.WriteFile(file, r.body, 0o600); err != nil {
		t.Fatal(err)
	}
	agreed, err := contract.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	// What it was drafted from is as agreed.
	for m := range f.archive.Snapshot().Forward(0) {
		all, known := agreed.Violations(m, f.params.DefaultDialect(f.sources.View()))
		if !known || len(all) > 0 {
			t.Fatalf("message %d: %v", m.Seq(), all)
		}
		if m.Seq() == 100 { // retry, which the draft does not name, comes after
			break
		}
	}
}
