package supervisor

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// Inputs returns a Spec for each history and each file among paths, the histories first. A
// directory is one history, or has several in it. A spool counts as a history.
func Inputs(paths []string) ([]Spec, error) {
	var stored, files []Spec
	for _, path := range paths {
		before, spool := len(stored), history.Spool(path)
		if spool != "" {
			stored = append(stored, Spec{Stored: spool})
		}
		if spool != "" && spool == path {
			continue
		}
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			files = addFile(files, path)
			continue
		}
		if history.Is(path) {
			stored = append(stored, Spec{Stored: path})
			continue
		}
		if actions, err := journalInputs(path); err != nil {
			return nil, &SpecError{err}
		} else if len(actions) > 0 {
			files = append(files, actions...)
			continue
		}
		entries, err := os.ReadDir(path)
		if err != nil {
			return nil, &SpecError{err}
		}
		for _, e := range entries {
			if dir := filepath.Join(path, e.Name()); history.Is(dir) {
				stored = append(stored, Spec{Stored: dir})
			}
		}
		if len(stored) > before {
			continue
		}
		lake, err := parquetInputs(path)
		if err != nil {
			return nil, &SpecError{err}
		}
		if len(lake) == 0 {
			dir, err := capture.Open(path)
			if err != nil {
				return nil, specErrorf("the directory %s contains no history, journal, Parquet file, unzipped export or dump", path)
			}
			_ = dir.Close() // it was only read
			lake = []Spec{{Files: []string{path}}}
		}
		files = append(files, lake...)
	}
	return append(stored, files...), nil
}

// rotationOf returns the name that a capture shares with the others of a tcpdump -C, which appends a
// number to it. It returns "" for any other file.
func rotationOf(path string) string {
	stem := strings.TrimRight(path, "0123456789")
	if !slices.Contains([]string{".pcap", ".pcapng", ".cap"}, filepath.Ext(stem)) {
		return ""
	}
	return stem
}

// addFile adds a source for a file, or adds the file to the source of its rotation.
func addFile(specs []Spec, path string) []Spec {
	stem := rotationOf(path)
	i := slices.IndexFunc(specs, func(s Spec) bool {
		return stem != "" && rotationOf(s.Files[0]) == stem && !slices.Contains(s.Files, path)
	})
	if i < 0 {
		return append(specs, Spec{Files: []string{path}})
	}
	specs[i].Files = append(specs[i].Files, path)
	slices.SortFunc(specs[i].Files, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return specs
}

// parquetInputs returns the Parquet files below dir, with a source for each source=NAME of a lake. Like
// other readers it skips names that begin with . or _, which are not data.
func parquetInputs(dir string) (specs []Spec, err error) {
	err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		switch hidden := path != dir && strings.ContainsAny(filepath.Base(path)[:1], "._"); {
		case err != nil:
			return err
		case hidden && e.IsDir():
			return fs.SkipDir
		case hidden || e.IsDir() || !strings.EqualFold(filepath.Ext(path), ".parquet"):
			return nil
		}
		name := filepath.Base(dir)
		for part := range strings.SplitSeq(filepath.ToSlash(path), "/") {
			if source, ok := strings.CutPrefix(part, "source="); ok {
				name = source
			}
		}
		if name = sources.Name(name); len(specs) == 0 || specs[len(specs)-1].Name != name {
			specs = append(specs, Spec{Name: name})
		}
		specs[len(specs)-1].Files = append(specs[len(specs)-1].Files, path)
		return nil
	})
	return specs, err
}
