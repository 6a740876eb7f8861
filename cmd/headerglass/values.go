package main

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// byteSize is a flag value such as 256MiB, 64kB or 1048576, in bytes.
type byteSize int64

// String writes b as UnmarshalText reads it.
func (b byteSize) String() string {
	return strings.NewReplacer(" ", "", ".0", "").Replace(humanize.IBytes(uint64(max(b, 0))))
}

// UnmarshalText reads a number with an optional unit: kB, MB, GB are powers of 1000; KiB, MiB, GiB
// of 1024.
func (b *byteSize) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	if err != nil || n > 1<<62 {
		return fmt.Errorf("%q is not a valid size: use a value such as 256MiB", text)
	}
	*b = byteSize(n)
	return nil
}

// age is a flag value such as 30d, 1.5d or 12h30m.
type age time.Duration

// UnmarshalText reads a number of days of 24 hours, or what [time.ParseDuration] reads.
func (a *age) UnmarshalText(text []byte) error {
	spelled, times := string(text), time.Duration(1)
	if strings.TrimLeft(spelled, "0123456789.") == "d" {
		spelled, times = strings.TrimSuffix(spelled, "d")+"h", 24
	}
	d, err := time.ParseDuration(spelled)
	if err != nil || d < 0 || d > math.MaxInt64/times {
		return fmt.Errorf("%q is not a valid age: use a value such as 30d or 12h", text)
	}
	*a = age(d * times)
	return nil
}

// secret is a flag value that must never be shown. Given as @FILE it is read from that file, so
// that it stands neither in the process list nor in the environment.
type secret struct{ value string }

// String keeps the value out of everything that prints flags.
func (s secret) String() string {
	if s.value == "" {
		return ""
	}
	return "(hidden)"
}

// UnmarshalText takes the value itself, or with a leading @ the name of the file that holds it; one
// line end after it is dropped.
func (s *secret) UnmarshalText(text []byte) error {
	file, isFile := strings.CutPrefix(string(text), "@")
	if !isFile {
		s.value = string(text)
		return nil
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		if e, ok := errors.AsType[*fs.PathError](err); ok {
			err = e.Err // the name may be a password that begins with @
		}
		return fmt.Errorf("a value that begins with @ names a file, and this file cannot be read: %w; "+
			"put a secret that itself begins with @ into a file", err)
	}
	s.value = strings.TrimSuffix(strings.TrimSuffix(string(raw), "\n"), "\r")
	return nil
}
