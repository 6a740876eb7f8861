package query

import "strings"

// RenameSources rewrites the names that a filter compares $source with, and nothing else of its text. names has the new
// one for each old one. A filter that does not compile stays as it is.
func RenameSources(filter string, names map[string]string) string {
	var tests []sourceSpan
	p := &parser{lex: lexer{src: filter}, sourceTests: &tests}
	if _, err := p.parse(); err != nil {
		return filter
	}

	var renamed strings.Builder
	copied := 0
	for _, test := range tests {
		values := lexer{src: filter[:test.end], pos: max(test.off, copied)}
		for t, err := values.next(); err == nil && t.kind != tokEnd; t, err = values.next() {
			if name, isOld := names[t.text]; isOld && !(t.kind == tokWord && isKeyword(t.text)) {
				renamed.WriteString(filter[copied:t.off] + Text(name))
				copied = t.end
			}
		}
	}
	return renamed.String() + filter[copied:]
}

func (c *condition) namesSources() bool {
	if c.prop == nil || c.prop.name != "source" {
		return false
	}

	compared, isComparison := c.test.(*comparison)
	_, isList := c.test.(*inList)
	return isList || (isComparison && (compared.op == "=" || compared.op == "<>"))
}
