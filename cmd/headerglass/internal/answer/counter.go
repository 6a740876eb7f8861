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
	table   *heavy.Table[counted]
	spool   Spool
	spilled *bufio.Writer // writes to spool
	key     []byte        // scratch
}

// counted is the messages of one key.
type counted struct {
	query.Timeline
	reason string // of failed messages: the first in the alphabet
	// text is nil for a value, and for a cause of which some counts were spooled. Its template is shown then.
	text *sharedText
}

// sharedText is the template of a cause, and the same with the values that all of its messages share.
type sharedText struct{ template, filled string }

func (t *sharedText) with(other *sharedText) *sharedText {
	if t == nil || other == nil {
		return nil
	}
	return &sharedText{t.template, query.Cause{Template: t.template}.SharedText(t.filled, other.filled)}
}

func (t *sharedText) String() string {
	if t == nil {
		return ""
	}
	return t.filled
}

func (c *counted) add(other counted) {
	if c.Count == 0 {
		c.text = other.text
	} else {
		c.text = c.text.with(other.text)
	}

	c.Add(other.Timeline)
	if c.reason == "" || (other.reason != "" && other.reason < c.reason) {
		c.reason = other.reason
	}
}

func newCounter(capacity int) *counter {
	c := &counter{table: heavy.New(capacity, func(into, from *counted) { into.add(*from) })}
	c.spilled = bufio.NewWriterSize(&c.spool, 64<<10)
	return c
}

// spilledCount is a record of the spool, which its key and its reason follow. Times are printed to the second.
type spilledCount struct {
	Count                 uint64
	First, Last           int64
	Retried               query.Retried
	KeyBytes, ReasonBytes uint64
}

// add counts messages under a key of several fields.
func (c *counter) add(messages counted, fields ...string) error {
	c.key = c.key[:0]
	for _, field := range fields {
		c.key = append(binary.AppendUvarint(c.key, uint64(len(field))), field...)
	}
	if e := c.table.Add(c.key, messages.Count); e != nil {
		e.Payload.add(messages)
		return nil
	}
	record := spilledCount{
		messages.Count, messages.First.Unix(), messages.Last.Unix(), messages.Retried, uint64(len(c.key)), uint64(len(messages.reason)),
	}
	c.key = append(c.key, messages.reason...)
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
func (c *counter) finish() (entries []*heavy.Entry[counted], bounded bool, err error) {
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
		size := record.KeyBytes + record.ReasonBytes
		if size > uint64(cap(c.key)) || size < record.KeyBytes { // add has had every record in c.key
			return io.ErrUnexpectedEOF
		}
		c.key = c.key[:size]
		if _, err := io.ReadFull(r, c.key); err != nil {
			return err
		}
		if e := c.table.Add(c.key[:record.KeyBytes], record.Count); e != nil {
			messages := query.Timeline{Count: record.Count, First: time.Unix(record.First, 0), Last: time.Unix(record.Last, 0), Retried: record.Retried}
			e.Payload.add(counted{Timeline: messages, reason: string(c.key[record.KeyBytes:])})
		}
	}
}
