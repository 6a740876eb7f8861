package answer

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/sources"
)

// AddBatch is Add for one of the batches in which a queue is read. FinishBatches must follow the last.
func (a *Answer) AddBatch(ctx context.Context, v sources.View) error {
	a.batched = true
	return a.Add(ctx, v)
}

func (a *Answer) addGroups(ctx context.Context, v sources.View) error {
	q := a.CountingLimited(a.BodyFieldOfGroups())
	q.Limit = maxCauses
	found, err := v.Failures(ctx, q, unlimited)
	a.Matched += found.Matched
	a.Undecided += found.Undecided
	a.Ungrouped += found.Ungrouped
	a.Truncated += found.Truncated + found.Limited
	a.Unrecorded += found.Unrecorded
	a.Bounded = a.Bounded || found.Other > found.Ungrouped
	if err != nil || found.Failed == 0 {
		return err
	}
	if !a.batched {
		err = v.Explain(ctx, a.Query, &found, unlimited)
		a.groups = found.Groups
		return err
	}

	a.replay.keep(ctx, v)
	for _, g := range found.Groups {
		g.Bars = nil // each batch has an axis of its own
		key := strings.Join([]string{g.ID, g.Queue, g.Type, g.Template, g.Site, g.Task, g.Condition, g.ValueType}, "\x00")
		if err := a.addCount(keyCount{Key: key, Count: g.Count, Payload: &g}, maxCauses); err != nil {
			return err
		}
	}
	return nil
}

// addToGroup adds the messages that another batch has of the same group.
func addToGroup(sum, g *sources.FailureGroup) {
	sum.Add(g.Timeline)
	sum.Text = sum.SharedText(sum.Text, g.Text)
	if sum.Reason == "" || (g.Reason != "" && g.Reason < sum.Reason) {
		sum.Reason = g.Reason
	}
}

// FinishBatches adds up the groups of all batches, and explains them. The queue is released by then.
func (a *Answer) FinishBatches(ctx context.Context) error {
	if !a.Failures {
		return nil
	}

	sums, bounded, err := a.sum.finish()
	a.Bounded = a.Bounded || bounded
	for _, sum := range sums {
		a.groups = append(a.groups, *sum.Payload)
	}
	slices.SortFunc(a.groups, func(x, y sources.FailureGroup) int {
		return cmp.Or(cmp.Compare(y.Count, x.Count), x.Compare(y.Cause))
	})
	if err == nil && a.Live != nil {
		a.Unexplained = a.Live.explain(ctx, a)
	} else if err == nil {
		a.Unexplained = sources.ExplainBatches(ctx, a.Query, a.groups, a.replay.batches, nil, sources.View{})
	}
	return err
}

func (a *Answer) groupRows() (names []string, rows [][]cell) {
	names = []string{"count", "reason", "queue", "type", "message", "first", "last", "filter", "cause", "site"}
	if a.By != nil {
		names = []string{"count", "value", "value_type", "first", "last", "filter"}
	}
	names = append(names, "since", "until", "new", "explanations", "in_common", "other_failures", "times_of", "time_is_first", "most_attempts")
	for _, g := range firstRows(a.groups, a.Rows) {
		row := []cell{
			number(g.Count), optional(g.Reason), optional(g.Queue), optional(g.Type), optional(g.Template),
			moment(g.First), moment(g.Last), {text: g.Filter()}, optional(g.ID), optional(g.Site),
		}
		if a.By != nil {
			row = []cell{
				number(g.Count), {text: g.Value, null: !g.HasValue}, optional(g.ValueType), moment(g.First), moment(g.Last), {text: g.Filter()},
			}
		}
		isNew := strconv.FormatBool(g.New)
		rows = append(rows, append(row, optionalMoment(g.Since), optionalMoment(g.Until), cell{text: isNew, json: isNew},
			explanations(g.Explanations), inCommon(g.InCommon()), optionalNumber(g.Shared.CountedOthers()), optional(g.TimesOf.String()),
			number(g.Retried.Count), number(g.Retried.MostAttempts)))
	}
	return names, rows
}

func optionalNumber(n *uint64) cell {
	if n == nil {
		return cell{null: true}
	}
	return number(*n)
}

