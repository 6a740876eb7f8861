package answer

import (
	"encoding/gob"
	"errors"
	"io"

	"github.com/klauspost/compress/s2"
)

// spill keeps what further passes need of an input that is read once, compressed in a Spool. The zero value is ready.
type spill[T any] struct {
	spool      Spool
	compressor *s2.Writer
	encoder    *gob.Encoder
}

const spillBlockBytes = 256 << 10

func (s *spill[T]) add(record *T) error {
	if s.encoder == nil {
		s.compressor = s2.NewWriter(&s.spool, s2.WriterConcurrency(1), s2.WriterBlockSize(spillBlockBytes))
		s.encoder = gob.NewEncoder(s.compressor)
	}
	return s.encoder.Encode(record)
}

// each shows visit the records in the order in which they were added.
func (s *spill[T]) each(visit func(*T) error) error {
	if s.encoder == nil {
		return nil
	}
	if err := s.compressor.Flush(); err != nil {
		return err
	}

	decoder := gob.NewDecoder(s2.NewReader(s.spool.reader(), s2.ReaderMaxBlockSize(spillBlockBytes)))
	for {
		var record T
		err := decoder.Decode(&record)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}

		if err := visit(&record); err != nil {
			return err
		}
	}
}
