package export

import "bytes"

// nameSet has the names of one table. Most tables have so few that a map would cost more than writing them.
type nameSet struct {
	first [32][]byte
	count int
	more  map[string]bool
}

// add reports whether name is new. Its bytes must not change afterwards.
func (s *nameSet) add(name []byte) bool {
	for i := range s.count {
		if bytes.Equal(s.first[i], name) {
			return false
		}
	}
	if s.count < len(s.first) {
		s.first[s.count] = name
		s.count++
		return true
	}

	if s.more == nil {
		s.more = map[string]bool{}
	}
	known := s.more[string(name)]
	s.more[string(name)] = true
	return !known
}
