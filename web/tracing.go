package web

import "net/http"

// mayTrace reports whether the user may switch tracing. That changes a virtual host for all its applications, so a
// shared page asks as much as for an action.
func (s *Server) mayTrace(r *http.Request) bool { return s.cfg.Private || s.mayAct(r) }
