package failure

import (
	"bytes"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// looksLikeValue recognizes ids, numbers, addresses, paths, file names and hosts. rest is the text after the word.
func looksLikeValue(word, rest []byte) bool {
	const shortestHash = 6
	switch slashes := bytes.Count(word, []byte("/")); {
	case hasDigit(word), bytes.IndexByte(word, '@') > 0, word[0] == '/' && len(word) > 1, word[0] == '\\', slashes > 1:
		return true
	case len(word) >= shortestHash && (len(bytes.Trim(word, "abcdef")) == 0 || len(bytes.Trim(word, "ABCDEF")) == 0):
		return true
	case hasPrefix(rest, ":") && len(rest) > 1 && isDigit(rest[1]) && bytes.ContainsAny(word, ".-"):
		return true // before a port
	}
	dot := bytes.LastIndexByte(word, '.')
	if dot < 0 {
		return false
	}
	// The name of a class has a capital letter, and that of a host has none.
	return isDomainOrExtension(word[dot+1:]) || bytes.IndexByte(word, '/') >= 0 ||
		(bytes.IndexByte(word, '.') < dot && !bytes.ContainsFunc(word, unicode.IsUpper))
}

func isDomainOrExtension(b []byte) bool {
	switch string(b) {
	case "com", "org", "net", "io", "dev", "de", "uk", "eu", "fr", "local", "internal", "svc", "example", "test", "invalid",
		"pdf", "csv", "json", "xml", "txt", "html", "png", "jpg", "jpeg", "gif", "zip", "gz", "xlsx", "docx", "yaml", "yml", "tmp":
		return true
	}
	return false
}

func startsWithNumber(rest []byte) bool {
	rest = bytes.TrimPrefix(bytes.TrimPrefix(rest, []byte(",")), []byte(" "))
	rest = bytes.TrimPrefix(rest, []byte(" "))
	if n := tokenLength(rest); n > 0 && isDateWord(rest[:n]) {
		rest = bytes.TrimLeft(rest[n:], " ")
	}
	return len(rest) > 0 && isDigit(rest[0])
}

func isDateWord(word []byte) bool {
	switch string(word) {
	case "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday",
		"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
		"January", "February", "March", "April", "June", "July", "August", "September", "October", "November", "December":
		return true
	}
	return false
}

// isUnit recognizes what changes with the size of the number before it, or with the season.
func isUnit(word []byte) bool {
	switch string(word) {
	case "B", "kB", "KB", "MB", "GB", "KiB", "MiB", "GiB", "AM", "PM", "UTC", "GMT", "BST", "CET", "CEST", "EST", "EDT", "CST", "CDT",
		"PST", "PDT", "EUR", "USD", "GBP", "CHF", "JPY":
		return true
	}
	return false
}

// wordBuffer has room for the longest word in the lists below.
type wordBuffer [16]byte

// lower returns a word in lower case, or nothing if it is too long for any list.
func (buf *wordBuffer) lower(word []byte) []byte {
	if len(word) > len(buf) {
		return nil
	}
	for i, c := range word {
		buf[i] = c
		if 'A' <= c && c <= 'Z' {
			buf[i] = c + 'a' - 'A'
		}
	}
	return buf[:len(word)]
}

func isOneOf(word []byte, list ...string) bool {
	var buf wordBuffer
	lower := buf.lower(word)
	return slices.ContainsFunc(list, func(one string) bool { return one == string(lower) })
}

// namesCode reports whether a quoted text is a name from the program or its database, not a value. Such a name tells
// two defects at one site apart. rest is the text after the quotes.
func (m *masker) namesCode(text, rest []byte) bool {
	if len(text) == 0 || tokenLength(text) < len(bytes.TrimRight(text, "?!")) || bytes.ContainsAny(text, "0123456789/@") {
		return false
	}
	return isSchemaWord(m.previous) || isOneOf(m.previous, "attribute", "method", "reading") || hasPrefix(rest, " object ") ||
		m.after("'#' for key ") || (isOneOf(m.previous, "type", "class") && bytes.Count(text, []byte(".")) > 1)
}

func isSchemaWord(word []byte) bool {
	return isOneOf(word, "constraint", "relation", "table", "column", "index")
}

// isStatus reports whether a number is an HTTP status: by its reason phrase, or by the words before it.
func (m *masker) isStatus(word, rest []byte) bool {
	if len(word) != 3 || word[0] < '3' || word[0] > '5' || !isDigit(word[1]) || !isDigit(word[2]) {
		return false
	}
	switch first := len(m.out)-m.start <= 1; {
	case hasReasonPhrase(word, rest), first && (hasPrefix(rest, " :") || hasPrefix(rest, ":") || hasPrefix(rest, "] during")):
		return true
	case isOneOf(m.previous, "http", "status", "statuscode", "status_code", "httpstatus", "http_status", "responsecode", "success"):
		return true
	case isOneOf(m.previous, "code", "error", "was", "is", "of"):
		return isOneOf(m.earlier, "http", "status", "response", "code", "error")
	}
	next := bytes.TrimPrefix(rest, []byte(" "))
	next = next[:tokenLength(next)]
	answered := isOneOf(m.previous, "returned", "responded", "answered", "replied", "response") ||
		(isOneOf(m.previous, "with") && isOneOf(m.earlier, "responded", "answered", "replied", "failed"))
	return answered && (len(next) == 0 || isFunctionWord(next)) // not "returned 404 rows"
}

// hasReasonPhrase reports whether a status is followed by its phrase, as in "404 Not Found", "404 (Not Found)",
// "404 NOT_FOUND" and "404 Client Error".
func hasReasonPhrase(status, rest []byte) bool {
	code, _ := strconv.Atoi(string(status))
	rest = bytes.TrimLeft(rest[:min(len(rest), 32)], " (:-")
	if code < 300 || code > 599 || len(rest) == 0 || rest[0] < 'A' || rest[0] > 'Z' {
		return false
	}
	phrase := reasonPhrase(code)
	return hasPrefix(rest, "Client Error") || hasPrefix(rest, "Server Error") ||
		(phrase != "" && len(rest) >= len(phrase) && bytes.EqualFold(rest[:len(phrase)], []byte(phrase)))
}

// reasonPhrase returns the first word of a status's phrase. Package net/http has them, but would add a network
// stack to every program that reads field tables.
func reasonPhrase(code int) string {
	switch code {
	case 301:
		return "Moved"
	case 302:
		return "Found"
	case 304, 404, 406, 501:
		return "Not"
	case 400, 502:
		return "Bad"
	case 401:
		return "Unauthorized"
	case 402:
		return "Payment"
	case 403:
		return "Forbidden"
	case 405:
		return "Method"
	case 408:
		return "Request"
	case 409:
		return "Conflict"
	case 410:
		return "Gone"
	case 412, 428:
		return "Precondition"
	case 413:
		return "Payload"
	case 415:
		return "Unsupported"
	case 422:
		return "Unprocessable"
	case 423:
		return "Locked"
	case 429:
		return "Too"
	case 500:
		return "Internal"
	case 503:
		return "Service"
	case 504:
		return "Gateway"
	}
	return ""
}

// requestMethodLength returns the length of "GET " in a request line, which names the operation, or 0.
func requestMethodLength(text []byte) int {
	switch method, _, _ := bytes.Cut(text, []byte(" /")); string(method) {
	case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE":
		return min(len(method)+1, len(text))
	}
	return 0
}

// standsForValue reports whether a plain word is where a sentence has a value: after a noun such as "tenant", or
// alone after the last colon.
func (m *masker) standsForValue(word, rest []byte) bool {
	if isCapitalized(word) && bytes.ContainsFunc(word[1:], unicode.IsUpper) && isAlphanumeric(word[0]) {
		return false // the name of a class or a component
	}
	separator := m.separator()
	last := len(rest) == 0 || string(rest) == "."
	if string(separator) == ": " && last && len(m.previous) > 0 {
		return !isErrorWord(m.previous) && !isErrorWord(word) && !isErrorCode(word)
	}
	if (string(separator) != " " && string(separator) != ": ") || !isEntity(m.previous) || isEntity(word) ||
		isFunctionWord(word) || isErrorWord(word) || isAttribute(word) || isSchemaWord(word) ||
		hasSuffix(word, "ed") || hasSuffix(word, "ing") {
		return false
	}
	next := bytes.TrimPrefix(rest, []byte(" "))
	next = next[:tokenLength(next)]
	return len(next) == 0 || isFunctionWord(next) || (hasSuffix(next, "ed") && !isErrorWord(next))
}

// isErrorCode recognizes the names of errno, such as ECONNRESET, and constants such as DEADLINE_EXCEEDED.
func isErrorCode(word []byte) bool {
	const shortest = len("EPIPE")
	return !bytes.ContainsFunc(word, unicode.IsLower) && ((word[0] == 'E' && len(word) >= shortest) || bytes.IndexByte(word, '_') > 0)
}

func isEntity(word []byte) bool {
	return isOneOf(word, "tenant", "user", "username", "customer", "account", "client", "merchant", "supplier", "vendor", "partner",
		"product", "article", "item", "sku", "order", "invoice", "coupon", "voucher", "currency", "country", "locale", "language",
		"region", "warehouse", "carrier", "host", "id", "key", "named", "slug", "token", "constant", "template", "bucket")
}

func isAttribute(word []byte) bool {
	return isOneOf(word, "address", "email", "phone", "name", "number", "type", "code", "data", "date", "value", "status", "state",
		"total", "amount", "price", "quantity", "balance", "limit", "format", "line", "lines", "items", "list", "count", "size",
		"length", "version", "record", "profile", "details", "service", "lookup", "reference", "password", "credentials", "session")
}

func isFunctionWord(word []byte) bool {
	return isOneOf(word, "is", "are", "was", "were", "has", "have", "had", "does", "did", "not", "no", "cannot", "can", "could", "must",
		"may", "should", "will", "already", "and", "or", "but", "in", "on", "at", "to", "of", "for", "from", "with", "without", "by",
		"after", "when", "while", "because", "the", "a", "an", "exists", "doesn't", "isn't", "can't")
}

func isErrorWord(word []byte) bool {
	return hasSuffix(word, "Exception") || hasSuffix(word, "Error") ||
		isOneOf(word, "error", "exception", "failed", "failure", "reason", "cause", "status", "state", "timeout", "eof", "null", "nil",
			"none", "undefined", "unknown", "invalid", "empty", "missing", "required", "denied", "refused", "forbidden", "unauthorized",
			"unavailable", "unreachable", "expired", "conflict", "mismatch", "closed", "canceled", "cancelled", "field", "property",
			"parameter", "argument", "column", "header")
}

// nameLength returns the length of a person's or a company's name at the current place, or 0: two or more
// capitalized words within a sentence in lower case.
func (m *masker) nameLength() (n int) {
	if len(m.out) == m.start || m.after(". ") {
		return 0
	}
	words := 0
	for end := 0; ; end = n + 1 {
		word := m.rest[end:]
		if word = word[:tokenLength(word)]; !isCapitalized(word) {
			break
		}
		if isErrorWord(word) || isFunctionWord(word) || isEntity(word) || isAttribute(word) ||
			isOneOf(word, "server", "request", "requests", "gateway", "found", "bad", "too", "access", "connection", "method") {
			return 0
		}
		if n, words = end+len(word), words+1; !hasPrefix(m.rest[n:], " ") || words == 4 {
			break
		}
	}
	after, _ := utf8.DecodeRune(bytes.TrimPrefix(m.rest[n:], []byte(" ")))
	if words < 2 || (!unicode.IsLower(after) && isCapitalized(m.previous) && !isEntity(m.previous)) {
		return 0
	}
	return n
}

func isCapitalized(word []byte) bool {
	first, size := utf8.DecodeRune(word)
	return unicode.IsUpper(first) && bytes.ContainsFunc(word[size:], unicode.IsLower) && !bytes.ContainsAny(word, "._/0123456789")
}
