package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/programs"
)

// editableExport has a message with a JSON body and a header, and one with neither.
func editableExport(t *testing.T) string {
	t.Helper()
	const bare = `{"payload":"text","payload_encoding":"string"}`
	order := line("k", `{"id":7,"price":1,"to":{"city":"Ulm"}}`, func(e *encode.Encoder) { e.Int32("retries", 5) })
	return asked(t, order+bare, "query", "-", "--format", "jsonl")
}

func throughJq(t *testing.T, lines, program string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), programs.Need(t, "jq"), "-c", program) // #nosec G204 G702 -- the test's own program
	cmd.Stdin = strings.NewReader(lines)

	out, err := cmd.Output()
	if err != nil || strings.Count(string(out), "\n") != strings.Count(lines, "\n") {
		t.Fatalf("%s loses messages: %v: %s", program, err, out)
	}
	return string(out)
}

func publishPlanOf(t *testing.T, lines string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "edited.jsonl")
	noError(t, os.WriteFile(file, []byte(lines), 0o600))
	return asked(t, "", "publish", "--exchange", "", "--dry-run", file)
}

func jqPrograms(text string) (found []string) {
	for _, match := range regexp.MustCompile(`jq -c '([^']*)'`).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestAWarningAboutAnEditOffersItsRepair(t *testing.T) {
	t.Parallel()
	exported := editableExport(t)

	for _, c := range []struct{ edit, warning, repaired string }{
		{`.body.price = 2 | .body.to.zip = 1`, `loses "id", "to.city"`, "$body.id = 7 AND $body.price = 2 AND $body.to.city = Ulm"},
		{`.headers.fields += [{key: "retries", type: "int32", value: 0}]`, `"retries" was added although`, "retries = 0 AND $body.id = 7"},
		{`del(.content_header_checksum) | .headers = null`, `disagree on header "retries"`, "retries = 5"},
	} {
		edited := throughJq(t, exported, c.edit)
		_, _, stderr := runCLI(t, edited, "query", "-", "--count")
		wantSaid(t, strings.ReplaceAll(stderr, `\"`, `"`), c.warning)

		plan := publishPlanOf(t, edited)
		wantSaid(t, plan, c.warning, "→")

		repaired := throughJq(t, edited, strings.Join(jqPrograms(plan), " | "))
		if _, got, _ := runCLI(t, repaired, "query", "-", "--count", "--q", c.repaired); got != "1\n" {
			t.Errorf("%s: %s matches %q of %s, want 1", c.edit, c.repaired, got, repaired)
		}
	}
}

func TestTheDocumentedEditsLoseNothing(t *testing.T) {
	t.Parallel()
	exported := editableExport(t)
	page, err := os.ReadFile("../../static/manual/export-and-replay.md")
	noError(t, err)

	edits := jqPrograms(string(page))
	if len(edits) == 0 {
		t.Fatal("the page has no jq line")
	}
	for _, edit := range edits {
		if plan := publishPlanOf(t, throughJq(t, exported, edit)); strings.Contains(plan, "jq -c") || !strings.Contains(plan, "→") {
			t.Errorf("%s: got %s, want a change and no warning", edit, plan)
		}
	}
}
