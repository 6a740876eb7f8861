package sources

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// Backlog describes peeked queues, streams and files, judging by a sample of their messages.
type Backlog struct {
	// Failed says that most messages record a failure, and Old that most of those that have a time had been waiting
	// when they were read.
	Failed, Old bool
	// Replayed says that some of the messages are from a file, a history or a stream.
	Replayed bool
	// Columns tell the causes and ids of failed messages.
	Columns []string
}

// Backlog returns the zero value unless every source of v peeks, reads a stream or is replayed.
func (v View) Backlog() (b Backlog) {
	for _, m := range v.members {
		mode := m.Status().Mode
		if mode != source.Peek && mode != source.Replay && mode != source.Stream {
			return Backlog{}
		}
		b.Replayed = b.Replayed || mode != source.Peek
	}
	const waiting = 10 * time.Minute // more than clocks differ by
	names := []string{"$failure.reason", "$failure.queue", "$failure.message", "$message_id", "$correlation_id", "$time"}
	operands := make([]*query.Operand, len(names))
	for i, name := range names {
		operands[i], _ = query.CompileOperand(name) // they are valid
	}
	with := map[string]int{}
	first := map[string]string{}
	varies := map[string]bool{}
	var sampled, timed, old int
	var scratch query.Scratch
	for i, snap := range v.snaps {
		for _, m := range spreadSample(snap) {
			sampled++
			if !m.Origin().NoTime(m.Seq()) {
				timed++
			}
			for _, o := range operands {
				cell := o.Cell(m, v.members[i].dialect(), &scratch)
				if o.String() == "$time" {
					if at, err := time.Parse(time.RFC3339Nano, string(cell.Text)); err == nil && m.Received().Sub(at) > waiting {
						old++
					}
				} else if cell.Set {
					with[o.String()]++
					if with[o.String()] == 1 {
						first[o.String()] = string(cell.Text)
					}
					varies[o.String()] = varies[o.String()] || first[o.String()] != string(cell.Text)
				}
			}
		}
	}
	b.Failed, b.Old = with["$failure.reason"] > sampled/2, old > timed/2
	if with["$message_id"] >= with["$correlation_id"] {
		delete(with, "$correlation_id")
	}
	if b.Failed {
		b.Columns = slices.DeleteFunc(names, func(name string) bool {
			return with[name] == 0 || (sampled > 1 && with[name] == sampled && !varies[name])
		})
	}
	return b
}

// spreadSample returns some messages from all over the newest 50,000. Older ones are likely to be on disk.
func spreadSample(snap archive.Snapshot) (sample []archive.Message) {
	const size, reach = 32, 50_000
	n := uint64(min(snap.Len(), reach)) // #nosec G115 -- a length
	for i := range min(n, size) {
		if m, err := snap.Get(snap.Last() - i*n/min(n, size)); err == nil {
			sample = append(sample, m)
		}
	}
	return sample
}

// SampleWith counts how many of the newest few messages have a value for a valid operand.
func SampleWith(snap archive.Snapshot, operand string) (with, sampled int) {
	const sample = 50
	o, err := query.CompileOperand(operand)
	if err != nil {
		return 0, 0
	}
	var scratch query.Scratch
	for seq := snap.Last(); seq >= snap.First() && seq > 0 && sampled < sample; seq-- {
		m, err := snap.Get(seq)
		sampled++
		if err == nil && o.Cell(m, nil, &scratch).Set {
			with++
		}
	}
	return with, sampled
}
