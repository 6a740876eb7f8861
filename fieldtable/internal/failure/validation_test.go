package failure

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
)

// printedDefects returns the stacks of each defect, by "runtime/name".
func printedDefects(t testing.TB) map[string][]string {
	defects := map[string][]string{}
	for _, language := range []string{"java", "go", "python", "php", "ruby", "javascript"} {
		printed, err := fs.ReadFile(os.DirFS("testdata/defects"), language+".txt")
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range strings.Split(string(printed), "=== ")[1:] {
			name, stack, _ := strings.Cut(part, "\n")
			defects[language+"/"+name] = append(defects[language+"/"+name], stack)
		}
	}
	return defects
}

func causeOfError(t testing.TB, text string) *Cause {
	t.Helper()
	return message{headers: []string{"x-error", text}}.cause(t)
}

func TestCause_OneForEachRealDefect(t *testing.T) {
	// Nothing in these sentences marks the value. The page folds their causes.
	split := []string{"go/lookup", "javascript/bigint", "php/date"}

	owners := map[string]string{}
	defects := printedDefects(t)
	for name, stacks := range defects {
		causes := map[string]bool{}
		for _, stack := range stacks {
			cause := causeOfError(t, stack).describe()
			if other, taken := owners[cause]; taken && other != name {
				t.Errorf("%s and %s are both %s", name, other, cause)
			}
			owners[cause] = name
			causes[cause] = true
		}
		if (len(causes) > 1) != slices.Contains(split, name) {
			t.Errorf("%s has the causes %v", name, causes)
		}
	}
	if len(defects) != 71 {
		t.Errorf("%d defects, want 71", len(defects))
	}
}

func TestCause_KeepsTheField(t *testing.T) {
	defects := printedDefects(t)
	for name, want := range map[string]string{
		"python/pydantic-title":      "|Film.title: Input should be a valid string",
		"python/jsonschema-year":     "|year: '#' is not of type '#'",
		"python/jsonschema-no-title": "|'title' is a required property",
		"python/marshmallow-year":    "|year: Not a valid integer",
		"python/key-dest":            "|'dest'",
		"javascript/zod-list":        "|cast.#: Invalid input: expected number, received string",
		"javascript/joi-list":        `|"cast[#]" must be a number`,
		"javascript/joi-assert":      `|"cast" must be an array`,
		"javascript/ajv-list":        "|data/cast/# must be integer",
		"javascript/ajv-json-year":   "|year: must be integer",
		"java/null-genre":            `Film.genre()" is null`,
		"java/jackson-year":          "|year: Cannot deserialize",
		"go/nil-year":                "panic|main.(*film).nextYear|runtime error: invalid memory address",
		"go/index":                   "panic|main.main|runtime error: index out of range [#] with length #",
	} {
		c := causeOfError(t, defects[name][0])
		if !strings.Contains(c.describe(), want) {
			t.Errorf("%s is %s, want %s", name, c.describe(), want)
		}
		if stacked := causeOfStack(t, defects[name][0]); string(stacked.Masked) != string(c.Masked) {
			t.Errorf("%s is %s by its stack alone, want %s", name, stacked.Masked, c.Masked)
		}
		if alone := causeOfError(t, string(c.Message)); string(alone.Masked) != string(c.Masked) {
			t.Errorf("%s is %s without its type and stack, want %s", name, alone.Masked, c.Masked)
		}
	}
}

func TestSharedText(t *testing.T) {
	for want, texts := range map[string][]string{
		"order 7 is gone":                {"order 7 is gone", "order 7 is gone"},
		`order # has the currency "CHF"`: {`order 7 has the currency "CHF"`, `order 7 has the currency "CHF"`, `order 81 has the currency "CHF"`},
		"# of 9 failed after #":          {"1 of 9 failed after 2s", "2 of 9 failed after 2s", "1 of 9 failed after 3s"},
		"took # ms":                      {"took  5 ms", "took 6  ms", "took 5 ms"},
	} {
		for first := range texts {
			shared := ""
			for _, text := range slices.Concat(texts[first:], texts[:first]) {
				c := causeOfError(t, text)
				shared = SharedText(string(c.Masked), shared, c.Text)
			}
			if shared != want {
				t.Errorf("%q, from %d, share %q, want %q", texts, first, shared, want)
			}
		}
	}
}
