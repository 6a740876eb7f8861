package static

import (
	"bytes"
	"io/fs"
	"regexp"
)

var styleImport = regexp.MustCompile(`@import "\./([a-z-]+\.css)";`)

// inlineImports replaces each @import of a style sheet with that file, so that a page waits for one request.
func inlineImports(fsys fs.FS, sheet []byte) ([]byte, error) {
	for _, rule := range styleImport.FindAllSubmatch(sheet, -1) {
		imported, err := fs.ReadFile(fsys, string(rule[1]))
		if err != nil {
			return nil, err
		}
		sheet = bytes.Replace(sheet, rule[0], imported, 1)
	}
	return sheet, nil
}
