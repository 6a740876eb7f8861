package web

import (
	"go/scanner"
	"go/token"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// The manual refers to the OpenAPI document for the meaning of parameters.
func TestOpenAPIExplainsEveryParameter(t *testing.T) {
	document, _ := newFixture(t).saidOpenAPI()
	for path, item := range document.Paths.Map() {
		for _, operation := range item.Operations() {
			for _, p := range operation.Parameters {
				if p.Value.Description == "" {
					t.Errorf("the document does not explain the parameter %s of %s", p.Value.Name, path)
				}
			}
		}
	}
}

// A path is written in one place: the table of routes here, and what pages link to in package views.
func TestPathsStandInOnePlace(t *testing.T) {
	var begin []string
	for _, r := range newFixture(t).routes() {
		if first, _, _ := strings.Cut(strings.TrimPrefix(r.path, "/"), "/"); first != "" {
			begin = append(begin, "/"+first)
		}
	}
	for _, pattern := range []string{"*.go", "../views/*.go", "../views/*/*.go"} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if file == "routes.go" || file == "../views/address/paths.go" || strings.HasSuffix(file, "_test.go") {
				continue
			}
			for line, s := range literals(t, file) {
				for _, b := range begin {
					rest, ok := strings.CutPrefix(s, b)
					if ok && (rest == "" || strings.ContainsAny(rest[:1], "/?")) || strings.HasPrefix(s, "/export.") {
						t.Errorf("%s:%d writes the path %q", file, line, s)
						break
					}
				}
			}
		}
	}
}

// literals are the texts of a Go file's string literals, by line; of several on a line the last.
func literals(t *testing.T, file string) map[int]string {
	t.Helper()
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	found := make(map[int]string)
	files := token.NewFileSet()
	f := files.AddFile(file, files.Base(), len(src))
	var s scanner.Scanner
	s.Init(f, src, nil, 0)
	for {
		at, tok, text := s.Scan()
		if tok == token.EOF {
			return found
		}
		if tok == token.STRING {
			value, err := strconv.Unquote(text)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasPrefix(value, "/") || found[f.Line(at)] == "" {
				found[f.Line(at)] = value
			}
		}
	}
}

func TestAllow(t *testing.T) {
	f := newFixture(t)
	for _, r := range f.routes() {
		path := strings.NewReplacer("{seq}", "1", "*", "x").Replace(r.path)
		t.Run(path, func(t *testing.T) {
			f.do("DELETE", path).want(http.StatusMethodNotAllowed).wantHeader("Allow", r.allow())
			if r.post == nil {
				f.do("POST", path).want(http.StatusMethodNotAllowed).wantHeader("Allow", "GET, HEAD")
			}
		})
	}
}
