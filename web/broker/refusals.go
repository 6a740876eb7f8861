package broker

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/durable"
)

// refusalRecord remembers that a queue has a message near its delivery limit.
//
// Only a delivery shows a message's count, and refusing to read on requeues that message. A scheduled command would
// therefore use up the remaining deliveries with its refusals alone.
type refusalRecord struct {
	Limit int64 `json:"limit"`
	Count int64 `json:"count"` // of the message's requeues
	Depth int   `json:"depth"` // the most ready messages since
}

// refusalFile returns "" if refusals of this queue are not remembered.
func (s *session) refusalFile() string {
	c := s.c
	if c.cfg.RefusalDir == "" || c.cfg.Mode != source.Peek || !s.facts.PeekCounts() {
		return ""
	}

	queue := fmt.Appendf(nil, "%q %q %q", slices.Sorted(slices.Values(c.dialer.Nodes())), c.dialer.VHost(), c.cfg.Queue)
	return filepath.Join(c.cfg.RefusalDir, fmt.Sprintf("%.16x.json", sha256.Sum256(queue)))
}

// recallRefusal adds an earlier refusal to the facts, or forgets it if the queue has shrunk or has another limit.
func (s *session) recallRefusal() {
	file := s.refusalFile()
	record, found := readRefusal(file)
	if !found {
		return
	}

	depth, limit := s.readyForRefusal(), s.facts.Queue.DeliveryLimit
	shrunk := depth != unknownDepth && depth < record.Depth
	if shrunk || (s.facts.Queue.LimitKnown() && limit != record.Limit) {
		_ = os.Remove(file) // otherwise the next run finds it outdated too
		return
	}

	if depth > record.Depth {
		record.Depth = depth
		s.saveRefusal(file, record)
	}
	if !slices.Contains(s.c.cfg.Accept, source.RiskLowLimit) {
		s.facts.RefusedAt = record.Count
	}
}

// rememberRefusal is called before the message with this count is requeued.
func (s *session) rememberRefusal(count int64) {
	file, limit := s.refusalFile(), s.facts.Queue.DeliveryLimit
	if file == "" || limit <= 0 {
		return
	}

	record := refusalRecord{Limit: limit, Count: count + 1, Depth: max(s.readyForRefusal(), 1)}
	if saved, _ := readRefusal(file); saved.Count < record.Count {
		s.saveRefusal(file, record)
	}
}

// readyForRefusal falls back on the statistics where the user may not count the queue.
func (s *session) readyForRefusal() int {
	if q := s.managed.Queue; s.attempt.waiting == unknownDepth && q != nil && q.Ready != nil {
		return int(*q.Ready + q.Unacknowledged)
	}
	return s.attempt.waiting
}

func readRefusal(file string) (record refusalRecord, found bool) {
	if file == "" {
		return record, false
	}

	data, err := durable.ReadFile(durable.OS{}, file)
	found = err == nil && json.Unmarshal(data, &record) == nil
	return record, found
}

func (s *session) saveRefusal(file string, record refusalRecord) {
	data, err := json.Marshal(record)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err == nil {
		err = durable.Replace(durable.OS{}, file, data)
	}
	if err != nil {
		s.c.cfg.Logger.Warn(fmt.Sprintf("The refusal cannot be remembered, so each further run costs a delivery: %v", err), "queue", s.queue)
	}
}
