package failure

import "bytes"

func isPythonStart(line []byte) bool { return hasSuffix(line, "Traceback (most recent call last):") }

// readPython reads a traceback: the innermost exception first, each after its frames, the outermost frame first.
//
//	Traceback (most recent call last):
//	  File "/srv/shop/events.py", line 12, in parse
//	    return json.loads(body)
//	ValueError: text
//
//	The above exception was the direct cause of the following exception:
//	…
func (t *trace) readPython(stack []byte) {
	t.readTraceback(stack, nil)
	if t.site.found() {
		return
	}
	// The application is itself installed as a package: the first one that is not the worker's framework.
	for l := (lines{text: stack}); l.scan(); {
		file, _ := pythonFrame(withoutGroupMargin(l.line))
		if name := pythonPackage(file); name != nil && !isPythonLibrary(name) {
			t.readTraceback(stack, name)
			return
		}
	}
}

// readTraceback takes the frames outside of installed packages for the application's, and those of one package.
func (t *trace) readTraceback(stack, application []byte) {
	*t = trace{}
	var own, ofGroup frame // own is of the exception whose frames are being read
	framed, message := false, -1
	for l := (lines{text: stack}); l.scan(); {
		line := withoutGroupMargin(l.line)
		switch file, function := pythonFrame(line); {
		case file != nil:
			framed = true
			if name := pythonPackage(file); !l.unfinished() && bytes.Equal(name, application) && (name != nil || !isPythonRuntime(file)) {
				own = frame{python, file, function}
			}
		case hasPrefix(bytes.TrimLeft(l.line, " "), "+-+-"): // the first member of an ExceptionGroup follows
			if t.site.found() {
				ofGroup = t.site
			}
			*t = trace{}
			framed = true
			message = -1
		case hasPrefix(bytes.TrimLeft(l.line, " "), "+--") && t.exceptions > 0: // the second one
			t.exceptions++
			l.next = len(stack)
		case isPythonStart(line), hasPrefix(line, "The above exception was"), hasPrefix(line, "During handling of the above"):
			message = -1
		case message >= 0:
			_, t.message = splitException(stack[message : l.start+len(l.line)][:min(l.start+len(l.line)-message, maxPythonMessage)])
			if l.start-message > maxPythonMessage {
				message = -1
			}
		case framed && len(line) > 0 && line[0] != ' ':
			framed = false
			if !t.site.found() {
				t.site = own
			}
			if t.exceptions > 0 {
				t.exceptions++
			} else {
				t.inner(line)
				if len(line) == len(l.line) {
					message = l.start
				}
			}
		}
	}
	for _, other := range [...]frame{own, ofGroup} {
		if !t.site.found() {
			t.site = other
		}
	}
}

// maxPythonMessage limits how much of a message is read again for each of its lines.
const maxPythonMessage = 1024

// withoutGroupMargin removes the "  | " before the lines of an ExceptionGroup.
func withoutGroupMargin(line []byte) []byte {
	if rest, ok := bytes.CutPrefix(bytes.TrimLeft(line, " "), []byte("| ")); ok {
		return rest
	}
	return line
}

// pythonFrame reads a line such as `  File "a.py", line 3, in run`.
func pythonFrame(line []byte) (file, function []byte) {
	rest, ok := bytes.CutPrefix(line, []byte(`  File "`))
	if !ok {
		return nil, nil
	}
	file, rest, _ = bytes.Cut(rest, []byte(`"`))
	_, function, _ = bytes.Cut(rest, []byte(", in "))
	return file, function
}

// pythonPackage returns the installed package that a file belongs to, or nil.
func pythonPackage(file []byte) []byte {
	_, rest, ok := bytes.Cut(file, []byte("-packages"))
	if !ok || len(rest) < 2 {
		return nil
	}
	rest = rest[1:]
	if end := bytes.IndexAny(rest, `/\.`); end > 0 {
		return rest[:end]
	}
	return rest
}

func isPythonRuntime(file []byte) bool {
	return hasPrefix(file, "<") || containsAny(file, "/lib/python", "/lib64/python", `\Lib\`, `\lib\`, ".pyx")
}

// isPythonLibrary knows the packages that call an application, and the most common ones that it calls.
func isPythonLibrary(name []byte) bool {
	switch string(name) {
	case "celery", "billiard", "kombu", "amqp", "dramatiq", "pika", "aio_pika", "aiormq", "faststream", "fast_depends", "taskiq",
		"nameko", "anyio", "gevent", "eventlet", "tenacity", "backoff", "wrapt", "sentry_sdk", "ddtrace", "newrelic", "opentelemetry",
		"django", "sqlalchemy", "psycopg", "psycopg2", "asyncpg", "pymysql", "pymongo", "redis", "requests", "urllib3", "httpx",
		"httpcore", "aiohttp", "boto3", "botocore", "pydantic":
		return true
	}
	return false
}
