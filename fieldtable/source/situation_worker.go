package source

import (
	"cmp"
	"math"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// This file has the causes for which messages go straight to a worker.

func (s Status) copiesBindings() bool { return s.Copying != nil && s.Copying.Bindings > 0 }

func (s Status) sampled() Situation {
	note := s.note(NoteSample)
	if note == "" && !s.OnlySamples() {
		return Situation{}
	}
	return Situation{
		Kind: Sampled, Heading: "Sampling " + s.Name, Line: note, Why: []string{onlyIf(s.Kept.Messages == 0, note)},
		Sentence: "Your worker gets its messages as usual, and those that a sample catches appear here.",
	}
}

// workerTakes offers the same choice whatever the statistics say, since those come late or never. Above rows it needs
// a sign that messages pass unseen.
func (s Status) workerTakes(rights Rights) Situation {
	f := s.Following
	if f == nil || (f.Tracing == nil && f.Bypass == nil) {
		return Situation{}
	}

	it := Situation{Kind: WorkerTakes, Heading: headingOfEmpty, Sentence: s.whyUncopied()}
	if b := f.Bypass; b != nil {
		it.Heading = b.heading()
		it.Line = it.Heading + "."
		it.Why = []string{onlyIf(b.Reason != it.Sentence, b.Reason)}
	}
	if f.Worker && !s.copiesBindings() {
		it.Heading = "Your worker takes each message at once"
	}

	blind := !s.copiesBindings() && s.Stored == 0
	if f.Bypass != nil {
		blind = !s.copiesBindings() || s.Stored == 0
	}
	it.Word = onlyIf(blind && s.Sampling == nil, WordBlind)

	it.offerTracing(f.Tracing, rights)
	if r := f.Relay; r != nil {
		it.Steps = append(it.Steps, Step{
			Label: "Use the relay", Commands: []string{r.Command},
			Cost: "Copy and run this, and connect your application to port " + strconv.Itoa(r.Port) + "; the broker does not change.",
		})
	}
	if step := s.SampleStep(); step.Action != "" && s.Sampling == nil {
		it.Steps = append(it.Steps, step)
	}
	return it
}

func (s Status) whyUncopied() string {
	c, b := s.Copying, s.Following.Bypass
	switch {
	case c != nil && c.Unlisted:
		return "Without access to RabbitMQ's management plugin, headerglass cannot copy them."
	case b != nil:
		return b.Reason
	case s.copiesBindings():
		return "Those that reach " + s.Name + " through its bindings appear here, but the default exchange cannot be copied."
	case c == nil, c.Skipped > 0:
		return "Its bindings are not copied."
	}
	return "They come through the default exchange, which cannot be copied."
}

func (b *Bypass) heading() string {
	switch rate := uint64(math.Round(max(b.Rate, 0))); {
	case rate > 0:
		return "About " + counted(rate, "message") + " a second " + plural.Verb(rate, "passes", "pass") + " unseen"
	case b.Rate > 0:
		return "Messages pass unseen"
	}
	return "Messages can pass unseen"
}

// offerTracing adds the button, or else the commands. offer may be nil.
func (it *Situation) offerTracing(offer *TraceOffer, rights Rights) {
	const cost = "shows every new message unchanged, but slows this virtual host and opens its traffic to all who may read traces, until you "
	if offer == nil {
		return
	}

	it.Why = append(it.Why, cmp.Or(offer.Obstacle, offer.Where))
	if offer.Switchable && rights.Trace {
		it.Steps = append(it.Steps, Step{
			Label: "Switch tracing on", Action: TraceOn, Cost: capitalized(cost) + "leave; if headerglass crashes, it stays on.",
		})
		return
	}

	if len(offer.On) > 0 {
		it.Steps = append(it.Steps, Step{
			Label: "Copy the " + plural.Noun(len(offer.On), "command"), Commands: offer.On, Undo: offer.Off,
			Cost: "Run on the broker, this " + cost + "run",
		})
	}
	if offer.OnRequest != "" { // hosted brokers have only the management API
		it.Steps = append(it.Steps, Step{
			Label: "Copy the request", Commands: []string{offer.OnRequest}, Undo: []string{offer.OffRequest}, Alternative: true,
			Cost: "Without rabbitmqctl, and with an administrator's name for ADMIN, this switches tracing on at the node that answers, until you run",
		})
	}
}

// SampleStep is the zero value unless a sample may be taken. With no worker, reading the backlog shows more for the same cost.
func (s Status) SampleStep() Step {
	f := s.Following
	backlogIsBetter := f != nil && !f.Worker && (s.asksToRead() || s.offersBacklog() || s.offersNextArrivals())
	if !s.Scan.SampleOffered || backlogIsBetter {
		return Step{}
	}
	return Step{
		Label: "Take a sample", Action: TakeSample,
		Cost: "Catches a few, which your worker then gets marked as redelivered, and " + harmOfMark + ".",
	}
}
