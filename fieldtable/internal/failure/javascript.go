package failure

import "bytes"

// readJavaScript reads V8's Error.stack, and the causes that util.inspect or a logger adds: the outermost first.
//
//	Error: text
//	    at async Orders.place (/app/orders.js:12:5) {
//	  [cause]: TypeError: text
//	      at /app/prices.js:3:9
func (t *trace) readJavaScript(stack []byte) {
	header, sited := 0, false // header is where an exception's text began, or -1 among frames
	for l := (lines{text: stack}); l.scan(); {
		if file, function := javaScriptFrame(l.line); file != nil {
			if header >= 0 && l.start > header {
				t.inner(stack[header:l.start])
			}
			header = -1
			if !sited && isJavaScriptApplication(file) {
				t.site, sited = frame{javascript, file, function}, true
			}
			continue
		}
		text := bytes.TrimLeft(l.line, " ")
		for _, marker := range [...]string{"[cause]: ", "cause: ", "Caused by: ", "caused by: "} {
			if hasPrefix(text, marker) {
				header, sited = l.start+len(l.line)-len(text)+len(marker), false
			}
		}
	}
}

func isJavaScriptFrame(line []byte) bool {
	file, _ := javaScriptFrame(line)
	return file != nil
}

// javaScriptFrame reads "    at async Orders.place (/app/orders.js:12:5)" and "    at /app/orders.js:12:5".
func javaScriptFrame(line []byte) (file, function []byte) {
	rest, ok := bytes.CutPrefix(bytes.TrimLeft(line, " "), []byte("at "))
	if !ok {
		return nil, nil
	}
	rest = bytes.TrimPrefix(bytes.TrimRight(rest, " {,"), []byte("async "))
	function, file, named := bytes.Cut(rest, []byte(" ("))
	if !named {
		function, file = nil, rest
	} else if file, ok = bytes.CutSuffix(file, []byte(")")); !ok {
		return nil, nil
	}
	if named && (string(file) == "<anonymous>" || string(file) == "native" || hasPrefix(file, "index ")) {
		return []byte("<"), nil
	}
	file, column := cutNumber(file, ':')
	file, row := cutNumber(file, ':')
	if !column || !row {
		return nil, nil
	}
	function, _, _ = bytes.Cut(function, []byte(" [as "))
	return file, bytes.TrimPrefix(function, []byte("Object."))
}

func isJavaScriptApplication(file []byte) bool {
	return !hasPrefix(file, "<") && !hasPrefix(file, "node:") && !hasPrefix(file, "internal/") && !containsAny(file, "node_modules")
}
