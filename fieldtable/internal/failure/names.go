package failure

// words is the set of meanings that the words of a name have.
type words uint32

const (
	wordError words = 1 << iota
	wordFailed
	wordDead
	wordLetter
	wordDeath
	wordOriginal
	wordSource
	wordText
	wordDetail
	wordReason
	wordType
	wordName
	wordCode
	wordStack
	wordTrace
	wordTime
	wordRetry
	wordAttempt
	wordCount
	wordQueue
	wordExchange
	wordRouting
	wordKey
	wordPayload
	wordData
	wordMeta
	wordOrdinal
	wordSetting // makes a name an instruction or a measurement: on-error, max-retries, mean-error
	wordUnknown

	wordsOfFailure  = wordError | wordFailed | wordDead | wordDeath
	wordsDeadLetter = wordDead | wordLetter
)

func (w words) any(of words) bool  { return w&of != 0 }
func (w words) all(of words) bool  { return w&of == of }
func (w words) only(of words) bool { return w&^of == 0 }

func meaningOf(word []byte) words {
	var buf wordBuffer
	switch string(buf.lower(word)) {
	case "", "x", "utc", "ms", "iso", "json", "b", "base":
		if len(word) <= len(buf) {
			return 0
		}
	case "error", "errors", "err", "exception", "exc", "failure", "fault", "panic", "lasterror":
		return wordError
	case "errormessage", "errormsg", "errmsg", "exceptionmessage":
		return wordError | wordText
	case "errortype", "exceptiontype":
		return wordError | wordType
	case "errorreason", "failurereason", "failreason", "deadletterreason":
		return wordFailed | wordReason
	case "failed", "fail", "reject", "rejected", "rejection", "nack":
		return wordFailed
	case "dead":
		return wordDead
	case "letter", "lettered":
		return wordLetter
	case "dlq", "dlx", "dlt", "deadletter", "deadlettered":
		return wordsDeadLetter
	case "death", "dl", "poison", "poisoned", "park", "parked", "parking", "quarantine", "quarantined":
		return wordDeath
	case "original", "orig", "raw":
		return wordOriginal
	case "origin", "originating", "source", "src", "from":
		return wordSource
	case "originalqueue":
		return wordOriginal | wordQueue
	case "message", "msg", "text":
		return wordText
	case "description", "desc", "detail", "details", "info", "summary":
		return wordDetail
	case "reason", "cause", "because":
		return wordReason
	case "type", "class", "classname", "kind", "fqcn":
		return wordType
	case "name":
		return wordName
	case "code", "category":
		return wordCode
	case "stack":
		return wordStack
	case "trace":
		return wordTrace
	case "stacktrace", "traceback", "backtrace":
		return wordStack | wordTrace
	case "at", "time", "timestamp", "ts", "date", "datetime":
		return wordTime
	case "retry", "retries", "retried", "retrycount", "requeue":
		return wordRetry
	case "attempt", "attempts", "tries":
		return wordAttempt
	case "count", "counter", "number", "num", "made":
		return wordCount
	case "queue":
		return wordQueue
	case "exchange":
		return wordExchange
	case "routing":
		return wordRouting
	case "key":
		return wordKey
	case "routingkey", "rk":
		return wordRouting | wordKey
	case "payload", "body":
		return wordPayload
	case "data", "event", "job", "task", "content", "request", "record":
		return wordData
	case "meta", "metadata", "context", "headers":
		return wordMeta
	case "first", "last", "final":
		return wordOrdinal
	case "on", "if", "is", "has", "no", "of", "max", "remaining", "next", "ignore", "skip", "allow", "include", "should", "force",
		"simulate", "inject", "expect", "expected", "mean", "std", "standard", "headerglass":
		return wordSetting
	}
	return wordUnknown
}

func isLower(c byte) bool  { return 'a' <= c && c <= 'z' }
func isUpper(c byte) bool  { return 'A' <= c && c <= 'Z' }
func isLetter(c byte) bool { return isLower(c) || isUpper(c) }

// cutLastWord splits at punctuation and capitals: x-dlq-reason, DLQ_REASON and DLQReason have the same last two words.
func cutLastWord(name []byte) (rest, word []byte) {
	end := len(name)
	for end > 0 && !isLetter(name[end-1]) {
		end--
	}

	start := end
	for start > 0 && isLower(name[start-1]) {
		start--
	}
	capitalized := start < end
	for start > 0 && isUpper(name[start-1]) {
		start--
		if capitalized {
			break
		}
	}
	return name[:start], name[start:end]
}

