package failure

import "bytes"

// readRuby reads Exception#full_message, or the backtrace alone: the outermost exception first, each on the line of
// its innermost frame.
//
//	/app/worker.rb:9:in `work': text (Shop::Wrapper)
//		from /gems/sneakers/worker.rb:61:in `process_work'
//	/app/lines.rb:3:in `Integer': text (ArgumentError)
//		from /app/lines.rb:3:in `quantity'
func (t *trace) readRuby(stack []byte) {
	sited := false
	var sitePlace []byte
	for l := (lines{text: stack}); l.scan(); {
		place, function, text := rubyFrame(l.line)
		if open := bytes.LastIndex(text, []byte(" (")); open >= 0 && hasSuffix(text, ")") {
			t.exceptions++
			t.kind = text[open+len(" (") : len(text)-1]
			t.message = text[:open]
			sited = false
			sitePlace = nil
		}
		// A method that is written in C has the place of its caller, which is the next frame.
		if place == nil || (sited && !bytes.Equal(place, sitePlace)) {
			sitePlace = nil
			continue
		}
		if file, _ := cutNumber(place, ':'); !isRubyLibrary(file) {
			t.site = frame{ruby, file, rubyMethod(function)}
			sited = true
			sitePlace = place
		}
	}
}

func isRubyFrame(line []byte) bool {
	place, _, _ := rubyFrame(line)
	return place != nil
}

// rubyFrame reads "a.rb:3:in `run'", and the exception's text after it. Ruby 3.4 opens with ' instead of `.
func rubyFrame(line []byte) (place, function, text []byte) {
	place, rest, ok := bytes.Cut(bytes.TrimPrefix(bytes.TrimLeft(line, " \t"), []byte("from ")), []byte(":in "))
	if _, numbered := cutNumber(place, ':'); !ok || !numbered || len(rest) == 0 {
		return nil, nil, nil
	}
	if function, text, ok = bytes.Cut(rest[1:], []byte("'")); !ok {
		return nil, nil, nil
	}
	return place, function, bytes.TrimPrefix(text, []byte(": "))
}

// rubyMethod returns "work" for "block (2 levels) in Worker#work". Only newer versions of Ruby name the class.
func rubyMethod(label []byte) []byte { return label[bytes.LastIndexAny(label, " #.")+1:] }

func isRubyLibrary(file []byte) bool {
	return hasPrefix(file, "<") || containsAny(file, "/gems/", "/lib/ruby/", "/vendor/")
}
