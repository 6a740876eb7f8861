package static

import (
	"bytes"
	"compress/gzip"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEmbeddedFiles(t *testing.T) {
	a, err := New()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"app.css", "app.js", "prefs.js", "icon.svg"} {
		hashed := a.URL(name)
		f, ok := a.Lookup(hashed)
		if !ok || f.Name != hashed || len(f.Body) == 0 {
			t.Errorf("%s: served as %q, found %v, %d bytes", name, hashed, ok, len(f.Body))
			continue
		}
		r, err := gzip.NewReader(bytes.NewReader(f.Gzip))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		body, err := io.ReadAll(r)
		if err != nil || !bytes.Equal(body, f.Body) {
			t.Errorf("%s: the compressed form is not the file (%v)", name, err)
		}
	}
	if (*Assets)(nil).URL("app.css") != "" {
		t.Error("a nil receiver has a URL")
	}
	if _, ok := a.Lookup("app.css"); ok {
		t.Error("a file is served under its plain name")
	}
}

// staticImport matches an import that the browser follows before the module runs, in a minified script.
var staticImport = regexp.MustCompile(`(?:\bfrom|\bimport)"\./([^"]+)"`)

// The first view waits for prefs.js, app.js, and whatever they import statically. Each is compressed by itself, as it
// travels.
func TestScriptsAreSmall(t *testing.T) {
	const bound = 33_000

	a, err := New()
	if err != nil {
		t.Fatal(err)
	}

	sum := 0
	first := []string{a.URL("prefs.js"), a.URL("app.js")}
	for i := 0; i < len(first); i++ {
		f := a.files[first[i]]()
		sum += len(f.Gzip)
		for _, match := range staticImport.FindAllSubmatch(f.Body, -1) {
			if name := string(match[1]); !slices.Contains(first, name) {
				first = append(first, name)
			}
		}
	}

	t.Logf("%d scripts, compressed: %d bytes", len(first), sum)
	if !slices.Contains(first, a.URL("combine.js")) || slices.Contains(first, a.URL("complete.js")) {
		t.Errorf("counted %q, want the imports of imports, and no script that is loaded on demand", first)
	}
	if sum > bound {
		t.Errorf("the scripts weigh %d bytes compressed, want at most %d", sum, bound)
	}
}

func TestNamesFollowImports(t *testing.T) {
	load := func(leaf string) *Assets {
		t.Helper()
		a, err := load(fstest.MapFS{
			"a.js":    {Data: []byte(`import { x } from "./b.js";`)},
			"b.js":    {Data: []byte(`import "./c.js"; export const x = "./c.js"; // a comment`)},
			"c.js":    {Data: []byte(leaf)},
			"lone.js": {Data: []byte("1")},
		})
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	one, two := load("1"), load("2")
	if one.URL("a.js") == two.URL("a.js") {
		t.Error("a.js keeps its name though c.js, which it imports through b.js, has changed")
	}
	if one.URL("lone.js") != two.URL("lone.js") {
		t.Error("lone.js changes its name though it imports nothing")
	}
	f, _ := one.Lookup(one.URL("b.js"))
	want := `import"./` + one.URL("c.js") + `";export const x="./c.js"`
	if string(f.Body) != want {
		t.Errorf("b.js is served as %s, want %s", f.Body, want)
	}
}

func TestImportErrors(t *testing.T) {
	for name, files := range map[string]fstest.MapFS{
		"cycle":   {"a.js": {Data: []byte(`import "./b.js"`)}, "b.js": {Data: []byte(`import "./a.js"`)}},
		"missing": {"a.js": {Data: []byte(`import "./gone.js"`)}},
	} {
		if _, err := load(files); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func TestWhatCannotBeMinified(t *testing.T) {
	if _, err := load(fstest.MapFS{"a.js": {Data: []byte("const = 1")}}); err == nil ||
		!strings.Contains(err.Error(), "a.js") {
		t.Errorf("a script with a syntax error: %v", err)
	}
}
