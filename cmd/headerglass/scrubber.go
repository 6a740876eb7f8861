package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/headerglass/headerglass/static/manual"
)

const (
	// hiddenSecret is printed in place of a secret.
	hiddenSecret = "***"
	// A secret shorter than minSecret bytes is hidden only where the context marks it as one, and a
	// secret shorter than minInsideWord only as a whole word. Otherwise it would garble every line,
	// and the gaps would give it away.
	minSecret     = 4
	minInsideWord = 8
)

// scrubber is the command's standard error. Every error and log line passes through it, whoever
// wrote the text. It hides the password of anything that looks like a URL, and the secrets that it
// has learnt from arguments, the environment and files. A secret must arrive in one Write, as it
// does from fmt and slog.
type scrubber struct {
	out io.Writer

	urlPassword, envValue, jsonString *regexp.Regexp

	mu      sync.Mutex
	secrets []string // in every spelling, longest first
	words   []string // secrets that our own sentences have too
}

// newScrubber returns a scrubber that knows the secrets in args and in the environment. It reads
// them before they are parsed, because the parser's errors quote them.
func newScrubber(out io.Writer, args []string, env environment) *scrubber {
	s := &scrubber{
		out:         out,
		urlPassword: regexp.MustCompile(`(?i)((?:amqp|http|rabbit(?:mq)?)s?(?:[+-]\w+)*:/+[^\s:/@"]*:)[^\s"]*@`),
		envValue:    regexp.MustCompile(`(from envar \w+_(?:PASSWORD|SECRET)=)"(?:[^"\\]|\\.)*"`),
		jsonString:  regexp.MustCompile(`"(?:[^"\\]|\\.)*"`),
	}
	s.learnArgs(args)
	for name, value := range env.all() {
		if flag, ok := strings.CutPrefix(name, envPrefix+"_"); ok {
			s.learn(strings.ReplaceAll(strings.ToLower(flag), "_", "-"), value)
		}
	}
	return s
}

// isSecretFlag reports whether a flag of this name has the type secret.
func isSecretFlag(name string) bool {
	return slices.Contains([]string{
		"amqp", "amqp-password", "management", "notify", "notify-secret", "oauth-client-secret", "oidc-client-secret", "token",
	}, name)
}

// isWholeSecret leaves out the addresses of the broker and its management API. Those belong in the log, without the password.
func isWholeSecret(flag string) bool {
	return isSecretFlag(flag) && flag != "amqp" && flag != "management"
}

// eachValue calls visit for each argument of a command line that has not been parsed, with the name of the flag before
// it or "". For --flag=value, it calls visit once more with the value.
func eachValue(args []string, visit func(i int, flag, value string)) {
	flag := ""
	for i, arg := range args {
		visit(i, flag, arg)
		flag = ""
		if name, ok := strings.CutPrefix(arg, "--"); ok {
			if name, value, joined := strings.Cut(name, "="); joined {
				visit(i, name, value)
			} else {
				flag = name
			}
		}
	}
}

// learnArgs learns the secrets in a command line that has not been parsed.
func (s *scrubber) learnArgs(args []string) {
	eachValue(args, func(_ int, flag, value string) { s.learn(flag, value) })
}

// learnFlags learns the values of parsed flags, which may have come from files.
func (s *scrubber) learnFlags(node *kong.Node) {
	eachFlag(node, func(f *kong.Flag) {
		if value, ok := f.Target.Interface().(secret); ok {
			s.learn(f.Name, value.value)
		}
	})
}

// learn learns the value of a flag, or with an empty name that of any other argument.
func (s *scrubber) learn(flag, value string) {
	if isWholeSecret(flag) && value != "guest" {
		s.add(value)
	}
	if _, login, found := strings.Cut(value, managementLogin); found {
		s.add(login)
	}
	for _, match := range passwordSettings(flag, value) {
		s.add(value[match[0]:match[1]])
	}
	user, password := loginIn(value)
	if password == "" {
		return
	}
	s.add(":" + password + "@")
	if strings.Contains(value, "://") && password != user {
		s.add(password)
		if decoded, err := url.PathUnescape(password); err == nil {
			s.add(decoded)
		}
	}
}

// managementLogin is followed by USER/PASSWORD in a URL of the management UI.
const managementLogin = "#/login/"

// passwordSettings finds each password=VALUE of a .NET connection string, and the VALUE in it.
func passwordSettings(flag, value string) (matches [][]int) {
	if !isBrokerAddress(value) && flag != "amqp" {
		return nil
	}
	return regexp.MustCompile(`(?i)\b(?:password|pwd|\w*passphrase)\s*=\s*("[^"]*"|'[^']*'|[^;]*)`).FindAllStringSubmatchIndex(value, -1)
}

// loginIn returns what comes before the last @. It does not use url.Parse: the URLs that end up in errors are the malformed ones.
func loginIn(value string) (user, password string) {
	_, rest, isURL := strings.Cut(value, "://")
	if !isURL {
		rest = value
	}
	user, password, _ = strings.Cut(rest[:max(strings.LastIndex(rest, "@"), 0)], ":")
	return user, password
}

