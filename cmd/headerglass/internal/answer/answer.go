// Package answer answers one question about messages for a terminal or a script. The messages come from
// a broker in batches, from files, or from a running explorer.
package answer

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// Question is what a user asks. Without Count, Top and Failures it lists messages.
type Question struct {
	sources.Query
	Count    bool
	Top      *query.Operand
	Failures bool
	// Rows limits the listed messages, values or groups. 0: no limit.
	Rows int
}

// Lists reports whether the answer is a list of messages.
func (q *Question) Lists() bool { return !q.Count && q.Top == nil && !q.Failures }

func (q *Question) selects() bool {
	return (q.Filter != nil && !q.Filter.MatchesAll()) || !q.From.IsZero() || !q.To.IsZero()
}

// Answer adds up what was found in one part of the messages after another.
type Answer struct {
	Question
	// Write gets each listed message: at once, or from Finish if they are sorted.
	Write func(archive.Message) error
	// Live, if set, makes FinishBatches compare the failures with live traffic.
	Live *LiveComparison

	// Matched is the result of Count. Undecided counts the messages that may match too.
	Matched, Undecided uint64
	// Unreadable counts the matches whose value for Top or Order cannot be read.
	Unreadable uint64
	// Truncated and Unrecorded are those of [sources.Failures]. Truncated also has [query.Explain.Limited].
	Truncated, Unrecorded uint64
	// Ungrouped counts the failures whose value of By forms no group.
	Ungrouped uint64
	// Bounded says that rare values or causes are not listed, because there were too many.
	Bounded bool
	// Unexplained says why the groups have no explanations, if they have none for lack of means.
	Unexplained error

	dialects map[string]*fieldtable.Dialect // by source
	listed   int
	sorted   []rankedMessage
	sum      *batchSum // of values, or of the groups of batches; nil until one is added
	groups   []sources.FailureGroup
	batched  bool
	replay   replay

	hinter      *sources.Hinter // nil until a view is added
	remoteHints remoteHints
	toldHints   []string // the keys of those that NewHints has returned

	hideRemoteHint bool // it could quote a redacted value
	remoteUntimed  sources.Untimed
}

// ErrEnough ends reading once Rows messages are listed. The answer is complete.
var ErrEnough = errors.New("enough messages are listed")

// unlimited is the time limit of a scan: whoever runs a command can interrupt it.
const unlimited = time.Duration(math.MaxInt64)

// Add adds the messages of a view. The error may be ErrEnough.
func (a *Answer) Add(ctx context.Context, v sources.View) error {
	undecided := a.Undecided
	err := a.addMatches(ctx, v)
	if err != nil && !errors.Is(err, ErrEnough) {
		return err
	}
	if a.hasEnough() {
		a.Truncated = 0
	}

	if a.hinter == nil {
		a.hinter = sources.NewHinter(a.Query)
	}
	a.hinter.AddView(ctx, v, sources.Outcome{Matched: !a.Empty(), Decided: a.Undecided == undecided})
	if err != nil && a.batched {
		a.hinter.StopShort()
	}
	return err
}

// AdvanceClock makes NOW() in the filter the present. It is otherwise the moment at which the filter was compiled.
func (a *Answer) AdvanceClock() {
	if a.Filter == nil || (!strings.Contains(a.Filter.String(), "NOW()") && !strings.Contains(a.Filter.String(), "UTC()")) {
		return
	}
	if filter, err := query.Compile(a.Filter.String()); err == nil {
		a.Filter = filter
	}
}

// Counter returns the function that adds a queue's depth to the answer, or nil if the answer needs the messages.
func (a *Answer) Counter() func(messages uint64) {
	if !a.Count || a.selects() {
		return nil
	}
	return func(messages uint64) { a.Matched += messages }
}

// Needs returns how many more messages complete the answer, whichever they are. It returns 0 if there is no such number.
func (a *Answer) Needs() int {
	if a.Rows == 0 || !a.Lists() || a.selects() || len(a.Order) > 0 {
		return 0
	}
	return a.Rows - a.listed
}

// Hints returns what the filter may have meant, a line for each hint. covered is how much of the source was read.
func (a *Answer) Hints(covered sources.Coverage) []string {
	if a.hinter != nil && covered.Why != "" {
		a.hinter.StopShort()
	}
	lines, _ := a.currentHints()
	return lines
}

