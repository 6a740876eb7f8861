package history

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// markerSuffix turns the name of a file into that of an empty file which says that the first one is deleted.
const markerSuffix = ".deleted"

// leftoverDisk is a disk on which a file can be removed while another program holds it.
//
// Windows refuses to remove a file that a backup program has open. To wait for that file would stop the history, and to
// count it toward the limit would delete other messages in its place. To pass over it would leave a gap in the numbers,
// which the next start or a replay would report as lost messages.
//
// So such a file, a leftover, gets a marker. That hides it from every process until sweep can remove it. Like a removed
// file that is still open on Linux, it takes space beyond the limit.
type leftoverDisk struct {
	disk
	limit    int64 // of the leftovers together, so that a program which holds every file cannot fill the disk
	deferred func(name string, why error)

	mu     sync.Mutex
	marked bool // there may be a marker
}

// names leaves out the leftovers and their markers.
func (d *leftoverDisk) names() ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	kept, _, err := d.list()
	return kept, err
}

// list needs mu.
func (d *leftoverDisk) list() (kept, leftovers []string, err error) {
	all, err := d.disk.names()
	hidden := map[string]bool{}
	for _, name := range all {
		if leftover, isMarker := strings.CutSuffix(name, markerSuffix); isMarker && isDeletable(leftover) {
			leftovers = append(leftovers, leftover)
			hidden[leftover] = true
			hidden[name] = true
		}
	}

	if err == nil {
		d.marked = len(leftovers) > 0
	}
	return slices.DeleteFunc(all, func(name string) bool { return hidden[name] }), leftovers, err
}

// isDeletable keeps a user's file whose name happens to end like a marker from hiding or deleting anything else.
func isDeletable(name string) bool {
	_, isLog := parseLogName(name)
	_, isSegment := parseSealedName(name)
	return isLog || isSegment || isIndexName(name) || strings.HasPrefix(name, apartPrefix)
}

// remove succeeds if the file is gone, or has become a leftover.
func (d *leftoverDisk) remove(name string) error {
	refusal := d.disk.remove(name)
	if refusal == nil || errors.Is(refusal, fs.ErrNotExist) || !isDeletable(name) {
		return refusal
	}

	if !d.mark(name) {
		return refusal
	}
	d.deferred(name, refusal)
	return nil
}

// mark makes a file a leftover, and reports whether it could.
func (d *leftoverDisk) mark(name string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()

	_, leftovers, err := d.list()
	if err != nil || d.bytesOf(leftovers) >= d.limit {
		return false
	}

	d.marked = true
	marker, err := d.disk.create(name + markerSuffix)
	if err == nil {
		err = marker.Close()
	}

	// The marker must survive a crash before the next file is removed.
	return (err == nil || errors.Is(err, fs.ErrExist)) && d.sync() == nil
}

func (d *leftoverDisk) bytesOf(names []string) (total int64) {
	for _, name := range names {
		total += d.size(name)
	}
	return total
}

// sweep removes the leftovers that nobody holds any longer.
func (d *leftoverDisk) sweep() {
	d.mu.Lock()
	defer d.mu.Unlock()

	if !d.marked {
		return
	}
	_, leftovers, _ := d.list()
	for _, name := range leftovers {
		_ = d.removeMarked(name) // the next sweep tries again
	}
}

// removeMarked needs mu.
func (d *leftoverDisk) removeMarked(name string) error {
	for _, gone := range []string{name, name + markerSuffix} {
		if err := d.disk.remove(gone); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := d.sync(); err != nil {
			return err
		}
	}
	return nil
}

func (d *leftoverDisk) create(name string) (file, error) {
	if err := d.freeName(name); err != nil {
		return nil, err
	}
	return d.disk.create(name)
}

func (d *leftoverDisk) rename(from, to string) error {
	if err := d.freeName(to); err != nil {
		return err
	}
	return d.disk.rename(from, to)
}

// freeName removes the leftover of this name, if there is one. Its marker would otherwise delete the new file.
func (d *leftoverDisk) freeName(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	if !d.marked {
		return nil
	}
	_, leftovers, err := d.list()
	if err != nil || !slices.Contains(leftovers, name) {
		return err
	}
	return d.removeMarked(name)
}
