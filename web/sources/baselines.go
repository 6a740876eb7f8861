package sources

import (
	"errors"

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
		if b.Queue == v.originOf(g) {
			return b.Baseline, true
		}
	}
	return source.Baseline{}, true
}

// ErrNoOrigin says that there is no queue whose traffic could be copied.
var ErrNoOrigin = errors.New("the messages do not name the queue in which they failed, so there is no traffic to copy")

// CopyBaseline starts copying the arrivals of the queue in which a group's messages failed.
func (v View) CopyBaseline(g *FailureGroup) error {
	baselines := v.baselinesFor(g)
	if baselines == nil {
		return errors.New("the messages are not from a virtual host whose queues this page may open")
	}

	v.lookUpOrigin(g)
	queue := v.originOf(g)
	if queue == "" {
		return ErrNoOrigin
	}
	return baselines.Copy(queue)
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
				list = append(list, &member{Source: b.Source("", m.Dialect), names: names{now: v.set.Now}})
			}
		}
	}
	return list
}
