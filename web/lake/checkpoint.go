package lake

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// A data file and the checkpoint that counts it must appear together, or a crash between the two
// would lose or double rows. So the checkpoint is first synced as nextCheckpointName, naming the
// data file's temporary name. Renaming the data file is the commit. After a crash, the next
// checkpoint therefore holds if, and only if, that temporary file is gone.
const (
	checkpointName     = ".headerglass.checkpoint"
	nextCheckpointName = ".headerglass.checkpoint.next"
)

// checkpoint says which messages are in the finished files of a source.
type checkpoint struct {
	// Histories has the number of the last message that was written, by Config.HistoryID.
	Histories map[string]uint64 `json:"histories,omitempty"`
	// Fingerprints are those of dedup, 8 bytes each, the oldest first.
	Fingerprints []byte `json:"fingerprints,omitempty"`
	// Temporary is the data file that this checkpoint commits with, relative to the source's
	// directory; empty: none.
	Temporary string `json:"temporary,omitempty"`
}

// loadCheckpoint completes or undoes an interrupted commit and returns the checkpoint. It must run
// before temporary files are removed.
func (k *Keeper) loadCheckpoint() (checkpoint, error) {
	current, next := filepath.Join(k.dir, checkpointName), filepath.Join(k.dir, nextCheckpointName)
	c, valid, err := readCheckpoint(next)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	case err != nil:
	case valid && (c.Temporary == "" || isGone(filepath.Join(k.dir, c.Temporary))):
		err = durable.Rename(next, current)
	default:
		err = durable.Remove(next)
	}
	if err != nil {
		return checkpoint{}, err
	}
	c, valid, err = readCheckpoint(current)
	if errors.Is(err, fs.ErrNotExist) {
		return checkpoint{}, nil
	}
	if err == nil && !valid {
		k.cfg.Logger.Warn("lake: the checkpoint is damaged and ignored; rows may be missing or written again",
			"file", current)
	}
	return c, err
}

func readCheckpoint(name string) (c checkpoint, valid bool, err error) {
	b, err := durable.ReadFile(durable.OS{}, name)
	if err != nil || json.Unmarshal(b, &c) != nil {
		return checkpoint{}, false, err
	}
	return c, true, nil
}

func isGone(name string) bool {
	_, err := os.Lstat(name)
	return errors.Is(err, fs.ErrNotExist)
}

// commit records that the messages up to last are dealt with, and gives the data file temporary its
// final name. Without a data file both names are empty.
func (k *Keeper) commit(last uint64, temporary, final string) error {
	next := filepath.Join(k.dir, nextCheckpointName)
	needed := k.cfg.HistoryID != "" || len(k.dedup.pending) > 0
	if needed {
		if err := k.writeCheckpoint(next, last, temporary); err != nil {
			return err
		}
	}
	if temporary != "" {
		if err := durable.Rename(temporary, final); err != nil {
			return err
		}
		_ = durable.OS{}.SyncDir(filepath.Dir(final)) // the rename has committed, and cannot be taken back
	}
	k.dedup.commit()
	k.former.forgetUpTo(last)
	k.done = last
	if needed {
		if err := durable.Rename(next, filepath.Join(k.dir, checkpointName)); err != nil {
			k.cfg.Logger.Warn("lake: the checkpoint keeps its temporary name until the next start", "error", err)
		}
	}
	k.removeLeftovers()
	return nil
}

func (k *Keeper) writeCheckpoint(name string, last uint64, temporary string) (err error) {
	var disk durable.OS
	c := checkpoint{Histories: map[string]uint64{}, Fingerprints: k.dedup.encode()}
	maps.Copy(c.Histories, k.histories)
	if k.cfg.HistoryID != "" {
		c.Histories[k.cfg.HistoryID] = last
	}
	if temporary != "" {
		if c.Temporary, err = filepath.Rel(k.dir, temporary); err != nil {
			return err
		}
		if err := disk.SyncDir(filepath.Dir(temporary)); err != nil {
			return err
		}
	}
	text, err := json.Marshal(c)
	if err == nil {
		err = durable.WriteFile(disk, name, append(text, '\n'))
	}
	return cmp.Or(err, disk.SyncDir(k.dir))
}

// abandon removes a data file that was not committed. A checkpoint that names it goes first, since
// it would otherwise count as committed.
func (k *Keeper) abandon(temporary string) {
	if err := durable.Remove(filepath.Join(k.dir, nextCheckpointName)); err == nil || errors.Is(err, fs.ErrNotExist) {
		_ = os.Remove(temporary)
	}
	if !isGone(temporary) {
		k.leftovers = append(k.leftovers, temporary)
	}
}

// removeLeftovers removes the unfinished files that another program held before. It waits while there is a next
// checkpoint, which may name one of them.
func (k *Keeper) removeLeftovers() {
	if len(k.leftovers) == 0 || !isGone(filepath.Join(k.dir, nextCheckpointName)) {
		return
	}
	k.leftovers = slices.DeleteFunc(k.leftovers, func(name string) bool { return os.Remove(name) == nil || isGone(name) })
}