// add adds a secret as it is, and as URLs, %q and seen spell it.
func (s *scrubber) add(secret string) {
	if len(secret) < minSecret && (len(secret) < 3 || secret[0] != ':') {
		return
	}
	quoted := strconv.Quote(secret)
	s.mu.Lock()
	defer s.mu.Unlock()

	if isOwnWord(secret) {
		s.words = append(s.words, secret)
		return
	}

	for _, form := range []string{
		secret, quoted[1 : len(quoted)-1], seen(errors.New(secret)),
		url.QueryEscape(secret), url.PathEscape(secret), url.UserPassword("", secret).String()[1:],
	} {
		if !slices.Contains(s.secrets, form) {
			s.secrets = append(s.secrets, form)
		}
	}
	slices.SortStableFunc(s.secrets, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
}

// isOwnWord reports whether a secret is a word that headerglass itself uses, for which the manual is the dictionary.
// The gap in "*** user name or password" would give such a secret away, so it is hidden only where it is a value.
func isOwnWord(secret string) bool {
	if !regexp.MustCompile(`^[A-Za-z]+$`).MatchString(secret) {
		return false
	}

	return slices.ContainsFunc(manual.Names(), func(name string) bool {
		page, _ := manual.Markdown(name)
		return bytes.Contains(page, []byte(secret))
	})
}

// Write writes p without its secrets. A line of the JSON log stays valid JSON.
func (s *scrubber) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var text string
	if len(p) > 0 && p[0] == '{' && json.Valid(p) {
		text = s.jsonString.ReplaceAllStringFunc(string(p), s.scrubJSON)
	} else {
		text = s.scrub(string(p))
	}
	if _, err := io.WriteString(s.out, text); err != nil {
		return 0, err
	}
	return len(p), nil
}

// scrubJSON scrubs one JSON string, given with its quotes.
func (s *scrubber) scrubJSON(literal string) string {
	var text string
	if err := json.Unmarshal([]byte(literal), &text); err != nil {
		return s.scrub(literal)
	}
	if clean := s.scrub(text); clean != text {
		encoded, _ := json.Marshal(clean) // a string always encodes
		return string(encoded)
	}
	return literal
}

func (s *scrubber) scrub(text string) string {
	for _, secret := range s.secrets {
		switch {
		case secret[0] == ':' && secret[len(secret)-1] == '@':
			text = strings.ReplaceAll(text, secret, ":"+hiddenSecret+"@")
		case len(secret) < minInsideWord:
			text = hideWord(text, secret)
		default:
			text = strings.ReplaceAll(text, secret, hiddenSecret)
		}
	}
	for _, word := range s.words {
		text = strings.ReplaceAll(text, `"`+word+`"`, `"`+hiddenSecret+`"`)
		text = strings.ReplaceAll(text, ":"+word+"@", ":"+hiddenSecret+"@")
	}
	text = s.urlPassword.ReplaceAllStringFunc(text, func(login string) string {
		user := s.urlPassword.FindStringSubmatch(login)[1]
		if login == user+passwordPlaceholder+"@" {
			return login
		}
		return user + hiddenSecret + "@"
	})
	return s.envValue.ReplaceAllString(text, "${1}"+hiddenSecret)
}

// hideWord hides word wherever no letter or digit touches it.
func hideWord(text, word string) string {
	alphanumeric := func(i int) bool {
		return i >= 0 && i < len(text) && ((text[i]|' ' >= 'a' && text[i]|' ' <= 'z') || (text[i] >= '0' && text[i] <= '9'))
	}
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return text
		}
		if i += from; alphanumeric(i-1) || alphanumeric(i+len(word)) {
			from = i + 1
			continue
		}
		text, from = text[:i]+hiddenSecret+text[i+len(word):], i+len(hiddenSecret)
	}
}

// withoutSecretTail replaces the parser's error about a stray argument that follows the value of a
// secret flag. Such an argument is probably the rest of a password that the shell split at a space.
func withoutSecretTail(err error, args []string) error {
	flag, values := "", 0
	for _, arg := range args {
		if name, ok := strings.CutPrefix(arg, "--"); ok {
			flag, _, _ = strings.Cut(name, "=")
			values = min(strings.Count(name, "="), 1)
			continue
		}
		values++
		if values > 1 && isSecretFlag(flag) && strings.HasPrefix(err.Error(), "unexpected argument "+arg) {
			return errors.New("unexpected argument after the value of --" + flag +
				"; put a value with spaces in quotes")
		}
	}
	return err
}

// unscrubbed returns the writer below a scrubber, for output that holds only numbers.
func unscrubbed(w io.Writer) io.Writer {
	if s, ok := w.(*scrubber); ok {
		return s.out
	}
	return w
}

// isTerminal reports whether what is written to w appears on a terminal.
func isTerminal(w io.Writer) bool {
	f, ok := unscrubbed(w).(*os.File)
	return ok && term.IsTerminal(int(f.Fd())) // #nosec G115 -- a file descriptor is small
}
