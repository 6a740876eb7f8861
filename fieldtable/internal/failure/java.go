package failure

import "bytes"

const javaCause = "Caused by: "

// readJava reads Throwable.printStackTrace: the outermost exception first, each with its innermost frame first.
//
//	org.example.Wrapper: text
//		at org.example.Orders.place(Orders.java:12)
//		Suppressed: …
//	Caused by: java.io.IOException: text
//		at …
//		... 7 more
func (t *trace) readJava(stack []byte) {
	application := javaApplication(stack)
	header := 0 // where an exception's text began, or -1 among frames
	sited := false
	suppressed := false
	endHeader := func(end int) {
		if header >= 0 && end > header {
			t.inner(stack[header:end])
		}
		header = -1
	}
	for l := (lines{text: stack}); l.scan(); {
		switch method := javaFrame(l.line); {
		case method != nil:
			endHeader(l.start)
			if !sited && !suppressed && isJavaApplication(method, application) {
				t.site, sited = frame{runtime: java, function: method}, true
			}
		case hasPrefix(l.line, javaCause):
			endHeader(l.start)
			if l.unfinished() && !bytes.Contains(l.line[len(javaCause):], []byte(": ")) {
				return // cut within the type
			}
			header = l.start + len(javaCause)
			sited = false
			suppressed = false
		case hasPrefix(l.line, "\t..."), l.unfinished() && hasPrefix(l.line, "\t"):
			endHeader(l.start)
		case hasPrefix(bytes.TrimLeft(l.line, " \t"), "Suppressed: "):
			endHeader(l.start)
			suppressed = true
		}
	}
	endHeader(len(stack))
}

// javaFrame returns the method in a line such as "\tat java.base/java.lang.Thread.run(Thread.java:840)", or nil.
func javaFrame(line []byte) []byte {
	rest, ok := bytes.CutPrefix(bytes.TrimLeft(line, " \t"), []byte("at "))
	method, source, _ := bytes.Cut(rest, []byte("("))
	source, _, closed := bytes.Cut(source, []byte(")"))
	if !ok || !closed || len(rest)+len("at ") == len(line) || bytes.IndexByte(method, ' ') >= 0 {
		return nil
	}
	if _, numbered := cutNumber(source, ':'); line[0] != '\t' && !numbered && !containsAny(source, "Native Method", "Unknown Source") {
		return nil
	}
	if bytes.Contains(method, []byte("$$Lambda")) { // its name has a slash
		return method
	}
	return method[bytes.LastIndexByte(method, '/')+1:]
}

// javaApplication returns the first two parts of the application's package, or nil. A framework calls a listener by
// reflection, which tells the application from libraries that isJavaLibrary does not know.
func javaApplication(stack []byte) (application []byte) {
	var callee []byte
	for l := (lines{text: stack}); l.scan(); {
		method := javaFrame(l.line)
		switch {
		case method == nil && application != nil:
			return application
		case callee != nil && (hasPrefix(method, "jdk.internal.reflect.") || hasPrefix(method, "sun.reflect.")) && !isJavaLibrary(callee):
			application = javaOwner(callee)
		}
		callee = method
	}
	return application
}

// javaOwner returns "com.example" for a method in com.example.shop, and "shop" for one in shop or shop.billing.
func javaOwner(method []byte) []byte {
	const longestDomain = len("com")
	if first := segments(method, 1); len(first) > longestDomain || string(first) == "app" {
		return first
	}
	owner := segments(method, 2)
	if i := bytes.IndexByte(owner, '.'); i >= 0 && i+1 < len(owner) && owner[i+1] < 'a' { // a class
		return owner[:i]
	}
	return owner
}

func isJavaApplication(method, application []byte) bool {
	if isJavaLibrary(method) || containsAny(method, "$$", "$Proxy", "$HibernateProxy", "$ByteBuddy", ".access$") {
		return false
	}
	return application == nil || bytes.Equal(javaOwner(method), application)
}

func isJavaLibrary(method []byte) bool {
	switch string(segments(method, 1)) {
	case "java", "javax", "jakarta", "jdk", "sun", "kotlin", "kotlinx", "scala", "groovy", "clojure", "reactor", "rx", "akka",
		"feign", "okhttp3", "okio", "retrofit2", "oracle", "brave", "datadog", "lombok", "freemarker":
		return true
	}
	switch string(segments(method, 2)) {
	case "org.springframework", "org.apache", "org.hibernate", "org.postgresql", "org.mariadb", "org.h2", "org.sqlite", "org.jooq",
		"org.mybatis", "org.eclipse", "org.jboss", "org.glassfish", "org.aspectj", "org.codehaus", "org.slf4j", "org.json", "org.yaml",
		"org.bson", "org.redisson", "org.elasticsearch", "org.opensearch", "org.thymeleaf", "org.bouncycastle", "org.jdbi", "org.joda",
		"com.sun", "com.fasterxml", "tools.jackson", "com.google", "com.rabbitmq", "com.mysql", "com.microsoft", "com.zaxxer",
		"com.mongodb", "com.datastax", "com.amazonaws", "software.amazon", "com.azure", "com.squareup", "com.netflix", "com.newrelic",
		"com.stripe", "com.ibm", "io.netty", "io.grpc", "io.micrometer", "io.opentelemetry", "io.lettuce", "io.r2dbc", "io.reactivex",
		"io.vertx", "io.quarkus", "io.smallrye", "io.micronaut", "io.sentry", "io.vavr", "io.minio", "redis.clients", "net.bytebuddy",
		"ch.qos", "co.elastic":
		return true
	}
	return hasPrefix(method, "io.github.resilience4j.")
}

// appendJavaMethod leaves out what the compiler has numbered: Orders$1.lambda$load$0 becomes Orders.load.
func appendJavaMethod(dst, method []byte) []byte {
	dot := bytes.LastIndexByte(method, '.')
	for i, part := range [...][]byte{method[:max(dot, 0)], method[dot+1:]} {
		separator := "."[:min(i, dot+1)]
		for piece := range bytes.SplitSeq(part, []byte("$")) {
			if len(piece) > 0 && !isDigit(piece[0]) && string(piece) != "lambda" && !hasPrefix(piece, "lambda-") {
				dst, separator = append(append(dst, separator...), piece...), "$"
			}
		}
	}
	return dst
}
