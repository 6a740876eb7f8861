package supervisor

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/sources"
)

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
