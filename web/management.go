package web

import (
	"context"
	"errors"

	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// whyNoManagement returns nil unless the management API is being sought, and has not been found.
func (s *Server) whyNoManagement(ctx context.Context) error {
	if s.cfg.Overview == nil {
		return nil
	}
	respond.Pause(ctx)
	return s.cfg.Overview.Management(ctx)
}

// withManagementReason makes an error about a missing management API say why it is missing.
func (s *Server) withManagementReason(ctx context.Context, err error) error {
	if !errors.Is(err, api.ErrNoRouting) {
		return err
	}
	why := s.whyNoManagement(ctx)
	if why == nil {
		return err
	}
	return &sentenceError{err, routeNeedsManagement + ". " + sentence(why)}
}

const routeNeedsManagement = "The route of a message needs the broker's management API"
