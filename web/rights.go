package web

import (
	"net/http"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
)

// RightsOf says which of the restricted steps of a situation a role may take. A page offers those, and its handlers
// refuse the others.
//
// Without a login everybody has the role of an operator, which counts only if the explorer allows actions.
func (s *Server) RightsOf(role access.Role) source.Rights {
	isOperator := role == access.Operator && (s.cfg.Guard != nil || s.cfg.Actions != nil)
	rights := source.Rights{
		Open:         s.cfg.Pick != nil,
		UnknownLimit: s.cfg.Private || isOperator,
		// Tracing changes a virtual host for all its applications, so a shared page asks as much as for an action.
		Trace: s.cfg.Private || (isOperator && s.cfg.Actions != nil),
	}

	// A copy that has a risk can change where messages are routed.
	if s.cfg.Pick == nil && !isOperator {
		rights.CopyRefusal = remedied("Copying is disabled on this page", s.cfg.Remedies.Pick)
	}
	return rights
}

func (s *Server) rights(r *http.Request) source.Rights { return s.RightsOf(gate.Of(r.Context()).Role) }
