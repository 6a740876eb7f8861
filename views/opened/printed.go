package opened

import "strings"

// isPrintedObject reports whether s is what a language prints for an object that has no text of its own.
func isPrintedObject(s string) bool {
	class, hash, isJava := strings.Cut(s, "@")
	switch {
	case s == "[object Object]", s == "System.Object", strings.HasPrefix(s, "System.Collections."):
		return true
	case strings.HasPrefix(s, "System.") && strings.HasSuffix(s, "[]"):
		return true
	case strings.HasPrefix(s, "<") && strings.HasSuffix(s, ">") && strings.Contains(s, " object at 0x"):
		return true
	}
	// [B@1b6d3586 or java.lang.Object@1b6d3586
	return isJava && (strings.HasPrefix(class, "[") || strings.HasPrefix(class, "java.")) &&
		len(hash) <= 8 && lowerHex(hash, len(hash)) && hash != ""
}
