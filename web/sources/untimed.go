package sources

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Untimed counts the matches of a filter of which a time range cannot tell whether they belong in it. A message
// is older than its reading, so those that were read before the range starts are decided.
type Untimed struct {
	// Included and LeftOut have no time. The range places them by when they were read.
	Included, LeftOut uint64
	// FailedEarlier first failed before the range, and again at an unknown time.
	FailedEarlier uint64
}

// Untimed is zero unless q has a range on a time of failure. Each count takes at most the time of one page.
func (v View) Untimed(ctx context.Context, q Query) (u Untimed) {
	if q.ranged == "" {
		return u
	}

	var err error
	if q.Filter, err = query.Compile(q.unranged); err != nil {
		return u
	}

	// What was counted before an error is still a lower bound.
	clock := q.Clock.String()
	if clock == "$time" {
		included, _ := v.CountNoTime(ctx, q, q.ranged, v.Budget())
		leftOut, _ := v.CountNoTime(ctx, q, query.Conjoin(q.sinceStart, "NOT ("+q.ranged+")"), v.Budget())
		u = Untimed{Included: included.Matched, LeftOut: leftOut.Matched}
	}
	if q.sinceStart != "" && (clock == "$time" || clock == "x-death[0].time") {
		beforeStart := "NOT (" + q.sinceStart + ")"
		readSinceStart := QueryText{From: q.From, Clock: "$received"}.filterWithRange()
		earlier, _ := v.countWhere(ctx, q, query.Conjoin(query.TimeIsFirst, query.Conjoin(readSinceStart, beforeStart)), v.Budget())
		u.FailedEarlier = earlier.Matched
	}
	return u
}

// Add adds the counts of other messages.
func (u *Untimed) Add(other Untimed) {
	u.Included += other.Included
	u.LeftOut += other.LeftOut
	u.FailedEarlier += other.FailedEarlier
}

// Missing is how many messages the range leaves out, although they may belong in it.
func (u Untimed) Missing() uint64 { return u.LeftOut + u.FailedEarlier }

// Others returns the condition for the messages that are not like the missing ones.
func (u Untimed) Others() string {
	switch {
	case u.FailedEarlier == 0:
		return query.WithTime
	case u.LeftOut == 0:
		return query.TimeIsNotFirst
	}
	return query.Conjoin(query.WithTime, query.TimeIsNotFirst)
}

func (u Untimed) hints() (hints Hints) {
	say := func(n uint64, one, many string) {
		if n > 0 {
			hints = append(hints, query.Note{Text: plural.Of(n, "message") + plural.Verb(n, one, many)})
		}
	}

	say(u.LeftOut, " has no time, so the time range leaves it out. Without a range, "+query.WithoutTime+" selects it.",
		" have no time, so the time range leaves them out. Without a range, "+query.WithoutTime+" selects them.")
	say(u.Included, " has no time, and is in the time range only by when it was read. "+query.WithTime+" leaves it out.",
		" have no time, and are in the time range only by when they were read. "+query.WithTime+" leaves them out.")

	const failedAgain = " first failed before the time range, and may have failed again in it: RabbitMQ records only the first time. " +
		query.TimeIsNotFirst + " leaves "
	say(u.FailedEarlier, failedAgain+"it out.", failedAgain+"them out.")
	return hints
}
