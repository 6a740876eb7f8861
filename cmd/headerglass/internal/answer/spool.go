package answer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// Spool holds output back while a queue is read, so that a slow reader such as a pager cannot keep
// messages unacked. Beyond spoolMemory it uses a private temporary file. The zero value is ready.
type Spool struct {
	head bytes.Buffer
	file *os.File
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
	}
	if err != nil {
		return n, fmt.Errorf("buffer the output in the temporary directory: %w", err)
	}
	return n, nil
}

// Drain writes everything to w, and removes the file.
func (s *Spool) Drain(w io.Writer) error {
	_, err := s.head.WriteTo(w)
	if s.file == nil {
		return err
	}
	defer func() { _ = errors.Join(s.file.Close(), os.Remove(s.file.Name())) }()
	if err == nil {
		_, err = s.file.Seek(0, io.SeekStart)
	}
	if err == nil {
		_, err = io.Copy(w, s.file)
	}
	return err
}
