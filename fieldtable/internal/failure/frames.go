package failure

import "bytes"

// EachLine calls visit for each line of a stack. library is set for a frame that is not the application's, and for
// the source that Python prints below one.
func EachLine(stack []byte, visit func(line []byte, library bool)) {
	r := runtimeOf(stack)
	application := javaApplication(stack)
	library := false
	for l := (lines{text: stack}); l.scan(); {
		if r == golang && !isGoPlace(l.line) {
			next := l
			library = next.scan() && isGoPlace(next.line) && isGoLibrary(l.line, next.line)
		} else if r != golang && (r != python || !hasPrefix(withoutGroupMargin(l.line), "    ")) {
			library = isLibraryFrame(r, l.line, application)
		}
		visit(l.line, library)
	}
}

func isLibraryFrame(r runtime, line, javaApplication []byte) bool {
	switch r {
	case java:
		method := javaFrame(line)
		return (method != nil && !isJavaApplication(method, javaApplication)) || hasPrefix(line, "\t...")
	case dotnet:
		method := dotnetFrame(line)
		return (method != nil && isDotnetLibrary(method)) || hasPrefix(bytes.TrimLeft(line, " "), "--- ")
	case python:
		file, _ := pythonFrame(withoutGroupMargin(line))
		if name := pythonPackage(file); name != nil {
			return isPythonLibrary(name)
		}
		return isPythonRuntime(file)
	case php:
		return isPHPFrame(line) && isPHPVendor(line)
	case ruby:
		place, _, text := rubyFrame(line)
		return len(text) == 0 && isRubyLibrary(place)
	case javascript:
		file, _ := javaScriptFrame(line)
		return file != nil && !isJavaScriptApplication(file)
	case unknownRuntime, golang:
	}
	return false
}
