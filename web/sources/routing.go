package sources

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Routing returns the loader of the routing in the virtual host that m was read from, or nil without a management API.
func (v View) Routing(m archive.Message) routing.Loader {
	if i := v.of(m); i >= 0 && v.members[i].Routing != nil {
		return v.members[i].Routing()
	}
	return nil
}