func optionalMoment(t time.Time) cell {
	if t.IsZero() {
		return cell{null: true}
	}
	return moment(t)
}

// explanations is an array in JSON, and elsewhere the text of each that is not a repetition.
func explanations(list []sources.Explanation) (c cell) {
	array := []byte{'['}
	for i, e := range list {
		if i > 0 {
			array = append(array, ',')
		}
		array = appendObject(array, []string{"filter", "text", "count", "same_messages"},
			[]cell{{text: e.Filter}, {text: e.Text}, number(e.Count), {json: strconv.FormatBool(e.Repeats)}})
		if i > 0 && !e.Repeats {
			c.text += "; "
		}
		if !e.Repeats {
			c.text += e.Text + " (" + strconv.FormatUint(e.Count, 10) + ")"
		}
	}
	c.json = string(append(array, ']'))
	return c
}

// inCommon is explanations with the field, the value and the count among the other failures.
func inCommon(list []sources.Explanation) cell {
	array := []byte{'['}
	for i, e := range list {
		if i > 0 {
			array = append(array, ',')
		}

		shared := slices.Repeat([]cell{{null: true}}, 4)
		if v := e.Shared; v != nil {
			shared = []cell{{text: v.Path}, {text: v.Value}, optional(v.Type), number(v.OtherCount)}
		}
		array = appendObject(array, []string{"filter", "text", "count", "same_messages", "field", "value", "value_type", "other_count"},
			append([]cell{{text: e.Filter}, {text: e.Text}, number(e.Count), {json: strconv.FormatBool(e.Repeats)}}, shared...))
	}
	return cell{text: explanations(list).text, json: string(append(array, ']'))}
}

type remoteGroup struct {
	Cause                                    string
	Reason, Queue, Type, Message, Site, Task typedjson.Octets
	Text                                     typedjson.Octets
	Value                                    *typedjson.Octets
	ValueType                                string `json:"value_type"`
	Filter                                   string
	Count                                    uint64
	First, Last, Since, Until                time.Time
	New                                      bool
	Explanations                             []remoteExplanation
	InCommon                                 []remoteExplanation `json:"in_common"`
	Others                                   uint64              `json:"other_failures"`
	TimesOf                                  string              `json:"times_of"`
	TimeIsFirst                              uint64              `json:"time_is_first"`
	MostAttempts                             uint64              `json:"most_attempts"`
}

type remoteExplanation struct {
	Filter, Text string
	Count        uint64
	Repeats      bool `json:"same_messages"`
	Field, Value typedjson.Octets
	ValueType    string `json:"value_type"`
	OtherCount   uint64 `json:"other_count"`
}

func (g *remoteGroup) local(byValue bool) sources.FailureGroup {
	cause := query.Cause{
		ID: g.Cause, Reason: string(g.Reason), Queue: string(g.Queue), Type: string(g.Type), Template: string(g.Message),
		Site: string(g.Site), Task: string(g.Task), ValueType: g.ValueType, HasValue: g.Value != nil,
	}
	if byValue {
		cause.Condition = g.Filter
	}
	if cause.HasValue {
		cause.Value = string(*g.Value)
	}
	shared := query.Shared{Others: g.Others}
	convert := func(remote []remoteExplanation) (list []sources.Explanation) {
		for _, e := range remote {
			if len(e.Field) == 0 {
				list = append(list, sources.Explanation{Filter: e.Filter, Text: e.Text, Count: e.Count, Repeats: e.Repeats})
				continue
			}
			shared.Values = append(shared.Values, query.SharedValue{
				Path: string(e.Field), Value: string(e.Value), Type: e.ValueType, Filter: e.Filter, Count: e.Count, OtherCount: e.OtherCount,
			})
		}
		return list
	}
	insight := sources.Insight{
		Since: g.Since, Until: g.Until, New: g.New, TimesOf: query.ParseTimesOf(g.TimesOf),
		Explanations: convert(g.Explanations), Oddities: convert(g.InCommon),
	}
	insight.Shared = shared
	retried := query.Retried{Count: g.TimeIsFirst, MostAttempts: g.MostAttempts}
	return sources.FailureGroup{
		Cause: cause, Text: string(g.Text), Timeline: query.Timeline{Count: g.Count, First: g.First, Last: g.Last, Retried: retried},
		Insight: insight,
	}
}
