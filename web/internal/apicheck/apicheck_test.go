// Package apicheck tests that programs written against a release still compile.
//
// testdata/RELEASE.api.gz has the exported API of a release, and RELEASE.txt the incompatible
// changes that UPGRADING.md explains. apidiff also reports every use of a type that
// has become an alias for one in another package, although such programs compile; those reports are
// in RELEASE.aliases.txt. To add a release:
//
//	go test ./web/internal/apicheck -record RELEASE -tree /path/to/its/source
package apicheck

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"flag"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

const module = "github.com/headerglass/headerglass"

var (
	record = flag.String("record", "", "write the API to testdata/NAME.api.gz")
	tree   = flag.String("tree", "../../..", "the root of the source")
)

// exportData is the API of one package.
type exportData struct {
	Path string
	Data []byte
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// importable returns the packages of the source that other modules can import.
func importable(t *testing.T) (list []*types.Package) {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(), Dir: *tree, Mode: packages.NeedName | packages.NeedTypes,
	}, "./fieldtable/...", "./static/...", "./views/...", "./web/...")
	noError(t, err)
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			list = append(list, p.Types)
		}
	}
	return list
}

func incompatible(t *testing.T, release []byte, now []*types.Package) (changes []string) {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(release))
	noError(t, err)
	var exported []exportData
	noError(t, gob.NewDecoder(r).Decode(&exported))
	var old []*types.Package
	files, imports := token.NewFileSet(), map[string]*types.Package{}
	for _, e := range exported {
		p, err := gcexportdata.Read(bytes.NewReader(e.Data), files, imports, e.Path)
		noError(t, err)
		old = append(old, p)
	}
	report := apidiff.ModuleChanges(
		&apidiff.Module{Path: module, Packages: old}, &apidiff.Module{Path: module, Packages: now})
	for _, c := range report.Changes {
		if !c.Compatible {
			changes = append(changes, strings.TrimPrefix(strings.ReplaceAll(c.Message, module+"/", ""), "./"))
		}
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}

func TestReleasedAPIIsKept(t *testing.T) {
	now := importable(t)
	if *record != "" {
		var exported []exportData
		for _, p := range now {
			var b bytes.Buffer
			noError(t, gcexportdata.Write(&b, token.NewFileSet(), p)) // an empty set leaves file names out
			exported = append(exported, exportData{p.Path(), b.Bytes()})
		}
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		noError(t, errors.Join(gob.NewEncoder(w).Encode(exported), w.Close()))
		noError(t, os.WriteFile(filepath.Join("testdata", *record+".api.gz"), b.Bytes(), 0o600))
		return
	}
	data := os.DirFS("testdata")
	names, err := fs.Glob(data, "*.api.gz")
	if len(names) < 9 {
		t.Fatalf("the APIs of releases are missing: %v, %v", names, err)
	}
	upgrading, err := os.ReadFile("UPGRADING.md")
	noError(t, err)
	for _, name := range names {
		release := strings.TrimSuffix(name, ".api.gz")
		api, err := fs.ReadFile(data, name)
		noError(t, err)
		broken := listed(t, data, release+".txt")
		known := slices.Concat(broken, listed(t, data, release+".aliases.txt"))
		changes := incompatible(t, api, now)
		for _, change := range changes {
			if !slices.Contains(known, change) {
				t.Errorf("%s: %s", release, change)
			}
		}
		for _, change := range known {
			if !slices.Contains(changes, change) {
				t.Errorf("a list of %s has what has not changed: %s", release, change)
			}
		}
		for _, change := range broken {
			name, _, _ := strings.Cut(change, ": ")
			if !bytes.Contains(upgrading, []byte(name[strings.LastIndexAny(name, ". ")+1:]+"`")) {
				t.Errorf("UPGRADING.md does not name %s", name)
			}
		}
	}
}

// listed returns the lines of a file, or none if it does not exist.
func listed(t *testing.T, data fs.FS, name string) []string {
	t.Helper()
	text, err := fs.ReadFile(data, name)
	if !errors.Is(err, fs.ErrNotExist) {
		noError(t, err)
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}
