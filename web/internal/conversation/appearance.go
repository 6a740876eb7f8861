package conversation

import (
	"bytes"
	"maps"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// appearance is a stored message. A publication has one for each queue that it was read from.
type appearance struct {
	ids

	stored  archive.Message
	message archive.Message // without a wrapper of the firehose
	dialect *fieldtable.Dialect
	vhost   string // "" if unknown
	live    bool
	// inAllTraffic is set if it came through the one queue that has the whole conversation in the broker's order.
	inAllTraffic bool
}

// entriesOf joins the appearances of each publication, in the order of receipt. The matches may be among the others too.
func entriesOf(matches, others []appearance) (entries []*Entry) {
	type place struct {
		origin *archive.Origin
		seq    uint64
	}
	placeOf := func(a *appearance) place { return place{a.stored.Origin(), a.stored.Seq()} }

	var all []appearance
	isMatch := map[place]bool{}
	for i, a := range slices.Concat(matches, others) {
		if _, seen := isMatch[placeOf(&a)]; !seen {
			isMatch[placeOf(&a)] = i < len(matches)
			all = append(all, a)
		}
	}
	slices.SortStableFunc(all, func(a, b appearance) int { return a.stored.Received().Compare(b.stored.Received()) })

	for _, a := range all {
		at := slices.IndexFunc(entries, func(e *Entry) bool { return e.has(&a) })
		if at < 0 {
			at = len(entries)
			entries = append(entries, &Entry{ids: a.ids, progress: progressOf(&a), outside: true})
		}
		entries[at].add(a, isMatch[placeOf(&a)])
	}
	return entries
}

func (e *Entry) add(a appearance, isMatch bool) {
	if e.Message.IsZero() || (isMatch && (e.outside || a.inAllTraffic)) {
		e.Message = a.stored
		e.live = a.live
		e.outside = !isMatch
	}
	if e.replyTo == directReplyTo {
		e.replyTo = a.replyTo
	}
	e.appearances = append(e.appearances, a)
}

// has reports whether a is the entry's publication, seen in another place. In the same place, it was published again.
func (e *Entry) has(a *appearance) bool {
	first := &e.appearances[0]
	if !first.hasIDsOf(a) || first.exchange != a.exchange || first.key != a.key || first.trace != a.trace {
		return false
	}

	return !slices.ContainsFunc(e.appearances, a.isBeside) && first.hasBodyOf(a) && maps.Equal(first.headers(), a.headers())
}

// isBeside reports whether both were seen in the same place. The firehose and a relay see a publication and its deliveries.
func (a *appearance) isBeside(b appearance) bool {
	return a.stored.Origin() == b.stored.Origin() && a.stored.Method() == b.stored.Method() &&
		bytes.Equal(a.stored.RoutingKey(), b.stored.RoutingKey()) &&
		a.stored.Origin().RecordedSource(a.stored.Seq()) == b.stored.Origin().RecordedSource(b.stored.Seq())
}

func (a *appearance) hasIDsOf(b *appearance) bool {
	return a.ids.message == b.ids.message && a.correlation == b.correlation && a.kind == b.kind && sameReplyTo(a.replyTo, b.replyTo)
}

// hasBodyOf compares as much as is stored of both.
func (a *appearance) hasBodyOf(b *appearance) bool {
	one, other := a.message.Body(), b.message.Body()
	return a.message.BodySize() == b.message.BodySize() && (bytes.HasPrefix(one, other) || bytes.HasPrefix(other, one))
}

// headers returns the encoded values by name, without those that differ between the deliveries of one publication.
func (a *appearance) headers() map[string]string {
	values := map[string]string{}
	for scan := a.table().Scan(); scan.Next(); {
		if name := string(scan.Name()); !IsOfDelivery(name) {
			values[name] = string(scan.Value().Encoded())
		}
	}
	return values
}

// IsOfDelivery reports whether a header can differ between the deliveries of one publication.
func IsOfDelivery(name string) bool {
	return stamps.Named(name) || name == "x-stream-offset" || name == "BCC"
}

func (a *appearance) table() fieldtable.Table {
	encoded, _ := a.message.HeaderTable()
	return fieldtable.View(encoded, a.dialect)
}

// isCeleryTask also knows version 1 of the protocol, which has the task in its body. Celery sets reply_to even if no
// result is ever sent.
func (a *appearance) isCeleryTask() bool {
	if query.IsCeleryTask(a.table()) {
		return true
	}

	inBody, err := query.Compile(query.CeleryTaskInBody)
	return err == nil && inBody.Match(a.stored, a.dialect, new(query.Scratch)) == query.Yes
}
