package broker

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/capability"
)

var _ capability.RiskAccepter = (*Router)(nil)

// Accepts reports whether Config.Accept has a risk. An action asks for the risks that only it can see.
func (r *Router) Accepts(risk source.Risk) bool { return slices.Contains(r.cfg.Accept, risk) }
