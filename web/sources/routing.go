package sources

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Routing returns the loader of the routing in the virtual host that m was read from, or nil without a management API.
func (v View) Routing(m archive.Message) routing.Loader {
	if i := v.of(m); i >= 0 && v.members[i].Routing != nil {
		return v.members[i].Routing()
	}
	return nil
}

// Reached returns who got m when it was published. It asks the broker nothing. A message that was read from a queue
// may have been published at any time, so for that it is unknown, unless the message is a record of the firehose.
func (v View) Reached(m archive.Message) routereport.Reached {
	i := v.of(m)
	switch {
	case i >= 0 && v.members[i].Timeline != nil:
		return v.members[i].Timeline.Reached(m)
	case m.Traced():
		return new(routing.Timeline).Reached(m)
	}
	return routereport.Reached{}
}
