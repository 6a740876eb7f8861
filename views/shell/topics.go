package shell

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	damageTopic    = "history-files#damage"
	preflightTopic = "reading-queues#the-preflight-check"
	inUseTopic     = "reading-queues#a-queue-that-is-in-use"
)

// situationTopic returns the section of the manual that explains a situation.
func situationTopic(it source.Situation, s source.Status) string {
	switch it.Kind {
	case source.Failing, source.NameMissing:
		return errorTopic(s)
	case source.Forbidden, source.AllWell, source.NoSource: // the last two have only risks to explain
		return preflightTopic
	case source.RiskyCopy:
		return "reading-queues#when-routing-changes"
	case source.BacklogUnread:
		return backlogTopic(s)
	case source.BacklogDue:
		return "reading-queues#following-a-queue"
	case source.PartlyRead:
		return coverageTopic(s)
	case source.Sampled:
		return "reading-queues#samples"
	case source.WorkerTakes:
		return "reading-queues#tracing"
	case source.PartlyCopied:
		return leftOutTopic(s)
	}
	return modeTopic(s)
}

func backlogTopic(s source.Status) string {
	if s.Preflight.Confirmable() && s.QueueType != "classic" {
		return "reading-queues#quorum-queues"
	}
	return inUseTopic
}

func leftOutTopic(s source.Status) string {
	if s.AllTraffic != nil {
		return "reading-queues#all-traffic"
	}
	return "reading-queues#copying-an-exchange"
}

// errorTopic returns the section of the manual that explains a source's error.
func errorTopic(s source.Status) string {
	switch {
	case s.Preflight.Verdict == source.Refuse:
		return preflightTopic
	case strings.HasPrefix(string(s.Kind), "history"):
		return "history#when-messages-are-deleted"
	case s.Kind == "undeliverable":
		return "reading-queues#undeliverable-messages"
	case s.Kind == source.KindThrottling:
		return leftOutTopic(s)
	case s.Kind == "ack_timeout":
		return "reading-queues#peek"
	case s.Kind == "queue_type":
		return "reading-queues#modes"
	case s.Kind == "":
		return modeTopic(s)
	}
	return "brokers#connection-errors"
}

// noteTopic returns the section of the manual that explains one of a source's notes.
func noteTopic(s source.Status, note string) string {
	switch kind := s.NoteKinds[note]; {
	case slices.Contains(s.Preflight.Warnings(), note):
		return preflightTopic
	case kind == source.NoteHistory:
		return damageTopic
	case kind == source.NoteLake:
		return "parquet"
	case kind == source.NoteScan:
		return "reading-queues#the-whole-queue"
	case s.Released:
		return "reading-queues#quorum-queues"
	}
	return modeTopic(s)
}

// coverageTopic returns the section of the manual that explains why messages were not read.
func coverageTopic(s source.Status) string {
	if s.Unread == 0 && s.Unseen().Unlisted {
		return "sources#patterns"
	}
	if s.Unread == 0 && (s.HeldElsewhere > 0 || s.TakenMeanwhile || s.Hidden.Count() > 0) {
		return "reading-queues#messages-that-other-clients-hold"
	}
	return "reading-queues#the-whole-queue"
}

func modeTopic(s source.Status) string {
	switch {
	case s.Mode == source.Replay:
		return "export-and-replay"
	case s.Mode == source.Relayed:
		return "relay"
	case s.URL == "": // a summary of several sources
		return "sources"
	case s.CopiesQueue() || s.OnlySamples():
		return inUseTopic
	case s.Mode == source.Stream:
		return "reading-queues#streams"
	}
	return "reading-queues#modes"
}
