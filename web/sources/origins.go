package sources

import (
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/explain"
)

// Origin is the queues in which a group may have failed, and those that it is compared with.
type Origin = explain.Origin

// mostOrigins is far more than the copies of live traffic that are kept.
const mostOrigins = 256

type originKey struct {
	source string
	cause  query.Cause
}

// lookUpOrigin asks in which queues the example of a group may have failed.
func (v View) lookUpOrigin(g *FailureGroup) (queues []string) {
	of, err := v.Alone(g.Example.Source)
	if err != nil || of.members[0].FailedIn == nil {
		return nil
	}
	example, err := v.Get(g.Example)
	if err != nil {
		return nil
	}
	return of.members[0].FailedIn(example)
}

func (v View) originOf(g *FailureGroup) Origin {
	if origin, known := v.set.origins.Get(originKey{g.Example.Source, g.Cause}); known {
		return origin
	}
	return OriginOf(g, nil)
}

// OriginOf returns the origin of a group for the result of action.FailedIn, with all of its queues compared. It falls
// back on the queue that the messages name.
func OriginOf(g *FailureGroup, failedIn []string) Origin {
	if len(failedIn) == 0 && g.Queue != "" {
		failedIn = []string{g.Queue}
	}
	return Origin{Possible: failedIn, Compared: failedIn}
}

func (v View) withOrigins(groups ...FailureGroup) []FailureGroup {
	groups = slices.Clone(groups)
	for i := range groups {
		groups[i].Origin = v.originOf(&groups[i])
	}
	return groups
}

// placesOfArchives names the broker and the virtual host of the sources that have them, and of their copies of live
// traffic. Staging and production have the same queues and routes, and neither is a baseline for the other.
func (s *Set) placesOfArchives() map[*archive.Origin]string {
	places := map[*archive.Origin]string{}
	for _, m := range *s.members.Load() {
		status := m.Status()
		broker, err := url.Parse(status.URL)
		if err != nil || broker.Host == "" {
			continue
		}

		place := broker.Host + "/" + status.VHost
		places[m.Archive.Origin()] = place
		if m.Baselines != nil {
			for _, b := range m.Baselines.List() {
				places[b.Archive.Origin()] = place
			}
		}
	}
	return places
}
