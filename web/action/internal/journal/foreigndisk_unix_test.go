//go:build unix

package journal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// serviceJournal returns a journal that does not exist yet, as root reaches it in a service's state directory. Only
// root can give that directory away, so other accounts stand in for the service themselves.
func serviceJournal(t *testing.T) (Journal, owner) {
	t.Helper()
	state := t.TempDir()
	dir := filepath.Join(state, "journal")
	if os.Geteuid() != rootUID {
		return At(foreignDisk{dir: dir, top: state, below: "journal"}, dir), owner{os.Geteuid(), os.Getegid()}
	}

	service := owner{uid: 1234, gid: 5678}
	noError(t, os.Chown(state, service.uid, service.gid))
	return OnDisk(dir), service
}

func beginAction(t *testing.T, j Journal) (id string) {
	t.Helper()
	e, err := j.Stage()
	noError(t, err)
	defer e.Close()

	noError(t, e.Begin(struct{ Format int }{Format}))
	return e.ID()
}

// restoreAction uses each file of an action, as a restore does.
func restoreAction(j Journal, id string) error {
	e, err := j.Open(id)
	if err != nil {
		return err
	}
	defer e.Close()

	var record struct{ Format int }
	if err := j.ReadRecord(id, &record); err != nil {
		return err
	}
	return errors.Join(e.LogStates([]Event{{N: 1, State: Restored}}), e.Save(record))
}

func TestWhatRootWritesBelongsToTheJournalsOwner(t *testing.T) {
	j, service := serviceJournal(t)
	noError(t, restoreAction(j, beginAction(t, j)))
	unmark, _ := j.MarkQueue("broker", "/", "orders.dlq")
	unmark()

	seen := 0
	noError(t, filepath.Walk(j.Dir(), func(path string, info fs.FileInfo, err error) error {
		noError(t, err)
		seen++
		if got := ownerOf(info); got.uid != service.uid || (os.Geteuid() == rootUID && got != service) {
			t.Errorf("%s belongs to %v, want %v", path, got, service)
		}
		if info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v, want a private one", path, info.Mode())
		}
		return nil
	}))
	if seen != 8 {
		t.Errorf("got %d names, want three directories, two locks and three files", seen)
	}
}

func TestRootFollowsNoLinkOutOfAJournal(t *testing.T) {
	plants := map[string]func(outside, name string) error{
		"absolute": os.Symlink,
		"relative": func(outside, name string) error {
			target, err := filepath.Rel(filepath.Dir(name), outside)
			return errors.Join(err, os.Symlink(target, name))
		},
		"dangling": func(outside, name string) error { return os.Symlink(outside+".new", name) },
	}

	for kind, plant := range plants {
		for _, part := range []string{"journal", "locks", "lock", "action", RecordFile, RecordFile + ".tmp", StatesFile, OriginalsFile} {
			t.Run(kind+" "+part, func(t *testing.T) {
				j, _ := serviceJournal(t)
				id := beginAction(t, j)
				noError(t, os.WriteFile(filepath.Join(j.Dir(), id, RecordFile+".tmp"), nil, 0o600))
				name, listed := map[string]string{
					"journal": j.Dir(), "locks": j.lockFile(""), "lock": j.lockFile(id), "action": filepath.Join(j.Dir(), id),
				}[part]
				if !listed {
					name = filepath.Join(j.Dir(), id, part)
				}

				// The link leads to the real thing, so following it would succeed.
				outside := filepath.Join(t.TempDir(), "outside")
				noError(t, os.Rename(name, outside))
				noError(t, plant(outside, name))

				if os.Geteuid() == rootUID {
					j = OnDisk(j.Dir()) // a command starts after the link is there
				}
				if err := restoreAction(j, id); err == nil {
					t.Error("the restore succeeded, want an error")
				}
				if _, err := os.Lstat(outside + ".new"); !errors.Is(err, fs.ErrNotExist) {
					t.Errorf("got %v for the link's missing target, want it not to exist", err)
				}
			})
		}
	}
}

func TestRootWaitsForNoPipeInAJournal(t *testing.T) {
	j, _ := serviceJournal(t)
	id := beginAction(t, j)
	originals := filepath.Join(j.Dir(), id, OriginalsFile)
	noError(t, errors.Join(os.Remove(originals), syscall.Mkfifo(originals, 0o600)))

	if err := restoreAction(j, id); err == nil {
		t.Error("the restore succeeded, want an error")
	}
	if path, err := j.OriginalsPath(id); err == nil {
		t.Errorf("got the path %s, want an error", path)
	}
}

func TestOnlyTheOwnersFilesMayHaveSeveralNames(t *testing.T) {
	root, err := os.OpenRoot(t.TempDir())
	noError(t, err)
	defer func() { noError(t, root.Close()) }()
	noError(t, errors.Join(root.WriteFile("first", []byte("kept"), 0o600), root.Link("first", "second")))

	if _, err := (ownedDir{root, owner{uid: os.Geteuid() + 1}}).openFile("second", os.O_CREATE|os.O_TRUNC|os.O_WRONLY); err == nil {
		t.Error("a link to the file of somebody else was opened")
	}
	if got, err := root.ReadFile("first"); string(got) != "kept" {
		t.Errorf("the file has %q (%v), want it unchanged", got, err)
	}

	f, err := ownedDir{root, owner{uid: os.Geteuid()}}.openFile("second", os.O_RDONLY)
	noError(t, err)
	noError(t, f.Close())
}

func TestRootAndTheOwnerSeeEachOthersLocks(t *testing.T) {
	asRoot, _ := serviceJournal(t)
	asOwner := At(durable.OS{}, asRoot.Dir())
	id := beginAction(t, asRoot)

	for _, pair := range [][2]Journal{{asRoot, asOwner}, {asOwner, asRoot}} {
		held, err := pair[0].Open(id)
		noError(t, err)
		if _, err := pair[1].Open(id); !errors.Is(err, durable.ErrLocked) {
			t.Errorf("got %v, want %v", err, durable.ErrLocked)
		}
		held.Close()
	}
}

func TestUsersLinkToOtherFilesIsNoJournal(t *testing.T) {
	j, _ := serviceJournal(t)
	histories := t.TempDir()
	noError(t, os.Mkdir(filepath.Join(histories, "orders.dlq"), 0o700))
	link := filepath.Join(filepath.Dir(j.Dir()), "histories")
	noError(t, os.Symlink(histories, link))
	action := filepath.Join(j.Dir(), beginAction(t, j))

	for dir, want := range map[string]bool{link: true, j.Dir(): false, action: false} {
		if got := LacksRecords(dir); got != want {
			t.Errorf("LacksRecords(%s) = %v, want %v", dir, got, want)
		}
	}
}
