//go:build unix

package journal

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/headerglass/headerglass/web/internal/durable"
)

const rootUID = 0

// diskOf returns the file system through which this process reaches the journal in dir.
func diskOf(dir string) durable.FS {
	if os.Geteuid() != rootUID {
		return durable.OS{}
	}

	path, err := filepath.Abs(dir)
	if err != nil {
		return durable.OS{} // without a working directory, it finds nothing either
	}
	top, below, found := firstForeignDir(path)
	if !found {
		return durable.OS{}
	}
	return foreignDisk{dir: dir, top: top, below: below}
}

// firstForeignDir splits an absolute path at the first directory that is not root's. The journal's own owner would
// not do: the journal may not exist yet, and the owner of its parent can replace it with a link to a directory of root.
func firstForeignDir(path string) (top, below string, found bool) {
	const mostLinks = 40 // as in Linux, which then fails on the same path

	top = "/"
	below = strings.TrimPrefix(path, "/")
	for links := 0; below != "" && links <= mostLinks; {
		name, rest, _ := strings.Cut(below, "/")
		next := filepath.Join(top, name)

		if target, err := os.Readlink(next); err == nil {
			if filepath.IsAbs(target) {
				top = "/"
			}
			below = strings.TrimLeft(target+"/"+rest, "/")
			links++
			continue
		}

		info, err := os.Lstat(next)
		if err != nil {
			break
		}
		if ownerOf(info).uid != rootUID {
			return next, filepath.Clean(rest), true
		}
		top = next
		below = strings.TrimLeft(rest, "/")
	}
	return "", "", false
}

type owner struct{ uid, gid int }

func ownerOf(info fs.FileInfo) owner {
	stat, _ := info.Sys().(*syscall.Stat_t)
	return owner{uid: int(stat.Uid), gid: int(stat.Gid)}
}
