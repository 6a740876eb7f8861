package sources

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// IsAllTraffic reports whether the only source of v shows what is published in a virtual host, now or from a file.
func (v View) IsAllTraffic() bool { return len(v.members) == 1 && v.isAllTraffic(0) }

// InAllTraffic reports whether m is of such a source. A record of the firehose then stands for the application's message.
func (v View) InAllTraffic(m archive.Message) bool {
	i := v.of(m)
	return i >= 0 && v.isAllTraffic(i)
}

// isAllTraffic takes a file for such a source if it has traces, since it records no more of its origin.
func (v View) isAllTraffic(i int) bool {
	if v.members[i].Status == nil {
		return false
	}

	status := v.members[i].Status()
	return status.AllTraffic != nil || (status.Mode == source.Replay && v.Now().hasTraces(i)) // a live feed's view has no messages
}

// HasTraces reports whether a stored message is a record of the firehose. Of a large backlog, it considers only the
// newest messages.
func (v View) HasTraces() bool {
	for i := range v.snaps {
		if v.hasTraces(i) {
			return true
		}
	}
	return false
}

func (v View) hasTraces(i int) bool { return v.alone(i).names.properties.hasTraces(v.snaps[i]) }
