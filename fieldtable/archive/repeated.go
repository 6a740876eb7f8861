package archive

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
)

// This file finds the places where a message repeats a redacted value under another name.

// repeatMode says what the table or array that is walked repeats.
type repeatMode uint8

const (
	repeatsNothing    repeatMode = iota
	repeatsDeaths                // x-death, or one of its entries
	repeatsCC                    // routing keys, of which all but the first come from CC
	repeatsProperties            // those of a message that the firehose has traced
)

// repeatsBelow returns the mode for what is inside a field.
func (b *blanker) repeatsBelow(name []byte, mode walkMode) repeatMode {
	switch traced := mode.top && b.traced; {
	case !mode.named && mode.repeats == repeatsDeaths, string(name) == "x-death", string(name) == "x-headerglass-deaths":
		return repeatsDeaths
	case mode.repeats == repeatsDeaths && string(name) == "routing-keys" && b.hits([]byte("CC")):
		return repeatsCC
	case traced && string(name) == "routing_keys" && (b.hits([]byte("CC")) || b.hits([]byte("BCC"))):
		return repeatsCC
	case traced && string(name) == "properties":
		return repeatsProperties
	}
	return repeatsNothing
}

// framesTrace reports whether a field of a wrapper is the address of its message, or holds its properties or headers. A
// pattern such as *key* or * takes those from no other message either, so only their very names do.
func (b *blanker) framesTrace(name []byte, mode walkMode) bool {
	isName := func(pattern glob) bool { return slices.Equal(pattern, glob(string(name))) }
	switch {
	case !b.traced || b.release != thisRelease || slices.ContainsFunc(b.headers, isName):
		return false
	case mode.top:
		return slices.Contains([]string{"exchange_name", "routing_keys", "properties"}, string(name))
	}
	return mode.repeats == repeatsProperties && string(name) == "headers"
}

// isRepeat reports whether a field, or the element with this index, is a copy of a redacted value.
func (b *blanker) isRepeat(name []byte, v fieldtable.Value, index int, mode walkMode) bool {
	switch {
	case mode.repeats == repeatsCC:
		return index > 0
	case mode.repeats == repeatsProperties:
		return slices.Contains(b.properties, string(name))
	case mode.repeats == repeatsDeaths:
		return string(name) == "original-expiration" && slices.Contains(b.properties, "expiration")
	case string(name) == "x-headerglass-deaths" && v.Kind() == fieldtable.KindLongStr:
		return b.hits([]byte("CC")) || slices.Contains(b.properties, "expiration")
	case mode.top && b.traced && string(name) == "user":
		// The broker accepts no other user_id than the name of the connection's user.
		userID, _ := lookup(b.tracedProperties, "user_id").Text()
		return slices.Contains(b.properties, "user_id") && bytes.Equal(userID, v.Raw())
	}
	return false
}

// tracedProperties returns the original's properties, if headers are those of a record of the firehose.
func tracedProperties(headers fieldtable.Table) (fieldtable.Table, bool) {
	if lookup(headers, "exchange_name").IsZero() {
		return fieldtable.Table{}, false
	}
	return lookup(headers, "properties").Table()
}

// searchText looks for JSON, or a printed body, in the value of a header, which lies at payload.
func (b *blanker) searchText(name, text []byte, payload Span) {
	if b.namesMembers() && printsBody(name) { // no secret: the rest of the body may be written in the same way
		b.removeRepeat(payload, '*')
		return
	}

	sneakers := string(name) == "retry_info" && bytes.Contains(text, []byte("num_attempts"))
	if sneakers && b.namesValues() && !repeats.Readable(text, true) {
		b.uneditable = true
		b.removeRepeat(payload, '*')
		return
	}

	place := repeats.Place{Wrapper: sneakers, Headers: b.rules.NamesHeaders(name)}
	edits := b.rules.Find(text, place)
	if len(edits) > 0 {
		b.quotation.secrets = repeats.AppendSecrets(b.quotation.secrets, text, edits)
	}
	for _, e := range edits {
		e.From += payload.From
		e.To += payload.From
		b.edits = append(b.edits, e)
		b.removed = append(b.removed, Span{e.From, e.To})
	}
}

// printsBody reports whether Celery prints a task's body into a header of this name.
func printsBody(name []byte) bool { return string(name) == "argsrepr" || string(name) == "kwargsrepr" }

func (b *blanker) removeRepeat(s Span, octet byte) {
	if s.From < s.To {
		b.fills = append(b.fills, blankFill{Span: s, octet: octet, repeat: true})
		b.removed = append(b.removed, s)
	}
}
