package source

import (
	"cmp"
	"slices"
)

// Situation says why a source shows what it shows, and what its user can do about that. The page, its top bar and the
// terminal all present this one value. Its texts may contain names that an application has chosen.
type Situation struct {
	Kind SituationKind
	// Word says how current the stored messages are, such as WordLive.
	Word string
	// Heading and Sentence take the place of a list without rows.
	Heading, Sentence string
	// Line says the same above rows. It is empty if there is nothing to say there.
	Line string
	// Steps are in the order in which to try them.
	Steps []Step
	// Why has all the rest, in paragraphs.
	Why []string
	// Warnings are those of Status.Notes that are about something else.
	Warnings []string
}

// SituationKind names the main cause of a Situation.
type SituationKind string

// The kinds of situation.
const (
	NoSource      SituationKind = "none"     // nothing is open
	NameMissing   SituationKind = "missing"  // the queue or exchange does not exist yet
	Failing       SituationKind = "fault"    // see Status.Error
	Forbidden     SituationKind = "refused"  // only a flag lifts the refusal
	RiskyCopy     SituationKind = "risk"     // a copy waits for AcceptCopy
	BacklogUnread SituationKind = "backlog"  // messages are read only on request
	BacklogDue    SituationKind = "wait"     // messages are read in a few seconds
	PartlyRead    SituationKind = "partial"  // see Status.CoverageWords
	Sampled       SituationKind = "sample"   // see Status.Sampling
	WorkerTakes   SituationKind = "worker"   // a worker gets messages that no copy shows, or may
	PartlyCopied  SituationKind = "copy"     // the copy of an exchange or of all traffic leaves messages out
	ReadingEnded  SituationKind = "ended"    // nothing arrives without a request
	InProgress    SituationKind = "progress" // connecting, or reading
	AllWell       SituationKind = "live"     // new messages appear
)

// Step is one thing that the user can do: press a button, run a command, or, with neither, follow the advice in Cost.
type Step struct {
	Label string
	// Cost says in one sentence what the step does to the broker and its applications. The step accepts no other risk
	// than those that Cost and Unchecked name.
	Cost, Unchecked string
	// Action is the request that a button sends. With WidenCopy, Copy has its fields, and HasKeys adds that of the keys.
	Action  PeekAction
	Copy    *CopyOffer
	HasKeys bool
	// Commands are lines for a shell. Undo has those that reverse them, with which Cost ends.
	Commands, Undo []string
	// InLine is set if it stands beside Situation.Line. The others then belong with Situation.Why.
	InLine bool
	// Alternative is set if it is a rarer form of the step before it, and so belongs with Situation.Why.
	Alternative bool
}

// Rights say which of the restricted steps a user may take. The zero value may only consent to a copy.
type Rights struct {
	// CopyRefusal says in a sentence why the user may not consent to a copy. It is empty if they may.
	CopyRefusal string
	// Open allows opening an exchange as another source, Trace allows TraceOn, and UnknownLimit allows AcceptUnknownLimit.
	Open, Trace, UnknownLimit bool
}

// Situation returns the situation as it is for a user with these rights.
//
// Several causes can apply at once, such as a backlog and a worker that takes each arrival. The first gives the heading,
// and all give their steps.
func (s Status) Situation(rights Rights) Situation {
	var all Situation
	for _, cause := range s.causes(rights) {
		if cause.Kind != "" && (cause.Line != "" || s.Kept.Messages == 0) {
			all.add(cause)
		}
		all.Word = cmp.Or(all.Word, cause.Word)
	}
	if all.Kind == "" {
		all.add(s.allWell())
	}

	all.add(s.uncheckedWarnings())
	all.Word = cmp.Or(all.Word, s.wordOfCoverage())
	all.Warnings = s.notesBeside(all)
	return all
}

// causes returns them by urgency. One that does not apply is the zero value.
func (s Status) causes(rights Rights) []Situation {
	switch {
	case s.Mode == "" && s.Sources == 0 && s.Error == "":
		return []Situation{s.noSource()}
	case s.Missing:
		return []Situation{s.nameMissing(rights)}
	case s.TimedOut(), s.Deleted && s.Error == "":
		return []Situation{s.trouble(rights), s.readingEnded()}
	}

	return []Situation{
		s.trouble(rights),
		s.riskyCopy(rights),
		s.backlog(rights),
		s.partlyRead(),
		s.sampled(),
		s.workerTakes(rights),
		s.partlyCopied(rights),
		s.readingEnded(),
		s.inProgress(),
	}
}

// add takes in one more cause. It keeps the heading and the line that it has.
func (all *Situation) add(cause Situation) {
	if all.Kind == "" {
		all.Kind = cause.Kind
		all.Heading = cause.Heading
		all.Sentence = cause.Sentence
	} else {
		all.Why = append(all.Why, nonEmpty(onlyIf(cause.Line == cause.Heading+".", cause.Line), cause.Sentence)...)
	}

	if all.Line == "" && cause.Line != "" {
		all.Line = cause.Line
		if len(cause.Steps) > 0 {
			cause.Steps[0].InLine = len(cause.Steps[0].Commands) == 0
		}
	}
	all.Steps = append(all.Steps, cause.Steps...)
	all.Why = append(all.Why, nonEmpty(cause.Why...)...)
}

// notesBeside leaves out the notes that tell the log and the API what the situation, or the details of the status, say.
func (s Status) notesBeside(all Situation) []string {
	said := map[NoteKind]bool{
		NoteLeftOut:       true,
		NoteSample:        true,
		NoteUntraced:      true,
		NoteBypass:        true,
		NoteMissed:        s.Bypass() != nil || s.MissedEarlier() > 0,
		NoteUnread:        s.offersBacklog() || s.asksToRead() || s.note(NoteUnread) == all.Sentence,
		NoteHeldElsewhere: s.Following != nil,
	}
	unchecked := textsOf(s.uncheckedFindings())

	return slices.DeleteFunc(slices.Clone(s.Notes), func(note string) bool {
		return said[s.NoteKinds[note]] || slices.Contains(unchecked, note)
	})
}

// note returns the first note of a kind, or "".
func (s Status) note(kind NoteKind) string {
	for _, note := range s.Notes {
		if s.NoteKinds[note] == kind {
			return note
		}
	}
	return ""
}

func onlyIf(applies bool, text string) string {
	if !applies {
		return ""
	}
	return text
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
}
