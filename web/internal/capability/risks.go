package capability

import "github.com/headerglass/headerglass/fieldtable/source"

// RiskAccepter is an action.Broker that knows which risks its user has accepted.
type RiskAccepter interface {
	Accepts(source.Risk) bool
}
