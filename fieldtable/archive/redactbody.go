package archive

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// This file removes from a body the members that a pattern names, and the repeats of redacted values.

// EditsBodies reports whether redaction may change a body. A store must then keep it off the disk until
// [Redactor.RedactMessage] has seen all of it. r may be nil.
func (r *Redaction) EditsBodies() bool {
	return r != nil && !r.body && (r.namesValues() || r.namesMembers())
}

// redactBody overwrites values in a body, and returns the marks for that. secrets are what the message's headers must
// not quote of it. They may refer to data, which may be only the body's beginning.
func (b *blanker) redactBody(d *wire.Delivery, data []byte) (marks []Span, secrets []repeats.Secret) {
	if b.body {
		return nil, wholeBodySecret(d, data)
	}
	if len(data) == 0 {
		return nil, nil
	}

	edits, secrets, editable := b.findInBody(d, data)
	if !editable {
		return []Span{BodySpan()}, append(secrets, wholeBodySecret(d, data)...)
	}

	// Where they overlap, the edit of a whole value comes last.
	named := len(edits)
	edits = append(b.findVerbatimInBody(d, data, secrets), edits...)
	if len(edits) == 0 {
		return nil, nil
	}

	if named > 0 && b.namesMembers() {
		// An error that quotes the whole body also has the values that are too short to be searched.
		secrets = append(secrets, wholeBodySecret(d, data)...)
	}
	for i := range secrets {
		secrets[i].Text = bytes.Clone(secrets[i].Text)
	}
	for _, e := range edits {
		e.Apply(data)
	}
	return []Span{BodyValuesSpan()}, secrets
}

// findInBody finds the values that their names reveal. If the body is not editable, all of it must be removed, and
// secrets are those that could still be read.
func (b *blanker) findInBody(d *wire.Delivery, data []byte) (edits []repeats.Edit, secrets []repeats.Secret, editable bool) {
	wrapper := b.namesValues() && isWrapper(d, data)
	editable = !wrapper || repeats.Readable(data, isWhole(d, data))
	rules := b.rules

	if b.namesMembers() {
		var form body.Form
		form, data = b.formOf(d, data)
		if form == body.FormOther {
			return nil, nil, editable
		}

		editable = editable && (form == body.FormJSON || form == body.FormMessagePack)
		rules.Member = b.RedactsMember
	} else if !editable {
		return nil, nil, false
	}

	if !repeats.MayBeJSON(data) {
		edits, secrets = rules.FindPacked(data)
		return edits, secrets, editable
	}
	edits = rules.Find(data, repeats.Place{Wrapper: wrapper})
	return edits, repeats.AppendSecrets(nil, data, edits), editable
}

// findVerbatimInBody searches for the secrets of the content header, and for those of the body itself.
func (b *blanker) findVerbatimInBody(d *wire.Delivery, data []byte, ofBody []repeats.Secret) []repeats.Edit {
	if b.release != thisRelease {
		return nil
	}

	b.findNamed(d.Header)
	q := &b.quotation
	q.secrets = repeats.AppendCredentials(append(q.secrets, ofBody...))
	found := repeats.Locate(body.Text{Bytes: data, Whole: isWhole(d, data)}, q.secrets)
	q.reset()
	if len(found) == 0 {
		return nil
	}

	form, _ := b.formOf(d, data)
	return repeats.BodyEdits(data, form, found)
}

func isWhole(d *wire.Delivery, data []byte) bool { return uint64(len(data)) >= d.BodySize }

func (b *blanker) formOf(d *wire.Delivery, data []byte) (form body.Form, content []byte) {
	if b.decoder == nil {
		b.decoder = new(body.Decoder)
	}
	decoder := b.decoder
	if len(data) > keepScratch { // the decoder would keep it in memory
		b.decoder = nil
	}

	declared := declarationOf(d, b.dialect)
	return decoder.FormOf(body.Stored{
		Text:            body.Text{Bytes: data, Whole: isWhole(d, data)},
		ContentEncoding: declared.property("content_encoding"),
		ContentType:     declared.property("content_type"),
	}, declared.headers)
}

// declaration is what the publisher of a body has sent with it, also inside a record of the firehose.
type declaration struct {
	header   wire.ContentHeader
	headers  fieldtable.Table
	traced   fieldtable.Table
	isTraced bool
}

func declarationOf(d *wire.Delivery, dialect *fieldtable.Dialect) declaration {
	declared := declaration{header: wire.ViewContentHeader(d.Header)}
	table, _ := declared.header.HeaderTable()
	declared.headers = fieldtable.View(table, dialect)

	declared.traced, declared.isTraced = tracedProperties(declared.headers)
	if declared.isTraced {
		declared.headers, _ = lookup(declared.traced, "headers").Table()
	}
	return declared
}

func (d *declaration) property(name string) []byte {
	if d.isTraced {
		text, _ := lookup(d.traced, name).Text()
		return text
	}

	p, _ := d.header.Property(name)
	return p.Raw
}

// isWrapper reports whether a body is a wrapper of EasyNetQ or MassTransit.
func isWrapper(d *wire.Delivery, data []byte) bool {
	declared := declarationOf(d, fieldtable.Lenient())
	begins := func(property, prefix string) bool {
		text := declared.property(property)
		return len(text) >= len(prefix) && bytes.EqualFold(text[:len(prefix)], []byte(prefix))
	}

	return begins("type", "EasyNetQ.SystemMessages.Error") || bytes.HasPrefix(d.Exchange, []byte("ErrorExchange_")) ||
		begins("content_type", "application/vnd.masstransit") ||
		(bytes.HasPrefix(data, []byte(`{"RoutingKey"`)) && bytes.Contains(data, []byte(`"BasicProperties"`)))
}

// losesWhole is [Redactor.LosesWhole].
func (b *blanker) losesWhole(d *wire.Delivery, data []byte) bool {
	b.findNamed(d.Header)
	if b.uneditable || !b.EditsBodies() || len(data) == 0 {
		return b.uneditable
	}

	_, _, editable := b.findInBody(d, data)
	return !editable
}

// RedactsMember reports whether a pattern $body.NAME matches this name. r may be nil.
func (r *Redaction) RedactsMember(name []byte) bool {
	return r != nil && slices.ContainsFunc(r.members, func(g glob) bool { return g.match(name) })
}
