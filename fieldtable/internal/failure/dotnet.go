package failure

import "bytes"

const dotnetInner = " ---> "

// readDotnet reads Exception.ToString, or the frames alone. All exceptions come first, the outermost first, and
// then all frames, the innermost first. .NET Framework has no line break before the arrow.
//
//	Shop.Wrapper: text
//	 ---> System.Net.Sockets.SocketException (111): text
//	   at Shop.Rates.Fetch() in /src/Rates.cs:line 12
//	   --- End of inner exception stack trace ---
//	   at Shop.Handler.Handle()
func (t *trace) readDotnet(stack []byte) {
	header := stack
	var withoutSource []byte
	for l := (lines{text: stack}); l.scan() && !t.site.found(); {
		method := dotnetFrame(l.line)
		if isFrame := method != nil || (l.unfinished() && hasPrefix(l.line, "   ")); isFrame || hasPrefix(l.line, "   --- ") {
			header = header[:min(len(header), l.start)]
		}
		// An application is deployed with its symbols, and most libraries are not, or with paths below /_/.
		// That tells it from libraries that isDotnetLibrary does not know.
		switch {
		case method == nil || isDotnetLibrary(method):
		case containsAny(l.line, ".cs:", ".vb:", ".fs:") && !containsAny(l.line, " /_/"):
			t.site = frame{runtime: dotnet, function: method}
		case withoutSource == nil:
			withoutSource = method
		}
	}
	if !t.site.found() && withoutSource != nil {
		t.site = frame{runtime: dotnet, function: withoutSource}
	}
	for rest, more := header, true; more; {
		var text []byte
		text, rest, more = bytes.Cut(rest, []byte(dotnetInner))
		// A message can have an arrow too, and the text can be cut within a type.
		if kind, message := splitException(text); (len(kind) > 0 && len(message) > 0) || (t.exceptions == 0 && len(text) > 0) {
			t.inner(text)
		}
	}
}

// dotnetException returns the first line of the outermost exception that is not an AggregateException.
func dotnetException(text []byte) []byte {
	for {
		outer, inner, ok := bytes.Cut(text, []byte(dotnetInner))
		if !ok || !hasPrefix(outer, "System.AggregateException") {
			return firstLine(outer)
		}
		text = inner
	}
}

// dotnetFrame returns the method in a line such as "   at Shop.Rates.Fetch(String code)", or nil. The word "at" is
// in the language of the machine.
func dotnetFrame(line []byte) []byte {
	rest, indented := bytes.CutPrefix(line, []byte("   "))
	if !indented && !hasPrefix(line, "at ") { // a header's value may be trimmed
		return nil
	}
	at, rest, _ := bytes.Cut(rest, []byte(" "))
	method, _, called := bytes.Cut(rest, []byte("("))
	if !called || len(at) == 0 || len(at) > len("場所") || at[0] == '-' || bytes.IndexByte(method, ' ') >= 0 || bytes.IndexByte(method, '.') < 0 {
		return nil
	}
	return method
}

func isDotnetLibrary(method []byte) bool {
	switch string(segments(method, 1)) {
	case "System", "Microsoft", "Internal", "Interop", "MassTransit", "GreenPipes", "NServiceBus", "Rebus", "EasyNetQ", "Wolverine",
		"JasperFx", "Marten", "RabbitMQ", "Newtonsoft", "Npgsql", "MySql", "MySqlConnector", "Oracle", "Dapper", "NHibernate",
		"MongoDB", "StackExchange", "Elastic", "Elasticsearch", "Polly", "Refit", "RestSharp", "Flurl", "Grpc", "Google", "Amazon",
		"Azure", "Autofac", "Castle", "AutoMapper", "MediatR", "FluentValidation", "Serilog", "OpenTelemetry", "Datadog", "Sentry",
		"MailKit", "MimeKit", "Stripe":
		return true
	}
	return false
}

// appendDotnetMethod names the method in the source for one that the compiler has made of it:
// Shop.Labels.<Print>d__4.MoveNext and Shop.Labels.<>c.<Print>b__4_0 both become Shop.Labels.Print.
func appendDotnetMethod(dst, method []byte) []byte {
	start := len(dst)
	method, _, _ = bytes.Cut(method, []byte("["))
	for len(method) > 0 {
		end := bytes.IndexAny(method, ".+")
		if end < 0 {
			end = len(method)
		}
		part := method[:end]
		method = method[min(end+1, len(method)):]
		if hasPrefix(part, "<") {
			if part, _, _ = bytes.Cut(bytes.TrimLeft(part, "<"), []byte(">")); len(part) > 0 {
				method = nil
			}
		}
		if part, _, _ = bytes.Cut(part, []byte("`")); len(part) == 0 {
			continue
		}
		if len(dst) > start {
			dst = append(dst, '.')
		}
		dst = append(dst, part...)
	}
	return dst
}
