package shell

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func (p Frame) situation(ctx context.Context) source.Situation {
	rights := rightsOf(ctx)
	rights.Open = rights.Open && p.OpensExchanges // the source may be at another broker
	return p.Broker.Situation(rights)
}

// showsLine reports whether the top bar has the situation. The offers for its traffic are only on the pages that
// show it, and that stay current.
func (p Frame) showsLine(it source.Situation) bool {
	ofTraffic := it.Kind == source.WorkerTakes || it.Kind == source.PartlyCopied
	return it.Line != "" && !p.ListIsEmpty && (p.showsSources() || !ofTraffic)
}

// hidesFailures reports whether the section Failures would have nothing to show.
func (p Frame) hidesFailures() bool { return p.NoFailures || p.Broker.Kept.Messages == 0 }

func lineClass(it source.Situation, s source.Status) string {
	if it.Kind == source.Failing {
		return StateClass(s.State)
	}
	return "wait"
}

func (p Frame) stepURL(step source.Step) string {
	if step.Action == source.TraceOn {
		return p.Links.Tracing()
	}
	return p.Links.LookOn()
}

// stepFields are the hidden fields of a step of the source with this name.
func (p Frame) stepFields(name string, step source.Step) [][2]string {
	fields := [][2]string{{"token", p.Token}, {"do", string(step.Action)}, {"back", string(p.Section)}}
	if p.AfterReading != "" {
		fields = append(fields, [2]string{"then", p.AfterReading})
	}
	if step.Copy == nil {
		return append(fields, [2]string{"source", name})
	}

	for _, risk := range step.Copy.Accepts() {
		fields = append(fields, [2]string{"accept", string(risk)})
	}
	if p.Broker.Missing { // the exchange becomes another source
		return append(fields, [2]string{"vhost", p.Broker.VHost}, [2]string{"exchange", step.Copy.Exchange})
	}
	return append(fields, [2]string{"source", name})
}
