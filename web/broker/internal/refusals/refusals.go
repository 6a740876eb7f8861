// Package refusals remembers the queues that have a message near its delivery limit, or that hide what is requeued.
//
// Only a delivery shows a message's count, and refusing to read on requeues that message. A scheduled command, or a
// button that is pressed again, would therefore use up the remaining deliveries with its refusals alone. Under a
// delayed retry, it would hide one message after another.
package refusals

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/internal/durable"
)

const (
	// requeueLag is how long a quorum queue may take to count requeued messages as ready again.
	requeueLag = 2 * time.Second
	// statisticsLag is how long the management API may take to show that a worker has them.
	statisticsLag = 12 * time.Second
)

// Record is a refusal, and the content of its file.
type Record struct {
	Limit int64 `json:"limit"`
	Count int64 `json:"count"` // of the message's requeues; 0 if there is no refusal
	Depth int   `json:"depth"` // the most messages since
	// Until is the time before which the refusal stands even if the queue shrinks.
	Until time.Time `json:"until,omitzero"`
}

// Key names a queue's file. Without a Dir, its refusal ends with the process.
type Key struct{ Dir, Name string }

// Queue is a queue as it was just counted.
type Queue struct {
	At         time.Time
	Depth      int // negative if it is unknown
	Limit      int64
	LimitKnown bool
	// FromStatistics is set if part of Depth comes from the management API.
	FromStatistics bool
}

// settleTime is how long Depth may be too low after a message has moved.
func (q Queue) settleTime() time.Duration {
	if q.FromStatistics {
		return statisticsLag
	}
	return requeueLag
}

// Standing is the zero value if no refusal stands.
type Standing struct {
	Count int64
	Own   bool // this process has made it
}

// Watch is the state of a reader that counts a queue again and again. Such a reader also sees the moments in which
// another one holds messages, so it believes a lower depth only if that lasts. The zero value is ready.
type Watch struct{ shrunkAt time.Time }

// Store keeps each refusal in a file, which other processes share, or in memory if the file cannot be written. The
// zero value is ready, and safe for concurrent use.
type Store struct {
	mu        sync.Mutex
	unsaved   map[Key]Record // these override the files
	refusedAt map[Key]time.Time
}

// Remember adds a refusal. After an error it still holds for this process.
func (s *Store) Remember(key Key, record Record, now time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refusedAt == nil {
		s.refusedAt = map[Key]time.Time{}
	}
	s.refusedAt[key] = now

	if s.load(key).Count >= record.Count {
		return nil
	}
	return s.save(key, record)
}

// Recall returns the queue's refusal, or forgets it if the queue has shrunk or has another limit. watch may be nil.
func (s *Store) Recall(key Key, q Queue, watch *Watch) Standing {
	s.mu.Lock()
	defer s.mu.Unlock()

	record := s.load(key)
	refusedAt, own := s.refusedAt[key]
	shrunk := q.Depth >= 0 && q.Depth < record.Depth && q.At.Sub(refusedAt) >= q.settleTime() && !q.At.Before(record.Until)
	if watch != nil {
		shrunk = watch.lasts(shrunk, q)
	}

	switch {
	case record.Count == 0:
		return Standing{}
	case shrunk, q.LimitKnown && q.Limit != record.Limit:
		delete(s.refusedAt, key)
		_ = s.save(key, Record{}) // otherwise the next run finds it outdated too
		return Standing{}
	case q.Depth > record.Depth:
		record.Depth = q.Depth
		_ = s.save(key, record) // the file's lower depth errs toward refusing
	}
	return Standing{Count: record.Count, Own: own}
}

// Forget ends a refusal whose cause is known to have gone.
func (s *Store) Forget(key Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.load(key).Count > 0 {
		delete(s.refusedAt, key)
		_ = s.save(key, Record{}) // otherwise the next run finds it outdated too
	}
}

func (w *Watch) lasts(shrunk bool, q Queue) bool {
	switch {
	case !shrunk:
		w.shrunkAt = time.Time{}
	case w.shrunkAt.IsZero():
		w.shrunkAt = q.At
	}
	return shrunk && q.At.Sub(w.shrunkAt) >= q.settleTime()
}

// load needs mu.
func (s *Store) load(key Key) Record {
	record, unsaved := s.unsaved[key]
	if unsaved || key.Dir == "" {
		return record
	}

	data, err := durable.ReadFile(durable.OS{}, filepath.Join(key.Dir, key.Name))
	if err != nil || json.Unmarshal(data, &record) != nil {
		return Record{}
	}
	return record
}

// save needs mu. The zero Record removes the refusal.
func (s *Store) save(key Key, record Record) (err error) {
	delete(s.unsaved, key)
	if key.Dir != "" {
		if err = writeFile(key, record); err == nil {
			return nil
		}
	}

	if s.unsaved == nil {
		s.unsaved = map[Key]Record{}
	}
	s.unsaved[key] = record
	return err
}

func writeFile(key Key, record Record) error {
	file := filepath.Join(key.Dir, key.Name)
	if record.Count == 0 {
		if err := durable.Remove(file); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}

	data, err := json.Marshal(record)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(key.Dir, 0o700); err != nil {
		return err
	}
	return durable.Replace(durable.OS{}, file, data)
}
