package address

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// A page has hundreds of links that each change its filter a little. If that filter is long, such a link has only the
// change, in the parameter "filter": KEY.FROM.TO.TEXT is the filter of KEY, with TEXT in place of the bytes [FROM, TO).

// Edits returns the links to the newest page under filters that resemble the current one.
func (l Links) Edits() func(filter string) string {
	if !l.State.usesKey() {
		return l.Filters()
	}
	return l.editsOfLongFilter()
}

func (l Links) editsOfLongFilter() func(filter string) string {
	spelled := l.Filters()
	current := l.State.Q

	s := l.firstPage()
	s.Q = ""
	s.Damaged = false
	keyed := l.around(l.list(PathList), s, "filter")

	return func(filter string) string {
		if !IsLong(filter) {
			return spelled(filter)
		}
		if added, ok := strings.CutPrefix(filter, "("+current+") AND "); ok {
			return l.And(added)
		}

		from, tail := commonEnds(current, filter)
		return keyed(l.State.keyOfFilter() + "." + strconv.Itoa(from) + "." + strconv.Itoa(len(current)-tail) + "." + filter[from:len(filter)-tail])
	}
}

// commonEnds returns how many bytes of whole characters two texts share at their start, and after that at their end.
func commonEnds(a, b string) (head, tail int) {
	shorter := min(len(a), len(b))
	for head < shorter && a[head] == b[head] {
		head++
	}
	for head > 0 && head < len(b) && !utf8.RuneStart(b[head]) {
		head--
	}

	for tail < shorter-head && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	for tail > 0 && !utf8.RuneStart(b[len(b)-tail]) {
		tail--
	}
	return head, tail
}

// FilterOfKey returns the filter that Key stands for. cached looks up a [FilterKey].
func (s State) FilterOfKey(cached func(key string) (string, bool)) (filter string, ok bool) {
	key, edit, isEdited := strings.Cut(s.Key, ".")
	if filter, ok = cached(key); !ok || !isEdited {
		return filter, ok
	}

	start, edit, _ := strings.Cut(edit, ".")
	end, text, _ := strings.Cut(edit, ".")
	from, fromErr := strconv.Atoi(start)
	to, toErr := strconv.Atoi(end)
	if fromErr != nil || toErr != nil || from < 0 || from > to || to > len(filter) {
		return "", false
	}

	filter = filter[:from] + text + filter[to:]
	return filter, utf8.ValidString(filter)
}
