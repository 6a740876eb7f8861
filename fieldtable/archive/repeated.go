package archive

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
	"github.com/headerglass/headerglass/fieldtable/wire"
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

// searchText looks for JSON in the value of a header, which lies at payload.
func (b *blanker) searchText(name, text []byte, payload Span) {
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

func (b *blanker) removeRepeat(s Span, octet byte) {
	if s.From < s.To {
		b.fills = append(b.fills, blankFill{Span: s, octet: octet, repeat: true})
		b.removed = append(b.removed, s)
	}
}

// declaresWrapper reports whether a delivery says that its body is a wrapper of EasyNetQ or MassTransit.
func declaresWrapper(d *wire.Delivery) bool {
	h := wire.ViewContentHeader(d.Header)
	table, _ := h.HeaderTable()
	traced, isTraced := tracedProperties(fieldtable.View(table, fieldtable.Lenient()))

	begins := func(property, prefix string) bool {
		p, _ := h.Property(property)
		text := p.Raw
		if isTraced {
			text, _ = lookup(traced, property).Text()
		}
		return len(text) >= len(prefix) && bytes.EqualFold(text[:len(prefix)], []byte(prefix))
	}
	return begins("type", "EasyNetQ.SystemMessages.Error") || bytes.HasPrefix(d.Exchange, []byte("ErrorExchange_")) ||
		begins("content_type", "application/vnd.masstransit")
}

func isWrapper(d *wire.Delivery, body []byte) bool {
	return declaresWrapper(d) || (bytes.HasPrefix(body, []byte(`{"RoutingKey"`)) && bytes.Contains(body, []byte(`"BasicProperties"`)))
}

// MayEdit reports whether redaction may change a body that begins with these bytes. A store must then keep the body off
// the disk until [Redactor.RedactMessage] has seen all of it. r may be nil.
func (r *Redaction) MayEdit(d *wire.Delivery, beginning []byte) bool {
	return r.editsBodies() && (repeats.MayBeJSON(beginning) || declaresWrapper(d))
}

func (r *Redaction) editsBodies() bool {
	return r != nil && !r.body && r.namesValues()
}

// isReadable reports whether all that a wrapper's body repeats can be found. body may be only its beginning.
func isReadable(d *wire.Delivery, body []byte) bool {
	return repeats.Readable(body, uint64(len(body)) >= d.BodySize)
}

// redactBody overwrites the values that a body repeats, and returns the marks for that. secrets are what the message's
// headers must not quote of it. They may refer to body.
func (b *blanker) redactBody(d *wire.Delivery, body []byte) (marks []Span, secrets []repeats.Secret) {
	if b.body {
		return nil, wholeBodySecret(d, body)
	}

	wrapper := isWrapper(d, body)
	if wrapper && !isReadable(d, body) {
		return []Span{BodySpan()}, wholeBodySecret(d, body)
	}

	edits := b.rules.Find(body, repeats.Place{Wrapper: wrapper})
	if len(edits) == 0 {
		return nil, nil
	}

	secrets = repeats.AppendSecrets(nil, body, edits)
	for i := range secrets {
		secrets[i].Text = bytes.Clone(secrets[i].Text)
	}
	for _, e := range edits {
		e.Apply(body)
	}
	return []Span{BodyValuesSpan()}, secrets
}

// losesWrapper is [Redactor.LosesWrapper].
func (b *blanker) losesWrapper(d *wire.Delivery, body []byte) bool {
	if !b.namesValues() {
		return false
	}

	b.findNamed(d.Header)
	return b.uneditable || (b.editsBodies() && isWrapper(d, body) && !isReadable(d, body))
}
