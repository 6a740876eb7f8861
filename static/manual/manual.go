// Package manual embeds the user manual. Its pages are Markdown files that link to each other by
// file name, so they can be read in the repository, in a terminal and on the explorer's own site.
package manual

import (
	"bytes"
	"embed"
	"encoding/base64"
	"io/fs"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

//go:embed *.md *.png
var files embed.FS

// Index is the name of the page that lists the others.
const Index = "index"

// Names returns the names of all pages, sorted. A name is a file name without ".md".
func Names() []string {
	names, _ := fs.Glob(files, "*.md") // the pattern is valid
	for i, name := range names {
		names[i] = strings.TrimSuffix(name, ".md")
	}
	return names
}

// Markdown returns the source of a page, and false if there is no page of this name.
func Markdown(name string) ([]byte, bool) {
	source, err := files.ReadFile(name + ".md")
	return source, err == nil
}

// HTML renders the source of a page. pageURL returns the URL of another page by its name. Raw HTML
// in the source is left out.
func HTML(source []byte, pageURL func(name string) string) (title, html string, err error) {
	markdown := goldmark.New(
		// The default is a style attribute, which the content security policy forbids.
		goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))),
		goldmark.WithParserOptions(parser.WithAutoHeadingID()),
	)
	document := markdown.Parser().Parse(text.NewReader(source))
	err = ast.Walk(document, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if link, ok := node.(*ast.Link); ok && entering {
			file, anchor, found := strings.Cut(string(link.Destination), "#")
			if name, isPage := strings.CutSuffix(file, ".md"); isPage && !strings.Contains(name, "/") {
				link.Destination = []byte(pageURL(name))
				if found {
					link.Destination = append(link.Destination, "#"+anchor...)
				}
			}
		}
		if picture, ok := node.(*ast.Image); ok && entering {
			inline(picture)
		}
		return ast.WalkContinue, nil
	})
	var out bytes.Buffer
	if err == nil {
		err = markdown.Renderer().Render(&out, source, document)
	}
	first, _, _ := bytes.Cut(source, []byte("\n"))
	// Code blocks and tables scroll sideways in a narrow window, so the keyboard must reach them.
	html = strings.NewReplacer("<pre>", `<pre tabindex="0">`, "<table>", `<table tabindex="0">`).Replace(out.String())
	return strings.TrimSpace(strings.TrimPrefix(string(first), "#")), html, err
}

// inline puts a picture of the manual into its page, so that pictures need no route.
func inline(picture *ast.Image) {
	if png, err := files.ReadFile(string(picture.Destination)); err == nil {
		picture.Destination = base64.StdEncoding.AppendEncode([]byte("data:image/png;base64,"), png)
	}
}
