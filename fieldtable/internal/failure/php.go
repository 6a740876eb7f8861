package failure

import "bytes"

// readPHP reads Throwable::__toString, or getTraceAsString alone: the innermost exception first.
//
//	PDOException: text in /app/src/Store.php:12
//	Stack trace:
//	#0 /app/src/Store.php(12): PDOStatement->execute()
//	#1 /app/src/Handler.php(7): App\Store->save()
//	#2 {main}
//
//	Next App\Wrapper: text in /app/src/Handler.php:9
//	…
func (t *trace) readPHP(stack []byte) {
	for text := range bytes.SplitSeq(stack, []byte("\n\nNext ")) {
		header, frames, ok := bytes.Cut(text, []byte("\nStack trace:"))
		if !ok && isPHPFrame(firstLine(text)) {
			header, frames = nil, text
		}
		var file, line []byte
		if i := bytes.LastIndex(header, []byte(" in ")); i >= 0 && ok {
			place := bytes.TrimSpace(header[i+len(" in "):])
			file, _ = cutNumber(place, ':')
			header, line = header[:i], place[min(len(file)+1, len(place)):]
		}
		if t.exceptions > 0 {
			t.exceptions++
		} else if len(header) > 0 {
			t.inner(header)
		}
		if !t.site.found() {
			t.site = phpSite(file, line, frames)
		}
	}
}

// phpSite returns the innermost function outside of vendor/. The exception was thrown at a line of a file, if that
// is known. A frame has a function and the place that it was called from, so its own file is on the line before.
func phpSite(file, line, frames []byte) frame {
	for l := (lines{text: frames}); l.scan(); {
		if !isPHPFrame(l.line) {
			continue
		}
		_, rest, _ := bytes.Cut(l.line, []byte(" "))
		place, call, _ := bytes.Cut(rest, []byte(": "))
		function, _, whole := bytes.Cut(call, []byte("("))
		caller, callerLine, _ := bytes.Cut(bytes.TrimSuffix(place, []byte(")")), []byte("("))
		// A function of PHP itself throws at the place of its call.
		builtIn := hasPrefix(file, "[internal") || (bytes.Equal(file, caller) && bytes.Equal(line, callerLine))
		own := !builtIn && !isPHPVendor(file)
		switch {
		case !own || (file == nil && isPHPLibrary(function)):
		case string(rest) == "{main}", containsAny(call, "{closure", "@anonymous"):
			if file != nil {
				return frame{runtime: php, file: file}
			}
		case whole:
			return frame{runtime: php, function: function}
		}
		file, line = caller, callerLine
	}
	return frame{}
}

// isPHPLibrary judges by its name a function whose file is not known.
func isPHPLibrary(function []byte) bool {
	switch vendor, _, namespaced := bytes.Cut(function, []byte(`\`)); string(vendor) {
	case "Symfony", "Doctrine", "Illuminate", "GuzzleHttp", "PhpAmqpLib", "Psr", "Twig", "Webmozart":
		return true
	default:
		return !namespaced
	}
}

// isPHPFrame recognizes "#1 /app/a.php(7): f()", "#2 [internal function]: g()" and "#3 {main}".
func isPHPFrame(line []byte) bool {
	rest := bytes.TrimLeft(bytes.TrimPrefix(line, []byte("#")), "0123456789")
	return hasPrefix(line, "#") && len(rest) < len(line)-1 && hasPrefix(rest, " ") && containsAny(rest, "): ", "]: ", "{main}")
}

func isPHPVendor(file []byte) bool {
	return containsAny(file, "/vendor/", `\vendor\`, "/var/cache/") || hasPrefix(file, "vendor/")
}
