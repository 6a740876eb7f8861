package web

import "github.com/headerglass/headerglass/web/sources"

// setPrimaryApart gives the primary source a set of its own, which answers as that of an explorer with one source.
func (s *Server) setPrimaryApart() (err error) {
	if s.primaryName() == "" {
		return nil
	}

	alone := s.sources.Config
	alone.Growing = false
	alone.Notes = nil
	alone.Incomplete = nil
	alone.Searching = nil

	s.params.WithOpened = s.sources
	s.params.Sources, err = sources.New(alone)
	return err
}

// primaryName returns "" if there is no primary source.
func (s *Server) primaryName() string {
	if !s.cfg.Primary || len(s.cfg.Sources) != 1 {
		return ""
	}
	return s.cfg.Sources[0].Name
}

// RootSources are the sources of the URLs that name none: all, or with Config.Primary that one.
func (s *Server) RootSources() *sources.Set { return s.params.Sources }
