package failure

import "bytes"

// goPanic stands for the type, which a panic does not print.
const goPanic = "panic"

// readGo reads a panic, or debug.Stack alone: the innermost frame first, each with its file on the next line.
//
//	panic: text
//
//	goroutine 1 [running]:
//	main.(*Orders).place(0xc000012345)
//		/app/orders.go:12 +0x1d
func (t *trace) readGo(stack []byte) {
	if message, ok := bytes.CutPrefix(firstLine(stack), []byte(goPanic+": ")); ok {
		t.exceptions = 1
		t.kind = bytes.TrimSpace(stack)[:len(goPanic)]
		t.message, _, _ = bytes.Cut(message, []byte(" [recovered"))
	}

	var call []byte
	framed := false
	for l := (lines{text: stack}); l.scan(); call = l.line {
		if framed && hasPrefix(l.line, "goroutine ") {
			return
		}
		if !isGoPlace(l.line) {
			continue
		}

		framed = true
		switch function := goFunction(call); {
		case string(function) == goPanic, string(function) == "runtime.gopanic":
			t.site = frame{} // the frames so far have only recovered it
		case !t.site.found() && !isGoLibrary(call, l.line):
			t.site = frame{runtime: golang, function: function}
		}
	}
}

func isGoPlace(line []byte) bool {
	if !hasPrefix(line, "\t") {
		return false
	}

	place, _, _ := bytes.Cut(line, []byte(" +0x"))
	file, numbered := cutNumber(place, ':')
	return numbered && hasSuffix(file, ".go")
}

// goFunction leaves out the import path, the arguments and the numbered closures: shop.(*Orders).place.
func goFunction(call []byte) []byte {
	if open := bytes.LastIndexByte(call, '('); open > 0 && hasSuffix(call, ")") {
		call = call[:open]
	}

	call = call[bytes.LastIndexByte(call, '/')+1:]
	for {
		outer, isClosure := bytes.CutSuffix(bytes.TrimRight(call, "0123456789."), []byte(".func"))
		if !isClosure {
			return bytes.TrimSuffix(call, []byte("[...]"))
		}
		call = outer
	}
}

func isGoLibrary(call, place []byte) bool {
	switch string(call[:max(bytes.IndexAny(call, "./( "), 0)]) {
	case "", "created", goPanic, "runtime", "internal", "reflect", "sync", "encoding", "database", "net", "strings", "bytes", "strconv",
		"slices", "maps", "sort", "time", "math", "regexp", "fmt", "log", "io", "bufio", "os", "context", "text", "html", "crypto", "compress":
		return true
	}
	return containsAny(place, "@v", "/vendor/")
}
