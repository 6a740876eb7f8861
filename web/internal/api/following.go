package api

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable/source"
)

type following struct {
	InUse         *string `json:"in_use" doc:"the sign that an application uses the queue; null if there is none"`
	Reading       bool    `json:"reading" doc:"a pass runs, or is about to"`
	Unread        uint64  `json:"unread" doc:"ready messages that are not stored"`
	HeldElsewhere uint64  `json:"held_elsewhere" doc:"messages that are known to be missing because other clients hold them"`
	ReadCost      *string `json:"read_cost" doc:"what reading the unread messages does to the queue"`
	Unverified    *string `json:"unverified" doc:"why messages may have passed unseen"`
	Bypass        *bypass `json:"bypass" doc:"null unless traffic passes unseen, or would if there were any"`
	CopyQuestion  *string `json:"copy_question" doc:"the risk of a copy, while the source waits for consent"`
}

type bypass struct {
	Rate     float64  `json:"rate" doc:"messages a second; 0 if unknown"`
	Reason   string   `json:"reason"`
	TraceOn  []string `json:"trace_on" doc:"the commands that would show the traffic"`
	TraceOff []string `json:"trace_off" doc:"the commands that undo those"`
	NoTrace  *string  `json:"no_trace" doc:"why tracing would not help"`

	TraceOnRequest  *string `json:"trace_on_request" doc:"trace_on as a curl line for the management API; null if the virtual host's metadata is unknown"`
	TraceOffRequest *string `json:"trace_off_request" doc:"the curl line that undoes it"`
}

type pass struct {
	Read          uint64  `json:"read" doc:"including messages that were stored before"`
	Unread        uint64  `json:"unread" doc:"counted, but not delivered"`
	HeldElsewhere uint64  `json:"held_elsewhere"`
	End           string  `json:"end" enum:"whole,window,silence,consumer,stopped,failed"`
	At            instant `json:"at"`
}

func newFollowing(s source.Status) *following {
	f := s.Following
	if f == nil {
		return nil
	}

	result := &following{
		InUse: nullIfEmpty(f.InUse), Reading: f.Reading, Unread: s.Unread, HeldElsewhere: s.HeldElsewhere,
		ReadCost: nullIfEmpty(f.ReadCost), Unverified: nullIfEmpty(f.Unverified), CopyQuestion: nullIfEmpty(f.CopyQuestion),
	}
	if f.Bypass != nil {
		result.Bypass = newBypass(f.Bypass, cmp.Or(f.Tracing, &source.TraceOffer{}))
	}
	return result
}

func newBypass(b *source.Bypass, offer *source.TraceOffer) *bypass {
	return &bypass{
		Rate: b.Rate, Reason: b.Reason, TraceOn: orEmpty(offer.On), TraceOff: orEmpty(offer.Off), NoTrace: nullIfEmpty(offer.Obstacle),
		TraceOnRequest: nullIfEmpty(offer.OnRequest), TraceOffRequest: nullIfEmpty(offer.OffRequest),
	}
}

func newPass(p source.Pass) *pass {
	if p.End == "" {
		return nil
	}
	return &pass{p.Read, p.Unread, p.HeldElsewhere, string(p.End), instant(p.At)}
}
