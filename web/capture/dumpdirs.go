package capture

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// numberedFiles returns the files of dir that are named by a number between prefix and suffix, in its order.
func numberedFiles(dir fs.FS, prefix, suffix string) []string {
	names, _ := fs.Glob(dir, prefix+"[0-9]*"+suffix) // the pattern is valid
	names = slices.DeleteFunc(names, func(name string) bool {
		return strings.Trim(name[len(prefix):len(name)-len(suffix)], "0123456789") != ""
	})
	slices.SortFunc(names, byNumber)
	return names
}

// byNumber orders names that differ only in a number, with or without leading zeros.
func byNumber(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// loose is a file of a tool's directory.
type loose struct {
	data     []byte // nil: the file does not exist
	size     uint64 // before the limit
	modified time.Time
}

func readLoose(dir fs.FS, name string, limit int, tooLong error) (loose, error) {
	info, err := fs.Stat(dir, name)
	if errors.Is(err, fs.ErrNotExist) {
		return loose{}, nil
	} else if err != nil {
		return loose{}, &Error{Entry: name, Err: err}
	}
	var left atomic.Int64
	left.Store(math.MaxInt64 - 1)
	data, err := (&entry{name: name, open: opener(dir, name)}).read(limit, tooLong, &left)
	return loose{data, uint64(max(info.Size(), 0)), info.ModTime()}, err // #nosec G115 -- not negative
}

// readDumps reads a directory that has two files for each message: files returns the names of its body
// and of its JSON, and describe interprets the JSON.
func (s *streams) readDumps(ctx context.Context, dir fs.FS, names []string, files func(string) (body, about string),
	describe func(text []byte) (dumped, error),
) error {
	for _, name := range names {
		bodyName, aboutName := files(name)
		body, errBody := readLoose(dir, bodyName, s.bodyLimit, nil)
		about, errAbout := readLoose(dir, aboutName, maxLine, errFileLength)
		if err := cmp.Or(ctx.Err(), errBody, errAbout); err != nil {
			return err
		}
		m, err := describe(about.data)
		m.received = cmp.Or(m.received, body.modified, about.modified)
		if body.data != nil {
			m.body, m.size = body.data, body.size
		}
		if err == nil {
			err = s.reconstruct(m)
		}
		if err != nil {
			return &Error{Entry: aboutName, Err: err}
		}
	}
	return nil
}

func isDumpDir(dir fs.FS) bool { return len(numberedFiles(dir, "msg-", "")) > 0 }

// readDumpDir reads the bodies that rabbitmq-dump-queue wrote, and the JSON that its -full adds.
func readDumpDir(ctx context.Context, f *File, s *streams, _ Config) error {
	files := func(name string) (string, string) { return name, name + "-headers+properties.json" }
	return s.readDumps(ctx, f.dir, numberedFiles(f.dir, "msg-", ""), files, describeDumpQueue)
}

func describeDumpQueue(text []byte) (m dumped, err error) {
	about := struct {
		Properties map[string]any
		Headers    any
	}{}
	if text == nil {
		return m, nil
	} else if err := decodeJSON(text, &about); err != nil {
		return m, err
	}
	if m.properties = about.Properties; m.properties == nil {
		m.properties = map[string]any{}
	}
	m.properties["headers"] = about.Headers
	m.exchange, _ = m.properties["exchange"].(string)
	m.routingKey, _ = m.properties["routing_key"].(string)
	return m, nil
}

func isRabtapDir(dir fs.FS) bool { return len(numberedFiles(dir, "rabtap-", ".json")) > 0 }

// rabtapBodyOf returns the file that has the body in rabtap's raw format.
func rabtapBodyOf(name string) string { return strings.TrimSuffix(name, ".json") + ".dat" }

// hasRabtapBody reports whether a file is one message in rabtap's raw format.
func hasRabtapBody(name string) bool {
	if matches, _ := filepath.Match("rabtap-*.json", filepath.Base(name)); !matches { // the pattern is valid
		return false
	}
	_, err := os.Stat(rabtapBodyOf(name))
	return !errors.Is(err, fs.ErrNotExist)
}

// readRabtapDir reads rabtap's JSON files, or the one that was opened.
func readRabtapDir(ctx context.Context, f *File, s *streams, _ Config) error {
	names := []string{f.only}
	if f.only == "" {
		names = numberedFiles(f.dir, "rabtap-", ".json")
	}

	files := func(name string) (string, string) { return rabtapBodyOf(name), name }
	return s.readDumps(ctx, f.dir, names, files, func(text []byte) (dumped, error) {
		m, ok, err := parseDump(text, nil)
		if !ok {
			err = cmp.Or(decodeJSON(text, new(json.RawMessage)), errors.New("this is not a message that rabtap saved"))
		}
		return m, err
	})
}
