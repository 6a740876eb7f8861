package shell

import (
	"cmp"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// StateClass is how a state looks: good, waiting, bad or quiet.
func StateClass(s source.State) string {
	switch s {
	case source.Consuming, source.Replayed:
		return "good"
	case source.WindowFull, source.Connecting, source.Reconnecting, source.Replaying, source.Paused, source.Idle, source.AwaitingConsent:
		return "wait"
	case source.Blocked, source.HistoryFull, source.HistoryFailed:
		return "bad"
	default:
		return "quiet"
	}
}

// isBacklog reports whether the messages were there already, so that their rate is only that of reading them.
func isBacklog(s source.Status) bool {
	return s.State == source.Replayed || s.Mode == source.Peek && (!s.Loading() || s.Rereading())
}

// conduct is what the page says about a mode.
type conduct struct {
	class string // of the status
	badge string // its words
	costs bool   // the badge names a cost to the queue, so the status shows it, and not only its dialog
	doing string // what reading does to what is read, in sentences
	exit  string // what happens to it when the explorer ends; "" = nothing
	acked string // what acknowledging has done, as the name of a count; "" = the count says nothing
}

// conductOf words what the source does.
func conductOf(s source.Status) conduct {
	c := conduct{class: "safe", doing: "Nothing is being consumed."}
	if s.Sources > 1 {
		c.doing = "The " + s.Noun() + "s are read in different ways. Choose one to see how."
	}
	switch s.Mode {
	case source.Peek:
		c.badge = onlyIf(s.Held > 0, "holding "+kit.Num(s.Held))
		c.doing = "Messages are held unacked, which hides them from other consumers, " +
			"and then requeued."
		if s.Preflight.Harmless() {
			c.doing += " None is removed."
		}
		c.exit = "On exit, " + kit.Plural(s.Held, "unacked message") + " " + plural.Verb(s.Held, "is", "are") +
			" requeued and marked as redelivered. " +
			"If the process is killed, the broker requeues them itself."
		if s.Held == 0 {
			c.exit = "There is currently nothing to requeue on exit."
		}
		if s.Held == 0 && s.Sources > 1 {
			c.doing = "No message is held. Choose a " + s.Noun() + " to see how it is read."
		}
		if s.Browsing {
			c.badge = "browsing"
			c.doing = "The broker supports browsing: no message is removed or counted as delivered, and other " +
				"consumers receive them as usual."
			c.exit = "There is nothing to requeue on exit."
		}
	case source.Drain:
		c.class, c.badge, c.acked = "takes", "removing messages", "Acked and removed"
		c.doing = "Each message is acknowledged with basic.ack once it is stored here, which permanently removes it from the queue."
		c.exit = "On exit, stored messages have been acked and messages in flight are requeued. " +
			"Messages stored only in memory are lost."
		if s.History != nil {
			c.exit = "On exit, messages on disk have been acked and are shown again after a restart; " +
				"messages in flight are requeued."
		}
		if s.Undrained {
			c.class = "safe"
			c.badge, c.acked = "this queue keeps its messages", "Acked, not removed"
			c.doing = "Acked messages stay in this queue: its consumers are non-destructive."
		}
	case source.Copy:
		c.badge, c.acked = "copy of "+kit.VisibleText([]byte(s.Name)), "Acked in the temporary queue"
		c.doing = "headerglass binds its own temporary queue alongside the existing ones."
		if s.Preflight.Harmless() {
			c.doing += " Other consumers are not affected."
		}
		c.exit = "On exit, the temporary queue is deleted with any remaining messages."
	case source.Stream:
		c.badge, c.acked = "stream", "Acked for credit, not removed"
		c.doing = "A stream is read at an offset. Reading removes nothing and other readers are not affected."
		if len(s.StreamFilters) > 0 {
			c.doing += " Only messages that match the stream filter are shown, so offsets have gaps."
		} else if s.OffsetGaps > 0 {
			c.doing += " Missing offsets are not delivered over AMQP 0-9-1: they are entries compressed by a stream " +
				"client, which only the stream protocol can read, or messages that the stream no longer retains."
		}
		c.exit = "On exit, the consumer is cancelled; the stream is unchanged."
	case source.Replay:
		c.badge = "from files"
		c.doing = "The messages come from files. No broker is connected, and the files are not modified."
	case source.Relayed:
		c.badge = "relay"
		c.doing = "Clients connect here instead of to the broker. Every byte is forwarded unchanged in both directions " +
			"and decoded on the side; nothing is added, and decoding never blocks traffic."
		c.exit = "On exit, relayed connections are closed, as if the broker had stopped."
	case source.Demo:
		c.badge = "demo, built-in broker"
		c.doing = "This process generates the messages and reads them from a built-in AMQP endpoint. " +
			"No broker is connected and no queue is touched."
	}
	c = c.withoutHolding(s)
	c.costs = c.class == "takes" || (s.Mode == source.Peek && s.Held > 0 && !s.Browsing && s.Following == nil && !s.OnlySamples())
	if s.TimedOut() {
		c.class = "safe"
		c.doing = "Reading has stopped, because its time ran out. Nothing is held, and the stored messages stay here."
		c.exit = ""
	}
	if s.Preflight.Verdict == source.Refuse && !s.Preflight.Confirmable() {
		c.badge, c.doing, c.exit = "", "The preflight check refused to read this "+s.Noun()+".", ""
	}
	return c
}

// brokerFacts are sentences on what the broker does to messages on their way here.
func brokerFacts(s source.Status) []string {
	if !s.Mode.AtBroker() {
		return nil
	}
	queueType := s.QueueType
	switch s.Mode {
	case source.Copy:
		queueType = "classic" // the explorer's own queue
	case source.Stream:
		queueType = "stream"
	}
	return s.Broker().Facts(queueType)
}

// fact is a line of the safety panel. Foreign values come from the broker or the configuration.
type fact struct {
	name, value string
	foreign     bool
}

// safetyFacts are the figures of the safety panel.
func safetyFacts(s source.Status, now time.Time) []fact {
	var facts []fact
	add := func(name, value string) {
		if value != "" {
			facts = append(facts, fact{name: name, value: value})
		}
	}
	foreign := func(name, value string) {
		if value != "" {
			facts = append(facts, fact{name, value, true})
		}
	}
	when := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		w := kit.ZonedTime(t, now.Location(), kit.ToMillisecond)
		if d := t.Sub(now).Abs(); !now.IsZero() && d < 12*time.Hour {
			w = t.In(now.Location()).Format("15:04:05 ") + kit.ZoneOffset(now.Location(), t)
		}
		if r := kit.Relative(t, now); r != "" {
			w += " (" + r + ")"
		}
		return w
	}
	counted := func(name string, n uint64) {
		if n > 0 {
			add(name, kit.Num(n))
		}
	}
	if s.Following != nil {
		counted("Read from the queue and requeued", s.GivenBack)
	} else if s.Mode == source.Peek && !s.Browsing {
		held := kit.Num(s.Held)
		if s.Window > 0 {
			held += " of " + kit.Num(s.Window)
		}
		add("Held unacked", held)
		add("Held since", when(s.HeldSince))
		add("Requeue deadline", when(s.GiveBackAt))
		add("Requeued so far", kit.Num(s.GivenBack))
	}
	if name := conductOf(s).acked; name != "" && (s.Acknowledged > 0 || s.Mode == source.Drain) {
		add(name, kit.Num(s.Acknowledged))
	}
	if c := s.Copying; c != nil {
		add("Bindings", kit.Num(c.Bindings))
		if c.Skipped > 0 {
			add("Bindings not copied", kit.Num(c.Skipped))
		}
		counted("Messages not copied, at least", c.Missed)
	}
	if s.AllTraffic != nil {
		foreign("Not traced", s.AllTraffic.Unseen)
	}
	if s.Sampling != nil {
		add("Last sample", when(s.Sampling.Last))
	}
	add("Last read", when(cmp.Or(s.ReadAt, s.Pass.At)))
	counted("Duplicate redeliveries skipped", s.Known)
	if s.Mode == source.Stream && s.StreamOffset >= 0 {
		add("Offset of the last message", kit.Num(s.StreamOffset))
	}
	foreign("Stream filter", strings.Join(s.StreamFilters, ", "))
	counted("Offsets not delivered", s.OffsetGaps)
	counted("Delivered but filtered out", s.LeftOut)
	if !s.ObservedAt.IsZero() {
		add("Ready in the queue", kit.Num(s.Ready))
		add("Other consumers", kit.Num(s.Consumers))
		add("Last checked", when(s.ObservedAt))
	}
	foreign("Queue type", s.QueueType)
	foreign("Policy", s.Policy)
	counted("Delivery limit", s.DeliveryLimit)
	counted("Highest delivery count", s.DeliveryCount)
	if s.Mode == source.Drain {
		counted("Current prefetch limit", s.Prefetch)
	}
	counted("Skipped as undeliverable", s.Undeliverable)
	state := s.State.String()
	if s.TimedOut() {
		state = source.Stopped.String()
	}
	if since := when(s.Since); since != "" {
		state += " since " + since
	}
	add("State", state)
	add("Next attempt", when(s.NextAttempt))
	counted("Reconnects", s.Reconnects)
	if n := len(s.Gaps); n > 0 {
		last := s.Gaps[n-1]
		add("Disconnected, not copied", kit.Plural(n, "time")+", last from "+when(last.From)+" to "+when(last.To))
	}
	if r := s.Relay; r != nil {
		add("Open connections", kit.Num(r.Open))
		add("Connections since startup", kit.Num(r.Accepted))
		add("Forwarded", kit.Size(r.Forwarded))
		counted("Connections not decoded", r.Foreign)
		if r.Overlooked > 0 {
			add("Forwarded but not decoded", kit.Size(r.Overlooked)+" in "+kit.Plural(r.Gaps, "gap"))
		}
	}
	if s.Mode.AtBroker() || s.Relay != nil {
		foreign("Broker", strings.TrimSpace(s.Product+" "+s.Version))
		foreign("URL", s.URL)
	}
	add("Stored here", kit.Plural(s.Kept.Messages, "message")+", "+sizeOf(s.Kept.Bytes, s.Kept.MaxBytes))
	add("Oldest stored", when(s.Kept.Oldest))
	counted("Evicted", s.Kept.Evicted)
	if sp := s.History; sp != nil {
		add("In memory since", when(s.Kept.InMemory))
		add("On disk", kit.Plural(sp.Messages, "message")+", "+sizeOf(sp.Bytes, sp.MaxBytes))
		counted("Evicted from disk", sp.Dropped)
		counted("Lost to disk corruption", sp.Lost)
		for _, d := range sp.Damage {
			foreign("Damaged on disk", d)
		}
	}
	return facts
}

