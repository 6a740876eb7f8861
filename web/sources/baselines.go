package sources

import (
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// Baselines copies live traffic at the broker of a source, to compare that source's failures with.
type Baselines interface {
	// Copy starts copying the arrivals of a queue. Its error is a plain sentence.
	Copy(queue string) error
	List() []Baseline
}

// Baseline is a copy of live traffic with its messages.
type Baseline struct {
	source.Baseline
	Archive *archive.Archive
}

// Source returns the copy in the form that an explanation reads. dialect may be nil.
func (b Baseline) Source(name string, dialect func() *fieldtable.Dialect) Source {
	status := source.Status{Mode: source.Copy, State: source.Ended, Name: b.Queue, Copying: &source.Copying{Queue: b.Queue}}
	return Source{Name: name, Archive: b.Archive, OfQueue: true, Dialect: dialect, Status: func() source.Status { return status }}
}

// baselinesFor returns those of the source that has the group's messages, or nil.
func (v View) baselinesFor(g *FailureGroup) Baselines {
	of, err := v.Alone(g.Example.Source)
	if err != nil {
		return nil
	}
	return of.members[0].Baselines
}

// BaselineOf returns the state of the copy for a group, which is zero if none was made. possible is false if its
// source has no Baselines.
func (v View) BaselineOf(g *FailureGroup) (_ source.Baseline, possible bool) {
	baselines := v.baselinesFor(g)
	if baselines == nil {
		return source.Baseline{}, false
	}

	for _, b := range baselines.List() {
		if slices.Contains(v.originOf(g).Compared, b.Queue) {
			return b.Baseline, true
		}
	}
	return source.Baseline{}, true
}

// ErrNoOrigin says that there is no queue whose traffic could be copied.
var ErrNoOrigin = errors.New("the messages do not name the queue in which they failed, so there is no traffic to copy")

// OriginChoices returns the queues of which CopyBaseline has found that one must be chosen, or nil.
func (v View) OriginChoices(g *FailureGroup) []string {
	if queues := v.originOf(g).Possible; len(queues) > 1 {
		return queues
	}
	return nil
}

// CopyBaseline starts copying the arrivals of the queue in which a group's messages failed. If that may be one of
// several, chosen names it. Without that name it copies nothing, and OriginChoices has the queues afterwards.
func (v View) CopyBaseline(g *FailureGroup, chosen string) error {
	baselines := v.baselinesFor(g)
	if baselines == nil {
		return errors.New("the messages are not from a virtual host whose queues this page may open")
	}

	origin := OriginOf(g, v.lookUpOrigin(g))
	switch {
	case len(origin.Possible) == 0:
		return ErrNoOrigin
	case slices.Contains(origin.Possible, chosen):
		origin.Compared = []string{chosen}
	case len(origin.Possible) > 1 || chosen != "": // the bindings may have changed since the choice was offered
		origin.Compared = nil
	}

	v.set.origins.Add(originKey{g.Example.Source, g.Cause}, origin)
	if len(origin.Compared) == 0 {
		return nil
	}
	return baselines.Copy(origin.Compared[0])
}

// Baselines returns the copies of live traffic that were made for the sources of v.
func (v View) Baselines() (list []Baseline) {
	for _, m := range v.members {
		if m.Baselines != nil {
			list = append(list, m.Baselines.List()...)
		}
	}
	return list
}

// baselineMembers returns the copies that have ended.
func (v View) baselineMembers() (list []*member) {
	for i, m := range v.members {
		for _, b := range v.alone(i).Baselines() {
			if !b.Running {
				list = append(list, &member{Source: b.Source("", m.Dialect), names: newNames(v.set.Now)})
			}
		}
	}
	return list
}
