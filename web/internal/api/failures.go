package api

import (
	"net/http"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

type failureGroups struct {
	Groups     []failureGroup `json:"groups" doc:"the most frequent cause first"`
	Matched    uint64         `json:"matched"`
	Failed     uint64         `json:"failed" doc:"matching messages that record a failure"`
	Other      uint64         `json:"other" doc:"failed messages in no group, because there are too many causes, or they are ungrouped"`
	Ungrouped  uint64         `json:"ungrouped" doc:"those of other whose value of the parameter by forms no group"`
	Truncated  uint64         `json:"truncated" doc:"matching messages in no group, because too little of the body is stored to tell the cause"`
	Unrecorded uint64         `json:"unrecorded" doc:"matching messages that record no failure"`
	Coverage   coverage       `json:"coverage"`
	// Explained is apart from the coverage, since the groups are complete without it.
	Explained bool `json:"explained" doc:"false if the groups lack since and explanations: time ran out, or explanations=0"`
	hinted
}

type failureGroup struct {
	Cause      *string  `json:"cause" doc:"the id of the defect, the same in every queue; null with the parameter by"`
	Reason     *octets  `json:"reason"`
	Queue      *octets  `json:"queue"`
	Type       *octets  `json:"type" doc:"of the innermost exception"`
	Message    *octets  `json:"message" doc:"of the innermost exception, with # for values"`
	Text       *octets  `json:"text" doc:"message with the values that the whole group shares"`
	Site       *octets  `json:"site" doc:"the innermost frame of the application"`
	Task       *octets  `json:"task,omitempty" doc:"Celery's, for a failure without an exception"`
	Value      *octets  `json:"value,omitempty" doc:"with the parameter by: the value as displayed; absent for the messages without one"`
	ValueType  string   `json:"value_type,omitempty"`
	Count      uint64   `json:"count"`
	Filter     string   `json:"filter" doc:"of the matching messages, selects exactly this group's"`
	First      instant  `json:"first"`
	Last       instant  `json:"last"`
	Publishers []octets `json:"publishers"`
	Example    example  `json:"example"`

	Since        instant            `json:"since" doc:"when it began to fail more often than before"`
	Until        instant            `json:"until" doc:"when that ended"`
	New          bool               `json:"new" doc:"it began after older failures, so it has no past to rise from"`
	Explanations []groupExplanation `json:"explanations" doc:"what sets its messages apart; at most five, the best first"`
	InCommon     []commonValue      `json:"in_common" doc:"the first three most frequent values; before them, without explanations, what stands out in bodies"`
	Others       *uint64            `json:"other_failures" doc:"the matching failures of other causes; null if they were not counted"`
	TimesOf      *string            `json:"times_of" doc:"what first, last, since and until are times of: failure, sending or both; null if none is recorded"`
	TimeIsFirst  uint64             `json:"time_is_first" doc:"how many have failed again after their time, so that last may be too early"`
	MostAttempts uint64             `json:"most_attempts" doc:"the highest number of attempts among those; else 0"`
}

type groupExplanation struct {
	Filter       string `json:"filter"`
	Text         string `json:"text"`
	Count        uint64 `json:"count" doc:"the messages of the group that the filter selects"`
	SameMessages bool   `json:"same_messages" doc:"it selects about the same messages as the one before it"`
}

func newGroupExplanation(e sources.Explanation) groupExplanation {
	return groupExplanation{e.Filter, e.Text, e.Count, e.Repeats}
}

type commonValue struct {
	groupExplanation
	Field      *octets `json:"field" doc:"null unless this is the most frequent value of a header, a property or a field of the body"`
	Value      *octets `json:"value" doc:"as displayed"`
	ValueType  *string `json:"value_type" doc:"set if the field has several types"`
	OtherCount *uint64 `json:"other_count" doc:"how many of other_failures the filter selects"`
}

func newCommonValue(e sources.Explanation) commonValue {
	c := commonValue{groupExplanation: newGroupExplanation(e)}
	if v := e.Shared; v != nil {
		c.Field = new(octets(v.Path))
		c.Value = new(octets(v.Value))
		c.ValueType = nullIfEmpty(v.Type)
		c.OtherCount = &v.OtherCount
	}
	return c
}

type example struct {
	Source string `json:"source,omitempty"`
	Seq    uint64 `json:"seq"`
}

// maxFailureGroups limits a response to about 1 MiB.
const maxFailureGroups = 500

// Failures serves the failed messages that match, grouped by cause.
func (a *API) Failures(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	found, err := req.View.Failures(r.Context(), req.Query.CountingLimited(req.Query.BodyFieldOfGroups()), a.wholeScan())
	if err != nil {
		return err
	}
	found.Keep(maxFailureGroups)
	if r.URL.Query().Get("explanations") != "0" {
		if err := req.View.Explain(r.Context(), req.Query, &found, a.wholeScan()); err != nil {
			return err
		}
	}
	groups := convert(found.Groups, func(g sources.FailureGroup) failureGroup {
		var value *octets
		if g.HasValue {
			value = new(octets(g.Value))
		}
		return failureGroup{
			Cause: nullIfEmpty(g.ID), Site: knownText(g.Site), Task: knownText(g.Task), Value: value, ValueType: g.ValueType,
			Reason: knownText(g.Reason), Queue: knownText(g.Queue), Type: knownText(g.Type), Message: knownText(g.Template),
			Text: knownText(g.Text), Count: g.Count, Filter: g.Filter(), First: instant(g.First), Last: instant(g.Last),
			Publishers: convert(g.Publishers, func(name string) octets { return octets(name) }),
			Example:    example{g.Example.Source, g.Example.Seq},
			Since:      instant(g.Since), Until: instant(g.Until), New: g.New,
			Explanations: convert(g.Explanations, newGroupExplanation), InCommon: convert(g.InCommon(), newCommonValue),
			Others: g.Shared.CountedOthers(), TimesOf: nullIfEmpty(g.TimesOf.String()),
			TimeIsFirst: g.Retried.Count, MostAttempts: g.Retried.MostAttempts,
		}
	})
	return Write(w, &failureGroups{
		groups, found.Matched, found.Failed, found.Other, found.Ungrouped, found.Truncated, found.Unrecorded,
		newCoverage(found.Coverage), found.Explained, hintFor(r, &req, found.Matched, found.Undecided),
	})
}

// messageFailure is the root cause of one message's failure.
type messageFailure struct {
	Convention  string  `json:"convention"`
	Reason      *octets `json:"reason"`
	Type        *octets `json:"type"`
	Message     *octets `json:"message" doc:"at most 64 KiB"`
	Stack       *octets `json:"stack" doc:"at most 64 KiB"`
	Queue       *octets `json:"queue"`
	Exchange    *octets `json:"exchange" doc:"null for the default exchange too"`
	RoutingKey  *octets `json:"routing_key"`
	Time        instant `json:"time"`
	Attempts    *uint64 `json:"attempts"`
	RootType    *octets `json:"root_type"`
	RootMessage *octets `json:"root_message" doc:"at most 64 KiB"`
	Site        *octets `json:"site"`
	Cause       string  `json:"cause" doc:"empty if too little of the body is stored to tell it"`
}

// appendFailureMember appends the member "failure" with its leading comma, unless f is nil.
func appendFailureMember(dst []byte, f *query.Failure) ([]byte, error) {
	if f == nil {
		return dst, nil
	}
	member := messageFailure{
		Convention: f.Convention, Reason: knownText(f.Reason),
		Type: knownText(f.Type), Message: knownText(f.Message), Stack: knownText(f.Stack),
		Queue: knownText(f.Queue), Exchange: knownText(f.Exchange), RoutingKey: knownText(f.RoutingKey),
		Time:     instant(f.Time),
		RootType: knownText(f.RootType), RootMessage: knownText(f.RootMessage), Site: knownText(f.Site), Cause: f.Cause,
	}
	if f.Attempts > 0 {
		member.Attempts = new(f.Attempts)
	}
	b, err := marshal(&member)
	return append(append(dst, `,"failure":`...), b...), err
}

// knownText returns nil for the empty string.
func knownText(s string) *octets {
	if s == "" {
		return nil
	}
	return new(octets(s))
}
