package failure

import (
	"bytes"
	"slices"
)

// runtime is a language runtime that prints stack traces. Each has a file of its own.
type runtime uint8

const (
	unknownRuntime runtime = iota
	java
	dotnet
	python
	php
	ruby
	javascript
	golang
)

// trace is what is kept of a chain of exceptions. Its readers go through the text a fixed number of times and
// keep no list of frames, so a stack of any depth takes linear time and no memory.
type trace struct {
	// exceptions counts those that were read; kind and message are of the innermost.
	exceptions    int
	kind, message []byte
	// site is the innermost application frame of the innermost exception that has one.
	site frame
}

// frame is a place in the application, as its runtime printed it.
type frame struct {
	runtime        runtime
	file, function []byte
}

func (f *frame) found() bool { return f.runtime != unknownRuntime }

// appendName appends the frame in a form that stays the same when the application is built again.
func (f *frame) appendName(dst []byte) []byte {
	switch f.runtime {
	case unknownRuntime:
		return dst
	case java:
		return appendJavaMethod(dst, f.function)
	case dotnet:
		return appendDotnetMethod(dst, f.function)
	}
	dst = appendSourceFile(dst, f.file)
	if len(f.file) > 0 && len(f.function) > 0 {
		dst = append(dst, ':')
	}
	return append(dst, f.function...)
}

// appendSourceFile appends a file's name, after its directory unless that may be a release's number or hash. The
// hash that a bundler puts into a name is left out too.
func appendSourceFile(dst, path []byte) []byte {
	i := bytes.LastIndexAny(path, `/\`)
	if dir := path[bytes.LastIndexAny(path[:max(i, 0)], `/\`)+1 : max(i, 0)]; len(dir) > 0 && !hasDigit(dir) {
		dst = append(append(dst, dir...), '/')
	}
	for name := path[i+1:]; len(name) > 0; {
		end := bytes.IndexAny(name[1:], ".-") + 1
		if end == 0 {
			end = len(name)
		}
		const shortestHash = 6
		if part := name[:end]; (part[0] != '.' && part[0] != '-') || len(part) <= shortestHash || !hasDigit(part) {
			dst = append(dst, part...)
		}
		name = name[end:]
	}
	return dst
}

// read finds out which runtime has printed the stack, and reads it.
func (t *trace) read(stack []byte) {
	switch runtimeOf(stack) {
	case java:
		t.readJava(stack)
	case dotnet:
		t.readDotnet(stack)
	case python:
		t.readPython(stack)
	case php:
		t.readPHP(stack)
	case ruby:
		t.readRuby(stack)
	case javascript:
		t.readJavaScript(stack)
	case golang:
		t.readGo(stack)
	case unknownRuntime:
	}
}

// runtimeOf goes by the last frame, because an exception's message may quote the stack of a remote service.
// Python prints the message last, so it is known by its beginning.
func runtimeOf(stack []byte) runtime {
	if isPythonStart(firstLine(bytes.TrimSpace(stack))) {
		return python
	}
	// The last line may be cut, and then look like another runtime's.
	end := bytes.LastIndexByte(stack, '\n')
	for rest := stack[:max(end, 0)]; len(rest) > 0; {
		i := bytes.LastIndexByte(rest, '\n')
		if r := runtimeOfLine(bytes.TrimRight(rest[i+1:], "\r")); r != unknownRuntime {
			return r
		}
		rest = rest[:max(i, 0)]
	}
	return runtimeOfLine(stack[end+1:])
}

func runtimeOfLine(line []byte) runtime {
	switch {
	case javaFrame(line) != nil, hasPrefix(line, javaCause):
		return java
	case isJavaScriptFrame(line):
		return javascript
	case dotnetFrame(line) != nil, hasPrefix(line, dotnetInner):
		return dotnet
	case hasPrefix(line, `  File "`):
		return python
	case isPHPFrame(line):
		return php
	case isRubyFrame(line):
		return ruby
	case isGoPlace(line):
		return golang
	}
	return unknownRuntime
}

// inner notes an exception inside those so far, from text such as "Shop.PaymentException: Declined".
func (t *trace) inner(text []byte) {
	t.exceptions++
	t.kind, t.message = splitException(text)
}

// splitException returns the type and the message in an exception's text, which may have several lines. A code
// after the type, as in "SocketException (111): …" and "Error [ERR_CLOSED]: …", belongs to neither.
func splitException(text []byte) (kind, message []byte) {
	text = bytes.TrimSpace(text)
	line := firstLine(text)
	kind, _, _ = bytes.Cut(line, []byte(": "))
	message = bytes.TrimSpace(text[min(len(kind)+1, len(text)):])
	kind = bytes.TrimSuffix(kind, []byte(":"))
	if name, code, ok := bytes.Cut(kind, []byte(" ")); ok {
		if len(code) < 3 || bytes.IndexByte(code, ' ') >= 0 || (code[0] != '(' && code[0] != '[') {
			return nil, text
		}
		kind = name
	}
	if string(kind) == Redacted {
		return nil, text
	}
	return kind, message
}

// lines reads a text line by line.
type lines struct {
	text []byte
	// line is the current one without its end; it starts at the offset start, and the next one at next.
	line        []byte
	start, next int
}

func (l *lines) scan() bool {
	if l.start = l.next; l.start >= len(l.text) {
		return false
	}
	rest := l.text[l.start:]
	n := bytes.IndexByte(rest, '\n')
	if n < 0 {
		n = len(rest)
	}
	l.line, l.next = bytes.TrimSuffix(rest[:n], []byte("\r")), l.start+n+1
	return true
}

// unfinished reports whether the current line has no end, as the last one of a stack that was cut.
func (l *lines) unfinished() bool { return l.next > len(l.text) }

func hasPrefix(b []byte, prefix string) bool {
	return len(b) >= len(prefix) && string(b[:len(prefix)]) == prefix
}

func hasSuffix(b []byte, suffix string) bool {
	return len(b) >= len(suffix) && string(b[len(b)-len(suffix):]) == suffix
}

func containsAny(b []byte, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return bytes.Contains(b, []byte(part)) })
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func hasDigit(b []byte) bool { return slices.ContainsFunc(b, isDigit) }

// cutNumber removes a separator and the digits after it from the end of b, as the line from "a.rb:12".
func cutNumber(b []byte, separator byte) (_ []byte, ok bool) {
	rest := bytes.TrimRight(b, "0123456789")
	if len(rest) == len(b) || len(rest) == 0 || rest[len(rest)-1] != separator {
		return b, false
	}
	return rest[:len(rest)-1], true
}

// segments returns the first n parts of a dotted name.
func segments(name []byte, n int) []byte {
	for i, c := range name {
		if c != '.' {
			continue
		}
		n--
		if n == 0 {
			return name[:i]
		}
	}
	return name
}
