package access

import (
	"net/netip"
	"sync"
)

// maxNetworks limits how many networks are cached for one user.
const maxNetworks = 1024

// networkSet holds the networks from which a user has logged in.
//
// A cached password is accepted before the limiter is asked, so that others' failures cannot lock its user out.
// If that held for every network, the limiter would not slow an attacker: the right guess would get 200 at once,
// and every wrong guess 429. So it holds only for the networks in this set.
type networkSet struct {
	mu       sync.Mutex
	networks map[netip.Prefix]bool
}

func (s *networkSet) has(network netip.Prefix) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.networks[network]
}

// add forgets every network when the set is full. That only sends their next logins through the limiter.
func (s *networkSet) add(network netip.Prefix) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.networks == nil || len(s.networks) >= maxNetworks {
		s.networks = make(map[netip.Prefix]bool)
	}
	s.networks[network] = true
}