// sizeOf is a size with its limit, if it has one.
func sizeOf(used, limit int64) string {
	if limit <= 0 {
		return kit.Size(used)
	}
	return kit.Size(used) + " of " + kit.Size(limit)
}

// keptWords say how much is kept, and with a history since when.
func keptWords(s source.Status, now time.Time) string {
	if looked := LookedAt(s); looked != "" && s.History == nil {
		return looked + " · " + kit.Num(s.Kept.Messages) + " stored"
	}
	if s.History == nil {
		return kit.Num(s.Kept.Messages) + " stored"
	}
	var words []string
	if t := s.Kept.InMemory; !t.IsZero() {
		words = append(words, "memory since "+sinceWhen(t, now))
	}
	if t := s.Kept.Oldest; !t.IsZero() {
		words = append(words, "history since "+sinceWhen(t, now)+", "+kit.Size(s.History.Bytes))
	} else {
		words = append(words, "history empty")
	}
	return strings.Join(words, " · ")
}

// sinceWhen is a time of the last hours or else a day, in the zone of now.
func sinceWhen(t, now time.Time) string {
	switch t = t.In(now.Location()); {
	case now.Sub(t).Abs() < 12*time.Hour:
		return t.Format("15:04")
	case now.Sub(t).Abs() < 300*24*time.Hour:
		return t.Format("2 January")
	}
	return t.Format("2 January 2006")
}

