package main

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// plainPage renders Markdown for a person at a terminal: links lose their targets, and tables fit the width.
func plainPage(page string, width int) string {
	r := plainRenderer{source: []byte(page), width: width}
	document := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(r.source))
	return r.blocks(document, "", "")
}

// plainRenderer renders the nodes of one page. Its methods start their first line with first, and the others with indent.
type plainRenderer struct {
	source []byte
	width  int
}

// blocks renders the children of a node.
func (r plainRenderer) blocks(parent ast.Node, first, indent string) string {
	var blocks []string
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		blocks = append(blocks, r.block(node, first, indent))
		first = indent
	}
	return strings.Join(blocks, "\n")
}

func (r plainRenderer) block(node ast.Node, first, indent string) string {
	switch n := node.(type) {
	case *ast.Heading:
		return fillLines(r.inline(n), first+strings.Repeat("#", n.Level)+" ", indent, r.width)
	case *ast.Paragraph, *ast.TextBlock:
		return fillLines(r.inline(n), first, indent, r.width)
	case *ast.List:
		return r.list(n, indent)
	case *ast.Blockquote:
		return r.blocks(n, first+"> ", indent+"> ")
	case *extast.Table:
		return r.table(n, indent)
	}

	// Code is not wrapped, so that it can be copied.
	var code strings.Builder
	for line := range strings.Lines(string(node.Lines().Value(r.source))) {
		code.WriteString(indent + "    " + line)
	}
	return code.String()
}

func (r plainRenderer) list(list *ast.List, indent string) string {
	var items []string
	for item := list.FirstChild(); item != nil; item = item.NextSibling() {
		marker := "- "
		if list.IsOrdered() {
			marker = fmt.Sprintf("%d. ", list.Start+len(items))
		}
		items = append(items, r.blocks(item, indent+marker, indent+strings.Repeat(" ", len(marker))))
	}

	if list.IsTight {
		return strings.Join(items, "")
	}
	return strings.Join(items, "\n")
}

// table aligns the columns if they fit.
func (r plainRenderer) table(table *extast.Table, indent string) string {
	const gap = 2

	var rows [][]string
	var aligned strings.Builder
	columns := tabwriter.NewWriter(&aligned, 0, 0, gap, ' ', 0)
	for row := table.FirstChild(); row != nil; row = row.NextSibling() {
		var cells []string
		for c := row.FirstChild(); c != nil; c = c.NextSibling() {
			cells = append(cells, r.inline(c))
		}
		rows = append(rows, cells)
		_, _ = fmt.Fprintln(columns, indent+strings.Join(cells, "\t"))
	}
	_ = columns.Flush() // a Builder does not fail

	for line := range strings.SplitSeq(aligned.String(), "\n") {
		if utf8.RuneCountInString(line) > r.width {
			return r.labelledRows(rows[0], rows[1:], indent)
		}
	}
	return aligned.String()
}

// labelledRows prints a paragraph for each row, with a line "Label: cell" for each cell.
func (r plainRenderer) labelledRows(labels []string, rows [][]string, indent string) string {
	var paragraphs []string
	for i, row := range rows {
		if i > 0 && row[0] == "" { // the row continues the one above
			row[0] = rows[i-1][0]
		}

		var lines strings.Builder
		for column, value := range row {
			if value == "" {
				continue
			}
			if labels[column] != "" {
				value = labels[column] + ": " + value
			}
			lines.WriteString(fillLines(value, indent, indent+"  ", r.width))
		}
		paragraphs = append(paragraphs, lines.String())
	}
	return strings.Join(paragraphs, "\n")
}

// inline returns the text of a node on one line. The marks of code and emphasis stay.
func (r plainRenderer) inline(parent ast.Node) string {
	var line strings.Builder
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		switch n := node.(type) {
		case *ast.Text:
			value := n.Value(r.source)
			if !n.IsRaw() {
				value = util.UnescapePunctuations(value)
			}
			line.Write(value)
			if n.SoftLineBreak() || n.HardLineBreak() {
				line.WriteString(" ")
			}
		case *ast.CodeSpan:
			line.WriteString("`" + r.inline(n) + "`")
		case *ast.Emphasis:
			mark := strings.Repeat("*", n.Level)
			line.WriteString(mark + r.inline(n) + mark)
		case *ast.AutoLink:
			line.Write(n.URL(r.source))
		default:
			line.WriteString(r.inline(n))
		}
	}
	return line.String()
}
