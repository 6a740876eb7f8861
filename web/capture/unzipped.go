package capture

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"math"
	"path"
	"strings"
)

// exportDepth is how deep a message's folder may lie: unzip programs add a directory or two.
const exportDepth = 3

// walkExport calls each for the files that may belong to an unzipped export.
func walkExport(dir fs.FS, each func(name string, e fs.DirEntry) error) error {
	return fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && strings.Count(name, "/") >= exportDepth:
			return fs.SkipDir
		case !e.Type().IsRegular():
			return nil
		}
		return each(name, e)
	})
}

func isUnzipped(dir fs.FS) bool {
	return errors.Is(walkExport(dir, func(name string, _ fs.DirEntry) error {
		if path.Base(name) == ContentHeaderBin {
			return fs.ErrExist
		}
		return nil
	}), fs.ErrExist)
}

func readUnzipped(ctx context.Context, f *File, s *streams, _ Config) error {
	var entries []*entry
	if err := walkExport(f.dir, func(name string, e fs.DirEntry) error {
		info, err := e.Info()
		if err == nil {
			entries = append(entries, &entry{name: name, modified: info.ModTime(), size: uint64(max(info.Size(), 0)), open: opener(f.dir, name)})
		}
		return err
	}); err != nil {
		return &Error{Offset: -1, Err: err}
	}
	return s.folders(ctx, entries, false, math.MaxInt64-1)
}

func opener(dir fs.FS, name string) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) { return dir.Open(name) }
}
