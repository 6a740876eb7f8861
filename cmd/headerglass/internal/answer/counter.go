package answer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/headerglass/headerglass/fieldtable/heavy"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// counter adds up the values or causes of one batch after another. A queue is read only once, so the counts
// that the table has no room for are spooled, and the second pass reads the spool.
type counter struct {
	table   *heavy.Table[query.Timeline]
	spool   Spool
	spilled *bufio.Writer // writes to spool
	key     []byte        // scratch
}

func newCounter(capacity int) *counter {
	c := &counter{table: heavy.New(capacity, func(into, from *query.Timeline) { into.Add(*from) })}
	c.spilled = bufio.NewWriterSize(&c.spool, 64<<10)
	return c
}

// spilledCount is a record of the spool, which its key follows. Times are printed to the second.
type spilledCount struct {
	Count       uint64
	First, Last int64
	KeyBytes    uint64
}

// add counts messages under a key of several fields.
func (c *counter) add(messages query.Timeline, fields ...string) error {
	c.key = c.key[:0]
	for _, field := range fields {
		c.key = append(binary.AppendUvarint(c.key, uint64(len(field))), field...)
	}
	if e := c.table.Add(c.key, messages.Count); e != nil {
		e.Payload.Add(messages)
		return nil
	}
	record := spilledCount{messages.Count, messages.First.Unix(), messages.Last.Unix(), uint64(len(c.key))}
	if err := binary.Write(c.spilled, binary.LittleEndian, &record); err != nil {
		return err
	}
	_, err := c.spilled.Write(c.key)
	return err
}

// fieldsOf returns the fields that add has made a key of.
func fieldsOf(key string) (fields []string) {
	for rest := []byte(key); len(rest) > 0; {
		length, n := binary.Uvarint(rest)
		fields, rest = append(fields, string(rest[n:][:length])), rest[n:][length:]
	}
	return fields
}

// finish returns the most frequent keys with their exact counts, and whether there were others.
func (c *counter) finish() (entries []*heavy.Entry[query.Timeline], bounded bool, err error) {
	if !c.table.Overflowed() {
		return c.table.Entries(), false, nil
	}
	if err := c.spilled.Flush(); err != nil {
		return nil, true, err
	}
	first := c.table
	c.table = first.Recount()
	c.table.Merge(first)
	if err := c.spool.read(c.recount); err != nil {
		return nil, true, fmt.Errorf("read the counts in the temporary directory: %w", err)
	}
	return c.table.Entries(), true, nil
}

func (c *counter) recount(spool io.Reader) error {
	r := bufio.NewReaderSize(spool, 64<<10)
	var record spilledCount
	for {
		err := binary.Read(r, binary.LittleEndian, &record)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if record.KeyBytes > uint64(cap(c.key)) { // add has had every key in c.key
			return io.ErrUnexpectedEOF
		}
		c.key = c.key[:record.KeyBytes]
		if _, err := io.ReadFull(r, c.key); err != nil {
			return err
		}
		if e := c.table.Add(c.key, record.Count); e != nil {
			e.Payload.Add(query.Timeline{Count: record.Count, First: time.Unix(record.First, 0), Last: time.Unix(record.Last, 0)})
		}
	}
}
