package opened

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
)

// fact is what a person asks first about a message.
type fact struct{ name, value string }

// maxFact bounds the value of a fact, in octets.
const maxFact = 120

// facts are who published it, which one it is, when it was sent and why it died, as far as the
// message says so.
func (in *Opened) facts() (list []fact) {
	m := in.Message
	add := func(name, value string) {
		if value != "" {
			list = append(list, fact{name, string(kit.Clip([]byte(value), maxFact))})
		}
	}
	publisher := property(m, "app_id")
	if user := property(m, "user_id"); user != "" && publisher != "" {
		publisher += " as " + user
	} else if publisher == "" {
		publisher = user
	}
	add("Publisher", publisher)
	add("Message id", property(m, "message_id"))
	for i, p := range m.Properties {
		if p.Name == "timestamp" && p.Form() == wire.FormTimestamp && !facts.Touched(m.Removed, p.Offset, p.End) {
			add("Sent", in.sent(i))
		}
	}
	if in.Failure != nil {
		add("Failed", failureWords(in.Failure))
	} else if in.Links.State.Tab != address.TabDeaths { // which says it at length
		add("Died", in.died())
	}
	return list
}

// sent is the time of the timestamp property, the i-th of the properties; "": it is no likely time.
func (in *Opened) sent(i int) string {
	if i >= len(in.Properties) {
		return ""
	}
	for _, n := range in.Properties[i].Notes {
		if !n.Time.IsZero() && !n.Guess {
			return kit.DayAndClock(n.Time, in.Links.State.Location())
		}
	}
	return ""
}

// died is the reason and the queue of the last death; "": it is not told.
func (in *Opened) died() string {
	if in.Deaths == nil {
		return ""
	}
	words := func(reason, queue DeathValue) string {
		return strings.TrimPrefix(reason.plain()+" in "+queue.plain(), " in ")
	}
	if rows := in.Deaths.Rows; len(rows) > 0 && rows[0].Reason.Set {
		return strings.TrimSuffix(words(rows[0].Reason, rows[0].Queue), " in ")
	}
	for i := len(in.Deaths.Flat) - 1; i >= 0; i-- {
		if f := in.Deaths.Flat[i]; f.Reason.Set {
			return strings.TrimSuffix(words(f.Reason, f.Queue), " in ")
		}
	}
	return ""
}

// plain is the value as one text.
func (v DeathValue) plain() string {
	if v.Removed || v.empty() {
		return ""
	}
	var b strings.Builder
	for _, p := range v.Parts {
		b.WriteString(p.Text)
	}
	return b.String()
}
