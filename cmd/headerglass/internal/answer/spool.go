package answer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// Spool holds output back while a queue is read, so that a slow reader such as a pager cannot keep
// messages unacked. It also holds a spill. Beyond spoolMemory it uses a private temporary file.
// The zero value is ready.
type Spool struct {
	head bytes.Buffer
	file *os.File
	size int64 // of the file
}

const spoolMemory = 4 << 20

func (s *Spool) Write(b []byte) (n int, err error) {
	if s.file == nil && s.head.Len()+len(b) <= spoolMemory {
		return s.head.Write(b)
	}
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "headerglass-*.tmp"); err == nil {
			_ = os.Remove(s.file.Name()) // where an open file can be removed, not even a kill leaves it behind
		}
	}
	if err == nil {
		n, err = s.file.Write(b)
		s.size += int64(n)
	}
	if err != nil {
		return n, fmt.Errorf("write to the temporary directory: %w", err)
	}
	return n, nil
}

// Drain writes everything to w, and removes the file.
func (s *Spool) Drain(w io.Writer) error {
	defer s.discard()
	_, err := io.Copy(w, s.reader())
	return err
}

// reader reads everything that was written so far.
func (s *Spool) reader() io.Reader {
	head := bytes.NewReader(s.head.Bytes())
	if s.file == nil {
		return head
	}
	return io.MultiReader(head, io.NewSectionReader(s.file, 0, s.size))
}

// discard removes the file, if there is one.
func (s *Spool) discard() {
	if s.file != nil {
		_ = errors.Join(s.file.Close(), os.Remove(s.file.Name()))
		s.file = nil
	}
}
