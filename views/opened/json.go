package opened

import (
	"bytes"
	"html"
	"net/url"
	"slices"
	"strings"

	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

const (
	// fewJSONLines are laid out at first of JSON that is not the body as it is shown: inside a string, an encoding or a cut body.
	fewJSONLines = 200
	// menuLines have a menu beside their tools. On thousands of lines, its links would double the page.
	menuLines = 200

	jsonIndent      = "  "
	jsonPunctuation = `{}[],:"`
)

// jsonLine is a line of formatted JSON: a name and its value, and what stands around them.
type jsonLine struct {
	name, value, end []kit.Part
	// class is the colour of the value.
	class string

	// field is nil for a bracket that opens or closes the text, and for what no filter can name.
	field   *query.DocumentField
	hasMenu bool
	// inner is the JSON inside a string, and isInnerCut is set if that has more lines.
	inner      []jsonLine
	isInnerCut bool
}

// jsonLines is written in Go, because templ would put white space between the lines, and users select and copy that text.
func jsonLines(in *Opened, lines []jsonLine, links *toolLinks) templ.Component {
	var parts []templ.Component
	for _, line := range lines {
		if line.field == nil {
			parts = append(parts, templ.Raw("<div>"), line.text(), templ.Raw("</div>"))
		} else {
			opening := `<div data-path="` + html.EscapeString(line.field.Path) + `" tabindex="0">`
			parts = append(parts, templ.Raw(opening), line.text(), fieldTools(in, line, links), templ.Raw("</div>"))
		}

		if line.inner != nil {
			parts = append(parts, innerJSON(in, "JSON in this string", line.inner, line.isInnerCut, links))
		}
	}
	return templ.Join(parts...)
}

func (line jsonLine) text() templ.Component {
	value := kit.Text(line.value, false)
	if line.class != "" {
		value = templ.Join(templ.Raw(`<span class="`+line.class+`">`), value, templ.Raw("</span>"))
	}
	return templ.Join(kit.Text(line.name, false), value, kit.Text(line.end, false))
}

// jsonPairing gives each line of formatted JSON its field. Both are in the order of the text.
type jsonPairing struct {
	// fields are those left of the text that is being paired. The lines of a string's JSON never see the fields after it.
	fields   []query.DocumentField
	maxLines int
	paired   int
}

// bodyLines has no fields if the formatted body is not the text that filters read, as when it declares another charset.
func (in *Opened) bodyLines(parts []kit.Part) []jsonLine {
	p := in.jsonPairing()
	if !in.showsDocument() {
		p.fields = nil
	}
	return p.lines(slices.Clone(parts), 0)
}

func (in *Opened) jsonPairing() *jsonPairing {
	p := &jsonPairing{fields: in.document.Fields, maxLines: fewJSONLines}
	if in.Body.page == longBodyPage {
		p.maxLines = max(p.maxLines, 2*len(p.fields)+1) // each may have a closing line
	}
	return p
}

// lines splits what laidOut has returned. depth is that of the string which holds the text, or 0.
func (p *jsonPairing) lines(parts []kit.Part, depth int) (lines []jsonLine) {
	for len(parts) > 0 {
		var line []kit.Part
		line, parts = cutLine(parts)
		lines = append(lines, p.line(line, depth))
	}
	return lines
}

func (p *jsonPairing) line(parts []kit.Part, depth int) (line jsonLine) {
	var joined strings.Builder
	for _, part := range parts {
		joined.WriteString(part.Text)
	}
	text := strings.TrimRight(joined.String(), ",\n")
	from := len(text) - len(strings.TrimLeft(text, " "))
	depth += from / len(jsonIndent)

	if nameEnd := from + stringLength(text[from:]); nameEnd > from && strings.HasPrefix(text[nameEnd:], ": ") {
		from = nameEnd + len(": ")
	}
	line.name, parts = splitParts(parts, from)
	line.value, line.end = splitParts(parts, len(text)-from)
	line.class = jsonClass(text[from:])

	isClosing := strings.HasPrefix(text[from:], "}") || strings.HasPrefix(text[from:], "]")
	if !isClosing && len(p.fields) > 0 && p.fields[0].Depth == depth {
		p.pair(&line)
	}
	return line
}

func (p *jsonPairing) pair(line *jsonLine) {
	field := &p.fields[0]
	p.fields = p.fields[1:]
	if field.Path != "" {
		line.field = field
		line.hasMenu = p.paired < menuLines
		p.paired++
	}
	if field.JSON == nil {
		return
	}

	inside := 0
	for inside < len(p.fields) && p.fields[inside].Depth > field.Depth {
		inside++
	}

	after := p.fields[inside:]
	p.fields = p.fields[:inside]
	line.inner, line.isInnerCut = p.format(field.JSON, field.Depth)
	p.fields = after
}

// format lays out the first lines of a text. Unlike json.Indent, it takes one that ends early.
func (p *jsonPairing) format(text []byte, depth int) (lines []jsonLine, isCut bool) {
	text = bytes.TrimSpace(text)
	whole := len(text)
	text = kit.Clip(text, prettyBytes)

	var out []byte
	level, written := 0, 1
	newLine := func(by int) {
		level = min(max(level+by, 0), prettyDepth)
		written++
		out = append(append(out, '\n'), strings.Repeat(jsonIndent, level)...)
	}

	rest := string(text)
	for rest != "" && written <= p.maxLines {
		token := rest[:max(stringLength(rest), 1)]
		if !strings.ContainsAny(token[:1], jsonPunctuation) {
			token = rest[:literalLength(rest)]
		}
		rest = strings.TrimLeft(rest[len(token):], " \t\r\n")
		opens := token == "{" || token == "["

		switch {
		case opens && (strings.HasPrefix(rest, "}") || strings.HasPrefix(rest, "]")):
			out = append(out, token+rest[:1]...)
			rest = strings.TrimLeft(rest[1:], " \t\r\n")
		case token == "}" || token == "]":
			newLine(-1)
			out = append(out, token...)
		case token == ":":
			out = append(out, ": "...)
		default:
			out = append(out, token...)
			if opens {
				newLine(1)
			} else if token == "," || (rest != "" && !strings.ContainsAny(rest[:1], ",:]}")) { // invalid JSON must not lengthen a value
				newLine(0)
			}
		}
	}

	out = bytes.TrimRight(out, " \n")
	return p.lines(laidOut(out), depth), rest != "" || len(text) < whole
}

// stringLength returns the length of the JSON string with which a text begins, or 0. The string may end early.
func stringLength(text string) int {
	if !strings.HasPrefix(text, `"`) {
		return 0
	}

	quoted, err := jsontext.NewDecoder(strings.NewReader(text), jsontext.AllowInvalidUTF8(true)).ReadValue()
	if err != nil {
		return len(text)
	}
	return len(quoted)
}

// literalLength returns the length of the number or word with which a text begins.
func literalLength(text string) int {
	if end := strings.IndexAny(text, jsonPunctuation+" \t\r\n"); end >= 0 {
		return end
	}
	return len(text)
}

// jsonClass returns the class of the header type that is closest to a value, or "" for a bracket.
func jsonClass(value string) string {
	switch {
	case value == "" || strings.ContainsAny(value[:1], "{}[]"):
		return ""
	case value[0] == '"':
		return "vS"
	case value[0] == 't' || value[0] == 'f':
		return "vt"
	case value[0] == 'n':
		return "vV"
	case strings.ContainsAny(value, ".eE"):
		return "vD"
	}
	return "vI"
}

// cutLine returns the parts up to and including the first line end. A marked match may have joined it with its neighbours.
func cutLine(parts []kit.Part) (line, rest []kit.Part) {
	length := 0
	for _, part := range parts {
		if i := strings.IndexByte(part.Text, '\n'); i >= 0 {
			return splitParts(parts, length+i+1)
		}
		length += len(part.Text)
	}
	return parts, nil
}

// splitParts cuts parts after so many bytes of their text. It changes the part that the cut falls into.
func splitParts(parts []kit.Part, length int) (head, rest []kit.Part) {
	for length > 0 && len(parts) > 0 {
		part := parts[0]
		if len(part.Text) > length {
			parts[0].Text = part.Text[length:]
			part.Text = part.Text[:length]
		} else {
			parts = parts[1:]
		}

		head = append(head, part)
		length -= len(part.Text)
	}
	return head, parts
}

// fieldCopy has a short value on the page. An attribute would change some characters.
func (in *Opened) fieldCopy(f *query.DocumentField) *copySource {
	text := f.Value.Text
	isPlain := kit.VisibleText([]byte(text)) == text && !strings.ContainsRune(text, utf8.RuneError)
	if text != "" && !f.Value.Cut && !f.IsContainer() && isPlain {
		return &copySource{text: text}
	}

	source := &copySource{url: copyURL(in.Links, in.Message.Key(), url.QueryEscape(f.Path), 0)}
	if f.IsContainer() {
		source.what = "JSON"
	}
	return source
}
