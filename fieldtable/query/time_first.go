package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
)

// The conditions for the messages that have failed again after their $time, and for all others.
const (
	TimeIsFirst    = "$time_is_first = true"
	TimeIsNotFirst = "$time_is_first = false"
)

// Retried counts the messages that have failed again after their $time. Nothing records when they failed last.
type Retried struct {
	Count uint64
	// MostAttempts is the highest $failure.attempts among them.
	MostAttempts uint64
}

func (r *Retried) add(other Retried) {
	r.Count += other.Count
	r.MostAttempts = max(r.MostAttempts, other.MostAttempts)
}

// Attempts returns such as "up to 9 attempts", or "" if there is no such message.
func (r Retried) Attempts() string {
	switch r.Count {
	case 0:
		return ""
	case 1:
		return plural.Of(r.MostAttempts, "attempt")
	}
	return "up to " + plural.Of(r.MostAttempts, "attempt")
}

func (s *Scratch) timeIsFirst() bool {
	f, _ := s.failure()
	return f != nil && f.TimeIsFirst
}

// TimeIsFirst reports whether m has failed again after its $time.
func (s *Scratch) TimeIsFirst(m archive.Message, d *fieldtable.Dialect) bool {
	s.message = m
	s.start(orLenient(d), nil, nil)
	return s.timeIsFirst()
}
