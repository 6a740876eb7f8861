package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/spelled"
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
	if ambiguous := regexp.MustCompile(`,(\d{0,2}|\d{4,})(\D|$)`); ambiguous.Match(text) { // 1,5G is not 15 GB
		return fmt.Errorf("%q is not a valid size: write a fraction with a point, such as 1.5GiB", text)
	}
	if err != nil || n > 1<<62 {
		return fmt.Errorf("%q is not a valid size: use a value such as 256MiB", text)
	}
	*b = byteSize(n)
	return nil
}

// age is a flag value such as 30d, 1.5d or 12h30m.
type age time.Duration

// UnmarshalText reads a duration that is not negative.
func (a *age) UnmarshalText(text []byte) error {
	d, ok := spelled.Duration(string(text))
	if !ok || d < 0 {
		return fmt.Errorf("%q is not a valid age: use a value such as 30d or 12h", text)
	}
	*a = age(d)
	return nil
}

// decodeDuration reads every flag that is a time.Duration.
func decodeDuration(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("duration")
	if err != nil {
		return err
	}
	d, ok := spelled.Duration(fmt.Sprint(token.Value))
	if !ok {
		return fmt.Errorf("%q is not a valid duration: use a number with a unit, such as 90s, 15m or 7d", fmt.Sprint(token.Value))
	}
	target.SetInt(int64(d))
	return nil
}

// maxSettingsMiB limits a config file, a file of views, and a secret in a file.
const maxSettingsMiB = 4

// secret is a flag value that must never be shown. Given as @FILE it is read from that file, so
// that it stands neither in the process list nor in the environment.
type secret struct{ value, file string }

// String keeps the value out of everything that prints flags.
func (s secret) String() string {
	if s.value == "" {
		return ""
	}
	return "(hidden)"
}

// UnmarshalText takes the value itself, or with a leading @ the name of the file that holds it; line
// ends and blank lines after it are dropped.
func (s *secret) UnmarshalText(text []byte) error {
	file, isFile := strings.CutPrefix(string(text), "@")
	if !isFile {
		*s = secret{value: string(text)}
		return nil
	}
	raw, err := spelled.ReadFile(file, maxSettingsMiB)
	if err != nil {
		if e, ok := errors.AsType[*fs.PathError](err); ok {
			err = e.Err // the name may be a password that begins with @
		}
		return fmt.Errorf("a value that begins with @ names a file, and this file cannot be read: %w; "+
			"put a secret that itself begins with @ into a file", err)
	}
	s.value, s.file = regexp.MustCompile(`\r$|\n\s*$`).ReplaceAllString(string(raw), ""), file
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || file == "/dev/stdin" || strings.HasPrefix(file, "/dev/fd/") {
		s.file = "" // a pipe can be read only once
	}
	return nil
}

// current reads the file again, if there is one: secrets are rotated. If it has been removed since the start, as
// careful scripts do, the value stays.
func (s secret) current() (string, error) {
	if _, err := os.Stat(s.file); s.file == "" || errors.Is(err, fs.ErrNotExist) {
		return s.value, nil
	}
	err := s.UnmarshalText([]byte("@" + s.file))
	return s.value, err
}

// fileMode is a flag value such as 0640.
type fileMode fs.FileMode

// UnmarshalText reads octal permissions that let the owner read and write.
func (m *fileMode) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(strings.TrimPrefix(string(text), "0o"), 8, 9)
	if err != nil || n&0o711 != 0o600 {
		return fmt.Errorf("%q is not a valid mode: use an octal value such as 0640 or 0644, in quotes in a config file", text)
	}
	*m = fileMode(n)
	return nil
}