// currentHints returns the lines of the hints, and [sources.Hints.Keys].
func (a *Answer) currentHints() (lines, keys []string) {
	if a.hinter != nil {
		hints := a.hinter.Hints()
		return hints.Lines(), hints.Keys()
	}

	text := a.remoteHints.Hint
	if a.hideRemoteHint && text != "" {
		text = "The explorer has a hint, which is not shown because it does not redact all of HEADERGLASS_REDACT."
	}
	lines = strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
	if a.hideRemoteHint || len(a.remoteHints.Keys) != len(lines) {
		return lines, lines
	}
	return lines, a.remoteHints.Keys
}

// NewHints returns the hints that it has not returned before, for a command that prints them while it reads. A hint
// whose examples have changed is not new.
func (a *Answer) NewHints() (untold []string) {
	const mostTold = 10

	lines, keys := a.currentHints()
	for i, key := range keys {
		if len(a.toldHints) < mostTold && !slices.Contains(a.toldHints, key) {
			untold = append(untold, lines[i])
			a.toldHints = append(a.toldHints, key)
		}
	}
	return untold
}

func (a *Answer) addMatches(ctx context.Context, v sources.View) (err error) {
	dialects := v.Dialects()
	for i, of := range v.Archives() {
		a.setDialect(of.Origin().Source, dialects[i])
	}
	unreadable := a.Unreadable
	switch {
	case a.Top != nil:
		return a.addValues(ctx, v)
	case a.Failures:
		return a.addGroups(ctx, v)
	case a.Count:
	case len(a.Order) > 0:
		err = a.addSorted(ctx, v)
	default:
		err = v.EachAfter(ctx, a.Query, nil, nil, a.list)
	}
	if err != nil {
		return err
	}

	var values []*query.Operand
	if a.Unreadable > unreadable {
		values = a.decidingValues()
	}
	n, _, err := v.Count(ctx, a.CountingLimited(values...), unlimited)
	a.Matched, a.Undecided = a.Matched+n.Matched, a.Undecided+n.Damaged
	a.Truncated += n.Limited
	return err
}

func (a *Answer) setDialect(source string, d *fieldtable.Dialect) {
	if a.dialects == nil {
		a.dialects = map[string]*fieldtable.Dialect{}
	}
	a.dialects[source] = d
}

// DialectOf returns the dialect that reads a message of the answer.
func (a *Answer) DialectOf(m archive.Message) *fieldtable.Dialect {
	return cmp.Or(a.Dialect, a.dialects[m.Origin().Source], fieldtable.Lenient())
}

// Empty reports whether no message has matched.
func (a *Answer) Empty() bool {
	return a.Matched == 0 && a.listed == 0 && a.Unreadable == 0
}

func (a *Answer) list(m archive.Message) error {
	if err := a.Write(m); err != nil {
		return err
	}
	a.listed++
	if a.listed == a.Rows {
		return ErrEnough
	}
	return nil
}

type rankedMessage struct {
	archive.Message
	rank query.Rank
}

// addSorted merges the first matches of v into those of the parts before.
func (a *Answer) addSorted(ctx context.Context, v sources.View) error {
	const pageRows = 10_000
	var scratch query.Scratch
	q, rows := a.Query, cmp.Or(a.Rows, math.MaxInt)
	for found := 0; found < rows; {
		q.Limit = min(rows-found, pageRows)
		p, err := v.Run(ctx, q)
		if err != nil {
			return err
		}
		if q.Resume == nil { // every page counts those of all matches
			a.Unreadable += p.Unreadable
		}
		for _, m := range p.Messages {
			a.sorted = append(a.sorted, rankedMessage{v.Copy(m), q.Order.Rank(m, a.DialectOf(m), &scratch)})
		}
		found, q.Resume = found+len(p.Messages), p.Resume
		if p.Resume == nil {
			break
		}
	}
	if len(a.sorted) > rows {
		a.sort()
		a.sorted = slices.Delete(a.sorted, rows, len(a.sorted))
	}
	return nil
}

// sort puts the newest first among equals, as the page does.
func (a *Answer) sort() {
	slices.SortStableFunc(a.sorted, func(x, y rankedMessage) int {
		return cmp.Or(a.Order.Compare(&x.rank, &y.rank),
			cmp.Compare(y.ReceivedUnixNano(), x.ReceivedUnixNano()), cmp.Compare(y.Seq(), x.Seq()))
	})
}

// Finish writes the messages of a sorted list.
func (a *Answer) Finish() error {
	a.sort()
	for _, m := range a.sorted {
		if err := a.Write(m.Message); err != nil {
			return err
		}
	}
	return nil
}