// role is what a header or a member of a body holds in a home-made record of a failure.
type role uint8

const (
	noRole role = iota
	roleMessage
	roleType
	roleStack
	roleTime
	roleCounter
	roleQueue
	roleExchange
	roleKey
	roleOriginal // the message that has failed
	roleGroup    // a table or an object that may hold the others
	roles
)

// clarity says how surely a name is about a failure. Of two names for one role the clearer one is read.
type clarity uint8

const (
	vague    clarity = iota + 1 // reason, timestamp, queue
	telling                     // dlq-reason, failed-at, original-queue
	direct                      // error
	explicit                    // error-message
)

// label is what a name says.
type label struct {
	role    role
	clarity clarity
	words   words
}

// labelOf reads a name. outer has the words of the table or object that the name is in.
func labelOf(name []byte, outer words) label {
	if hasPrefix(name, "x-first-death-") || hasPrefix(name, "x-last-death-") { // ofRabbitMQ, without splitting words
		return label{}
	}

	var last, own words
	for len(name) > 0 {
		var word []byte
		name, word = cutLastWord(name)
		meaning := meaningOf(word)
		own |= meaning
		if last == 0 || (last == wordName && meaning.any(wordQueue|wordExchange|wordType)) {
			last = meaning
		}
		if last == wordUnknown { // most names of healthy messages end here
			return label{}
		}
	}

	ofRabbitMQ := own.all(wordOrdinal | wordDeath)
	if own.any(wordSetting) || ofRabbitMQ {
		return label{}
	}

	l := label{words: own}
	if !own.any(wordUnknown | wordOriginal) {
		l.words |= outer
	}
	l.role, l.clarity = roleOf(last, l.words)
	return l
}

// roleOf goes by the last word, which says what the value is. The others say whether it is about a failure.
func roleOf(last, all words) (role, clarity) {
	failure := all.any(wordsOfFailure)
	earlier := all.any(wordOriginal | wordSource | wordFailed | wordDeath)
	graded := func(r role, tells bool) (role, clarity) {
		switch {
		case tells:
			return r, telling
		case all.any(wordUnknown):
			return noRole, 0
		}
		return r, vague
	}

	switch {
	case last.any(wordText) && all.any(wordError):
		return roleMessage, explicit
	case last == wordError:
		return roleMessage, direct
	case last == wordOriginal, last.any(wordText|wordPayload|wordData) && all.any(wordOriginal|wordFailed):
		return graded(roleOriginal, !all.any(wordUnknown))
	case last.any(wordReason), last.any(wordDetail|wordText) && failure, last.any(wordData) && all.any(wordError):
		return graded(roleMessage, failure)
	case last.any(wordText | wordPayload | wordData):
		return graded(roleOriginal, false)
	case last.any(wordType|wordName) && all.any(wordError):
		return roleType, telling
	case last.any(wordType|wordCode) && failure:
		return roleType, vague
	case last.any(wordStack), last.any(wordTrace) && (failure || all.any(wordStack)):
		return graded(roleStack, failure || all.all(wordStack|wordTrace))
	case last.any(wordTime) && !all.any(wordOriginal|wordSource):
		return graded(roleTime, failure)
	case last.any(wordRetry | wordAttempt), last.any(wordCount) && (failure || all.any(wordRetry|wordAttempt)):
		return roleCounter, telling
	case last.any(wordQueue|wordExchange|wordKey) && all.any(wordRetry):
		return noRole, 0
	case last.any(wordQueue):
		return graded(roleQueue, earlier)
	case last.any(wordExchange):
		return graded(roleExchange, earlier)
	case last.any(wordKey) && all.any(wordRouting):
		return graded(roleKey, earlier)
	case last.any(wordMeta | wordLetter):
		return roleGroup, vague
	}
	return noRole, 0
}

func (l label) isAddress() bool {
	return l.role == roleQueue || l.role == roleExchange || l.role == roleKey
}

// MayDescribe reports whether the name of a header suggests that it was written when the message failed.
func MayDescribe(header string) bool {
	switch l := labelOf([]byte(header), 0); l.role {
	case noRole, roleCounter:
		return false
	case roleGroup, roleType, roleOriginal:
		return l.words.any(wordsOfFailure)
	default:
		return l.clarity >= telling
	}
}

// CountsRetries reports whether the name of a header says that it counts attempts.
func CountsRetries(header string) bool { return labelOf([]byte(header), 0).role == roleCounter }
