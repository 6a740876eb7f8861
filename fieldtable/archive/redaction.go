package archive

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Redaction says which values are removed from messages before they are stored: those of headers by
// name, at every level of nesting, and those of basic properties. It is immutable.
//
// A value is removed by overwriting its octets in the stored copy: texts, and names inside a
// removed table, with '*', everything else with zeros. Types and lengths stay, so the table keeps
// its structure and every offset. Where damage makes the rest of a table, or of the content header,
// unreadable, no name in it can be told, so that rest is removed too. Routing keys and the names of
// headers are not touched. With the pattern $body, no part of the body is stored; its size stays.
//
// $body.NAME removes the members of that name from the body. A value is also removed where the message
// repeats it, in a header or in the body: see repeated.go, verbatim.go and redactbody.go.
type Redaction struct {
	headers    []glob
	properties []string
	members    []glob
	body       bool
	text       string
	release    release
}

// release names the rules by which a release has found repeats.
type release uint8

const (
	thisRelease    release = iota
	releaseB2365a8         // no verbatim repeats in the body, and no credentials without their scheme
	releaseC38b438         // no verbatim repeats at all
)

// Formers returns r as older releases applied it, which left more repeats, the newest first. They only serve to
// recognize the messages in the histories and lakes of those releases. r may be nil.
func (r *Redaction) Formers() []*Redaction {
	if r == nil {
		return nil
	}
	return []*Redaction{r.asIn(releaseB2365a8), r.asIn(releaseC38b438)}
}

// KeepingQuotes returns r without the removal of verbatim repeats. r may be nil.
func (r *Redaction) KeepingQuotes() *Redaction {
	if r == nil {
		return nil
	}
	return r.asIn(releaseC38b438)
}

func (r *Redaction) asIn(older release) *Redaction {
	former := *r
	former.release = older
	return &former
}

func (r *Redaction) keepsQuotes() bool { return r.release == releaseC38b438 }

func (r *Redaction) namesMembers() bool { return len(r.members) > 0 }

// namesValues reports whether a pattern is for headers or properties.
func (r *Redaction) namesValues() bool { return len(r.headers)+len(r.properties) > 0 }

// ParseRedaction reads a comma-separated list of patterns. In a pattern * stands for any characters
// and ? for one, letters match in either case, and \ makes the next character plain. A pattern that
// begins with $ is for basic properties, such as $user_id; any other is for headers, \$user_id for
// one that is called so. A list without patterns gives nil. A pattern that matches no header is an
// error: who asks for redaction must not go without it.
//
// Line ends, white space, ; and | separate patterns too, and a # that begins a word starts a
// comment. "a b" redacts the headers a, b and "a b". $body, which no wildcard matches, removes the
// body, and $body.NAME its members of that name. No wildcard matches the x-stream-offset that a
// broker adds either.
func ParseRedaction(list string) (*Redaction, error) {
	if !utf8.ValidString(list) {
		return nil, errors.New("a pattern is not UTF-8")
	}
	list, err := commaList(list)
	if err != nil {
		return nil, err
	}
	r := &Redaction{text: list}
	for rest := list; rest != ""; {
		rest = strings.TrimLeft(rest, " ")
		property := strings.HasPrefix(rest, "$")
		g, after, err := cutGlob(rest)
		text := strings.TrimRight(strings.TrimSuffix(rest[:len(rest)-len(after)], ","), " ")
		if err == nil {
			err = canMatch(g, text)
		}
		switch {
		case err != nil:
			return nil, err
		case len(g) == 0:
		case property && slices.Equal(g, glob("$body")):
			r.body = true
		case isMemberPattern(text):
			if err := checkMemberPattern(text); err != nil {
				return nil, err
			}
			r.members = append(r.members, g[len(memberPrefix):])
		case property:
			names := propertiesLike(g[1:])
			if len(names) == 0 {
				return nil, fmt.Errorf(
					"%s is not a property: the properties are $%s, $body, $body.NAME; for all headers write *",
					text,
					strings.Join(propertiesLike(glob{anyNumber}), ", $"),
				)
			}
			r.properties = append(r.properties, names...)
		default:
			r.headers = append(r.headers, g)
		}
		rest = after
	}
	if !r.namesValues() && !r.namesMembers() && !r.body {
		return nil, nil
	}
	return r, nil
}

// canMatch reports why a pattern, as it is written in text, matches nothing that it is meant for.
func canMatch(g glob, text string) error {
	plain := 0
	for _, r := range g {
		if r >= 0 {
			plain += utf8.RuneLen(r)
		}
	}
	text = strings.TrimSpace(text)
	switch {
	case strings.Contains(strings.NewReplacer(`\\`, "", `\"`, "").Replace(text), `"`):
		return fmt.Errorf(`%s: a pattern has no quotes around it; write \$user_id for a header of that name, and \" for a quote`, text)
	case plain > maxName:
		return fmt.Errorf("a pattern is longer than a name can be (%d bytes)", maxName)
	}
	return strayCharacter(text)
}

// String returns the list that r was read from, with commas as separators and without comments.
func (r *Redaction) String() string {
	if r == nil {
		return ""
	}
	return r.text
}

// CoveredBy reports whether a list has every pattern of r, in any order and case.
func (r *Redaction) CoveredBy(list string) bool {
	other, _ := ParseRedaction(list) // one that is not valid covers nothing
	if other == nil {
		return false
	}

	coversBody := other.body || (!r.body && hasAll(other.members, r.members))
	lacksProperty := func(name string) bool { return !slices.Contains(other.properties, name) }
	return coversBody && hasAll(other.headers, r.headers) && !slices.ContainsFunc(r.properties, lacksProperty)
}

func hasAll(list, wanted []glob) bool {
	lacks := func(g glob) bool { return !slices.ContainsFunc(list, func(h glob) bool { return slices.Equal(g, h) }) }
	return !slices.ContainsFunc(wanted, lacks)
}

// RedactsHeader reports whether the values of headers of that name are removed. r may be nil.
func (r *Redaction) RedactsHeader(name []byte) bool { return r != nil && r.header(name) }

// removesBody reports whether bodies are removed. r may be nil.
func (r *Redaction) removesBody() bool { return r != nil && r.body }

// keepsOffset reports whether a top-level header is a stream offset that only a wildcard matches.
// It is kept because a restart resumes after the last stored offset. Without it, every start would
// store the stream again.
func (r *Redaction) keepsOffset(name []byte, v fieldtable.Value) bool {
	const offset = "x-stream-offset"
	return string(name) == offset && v.Tag() == 'l' &&
		!slices.ContainsFunc(r.headers, func(g glob) bool { return slices.Equal(g, glob(offset)) })
}

// header reports whether the values of headers of that name are removed.
func (r *Redaction) header(name []byte) bool {
	for _, g := range r.headers {
		if g.match(name) {
			return true
		}
	}
	// A redrive repeats parts of x-death under these names.
	switch string(name) {
	case "x-headerglass-deaths", "x-headerglass-target", "x-headerglass-source", "x-headerglass-overruled":
		return r.header([]byte("x-death"))
	}
	return printsBody(name) && r.body && !r.keepsQuotes()
}

// propertiesLike returns the names of the properties that g matches. The headers property is none
// of them: what is in it has names of its own.
func propertiesLike(g glob) []string {
	return slices.DeleteFunc(wire.PropertyNames(), func(name string) bool {
		return name == "headers" || !g.match([]byte(name))
	})
}