func keptTitle(s source.Status) string {
	k := s.Kept
	t := sizeOf(k.Bytes, k.MaxBytes)
	if s.History != nil {
		t = kit.Plural(k.Messages, "message") + "; in memory " + t
	}
	if k.Evicted > 0 {
		t += "; " + kit.Num(k.Evicted) + " evicted"
	}
	return t
}

// statusNote is a sentence, and the section of the manual that explains it.
type statusNote struct{ text, topic string }

// notes are what the status has to say beside an error.
func notes(s source.Status, it source.Situation) (list []statusNote) {
	for _, note := range it.Warnings {
		if s.NoteKinds[note] != source.NoteLeftQueue { // which has a banner
			list = append(list, statusNote{note, noteTopic(s, note)})
		}
	}
	if s.History == nil || len(s.History.Damage) == 0 {
		return list
	}
	first := "The history is damaged: " + s.History.Damage[0]
	if more := len(s.History.Damage) - 1; more > 0 {
		first += "; and " + kit.Plural(uint64(more), "more error") + ", " + kit.Plural(s.History.Lost, "message") + " lost in total"
	}
	return append([]statusNote{{first + ". The remaining messages are shown.", damageTopic}}, list...)
}

// TroubleWords say since when something is wrong and what comes next, in the zone of now.
func TroubleWords(s source.Status, now time.Time) string {
	var words []string
	ofOtherSources := s.Sources > 1 && StateClass(s.State) == "good" // a summary has the state of those that read
	if !s.Since.IsZero() && !ofOtherSources {
		w := " " + s.State.String() + " since " + s.Since.In(now.Location()).Format("15:04:05 ") + kit.ZoneOffset(now.Location(), s.Since)
		if r := kit.Relative(s.Since, now); r != "" {
			w += " (" + r + ")"
		}
		words = append(words, w)
	}
	if !s.NextAttempt.IsZero() && !now.IsZero() {
		r := "now"
		if s.NextAttempt.After(now) {
			r = kit.Relative(s.NextAttempt, now)
		}
		words = append(words, " next attempt "+r)
	}
	return strings.Join(words, ",")
}
