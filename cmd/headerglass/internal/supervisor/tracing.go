package supervisor

import (
	"context"
	"errors"
	"slices"
)

// MayTrace reports whether a source reads from a real broker, or one that does may be opened later.
func (s *Supervisor) MayTrace() bool {
	if s.listsDemo() {
		return false
	}
	atBroker := func(m *member) bool { return m.consumer != nil && !m.spec.Demo }
	return s.listed != nil || len(s.finder.searches) > 0 || slices.ContainsFunc(s.all(), atBroker)
}

// StartTracing switches tracing on in the virtual host of a source, if that source offers it.
func (s *Supervisor) StartTracing(ctx context.Context, name string) error {
	m := s.member(name)
	if m == nil || m.consumer == nil {
		return errors.New("this source does not read from a broker")
	}
	return m.consumer.StartTracing(ctx)
}

// TracedVHosts returns the virtual hosts in which StartTracing has switched tracing on, also if its source has ended.
func (s *Supervisor) TracedVHosts() []string { return s.hosts.TracedVHosts() }

// StopTracing switches tracing off in one of the TracedVHosts.
func (s *Supervisor) StopTracing(ctx context.Context, vhost string) error {
	return s.hosts.StopTracing(ctx, vhost)
}
