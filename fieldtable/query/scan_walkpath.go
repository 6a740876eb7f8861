package query

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// These limit the memory of a walker if a publisher makes up names.
const (
	// mostKeptPaths are kept for the next walk. mostCachedPaths are cached during one, and a repeat of another goes unnoticed.
	mostKeptPaths   = 1024
	mostCachedPaths = 16 * mostKeptPaths
	// longestWalkedPath is in bytes. A name in JSON has no limit, and each field below it would repeat it.
	longestWalkedPath = 300
)

// pathCache has the paths that a walker was asked for. The next message mostly has the same ones in the same order.
type pathCache struct {
	headers, body walkedPath // the roots
	inside        map[pathKey]*walkedPath
	// walks numbers the current walk.
	walks uint64
}

type pathKey struct {
	parent *walkedPath
	last   body.Step
}

// walkedPath is the path of a field. In a body, one that is longer than longestWalkedPath has no operand and no steps.
type walkedPath struct {
	// operand is written as [Operand.String] does. The first of the steps is the header, unless the path is in a body.
	operand string
	steps   []body.Step
	// role caches what an [Inspection] has decided about the path.
	role pathRole

	lastWalk uint64
	// recent is the path inside this one that was asked for last, and next the sibling that last followed this one. That
	// spares most lookups.
	recent, next *walkedPath
}

func (c *pathCache) begin() {
	if len(c.inside) > mostKeptPaths {
		*c = pathCache{}
	}
	c.walks++
}

// path returns that of the current field, with [*] for the elements of arrays.
func (w *fieldWalker) path() *walkedPath {
	if known := w.level().path; known != nil {
		return known
	}
	return w.pathAt(w.depth())
}

// keepPosition puts the index of the current element into its path, and into those of its content.
func (w *fieldWalker) keepPosition() {
	if level := w.level(); level.index != byName {
		level.positional = true
		level.path = nil
	}
}

// isRepeat reports whether it was called for the same path before in this walk. A filter sees only the first field of a name.
func (w *fieldWalker) isRepeat() bool {
	path := w.path()
	isRepeat := path.lastWalk == w.paths.walks
	path.lastWalk = w.paths.walks
	return isRepeat
}

func (w *fieldWalker) pathAt(depth int) *walkedPath {
	switch {
	case depth == 0 && w.inBody:
		return &w.paths.body
	case depth == 0:
		return &w.paths.headers
	}

	level := &w.levels[depth-1]
	if level.path == nil {
		level.path = w.pathInside(w.pathAt(depth-1), level)
	}
	return level.path
}

func (w *fieldWalker) pathInside(parent *walkedPath, level *walkLevel) *walkedPath {
	index := level.index
	if index != byName && !level.positional {
		index = each
	}

	previous := parent.recent
	if previous != nil && previous.next != nil {
		if last := &previous.next.steps[len(parent.steps)]; last.Index == index && last.Name == string(level.name) {
			parent.recent = previous.next
			return parent.recent
		}
	}

	isTooLong := len(parent.operand)+len(level.name) > longestWalkedPath || (parent.steps == nil && parent != &w.paths.body)
	if w.inBody && isTooLong {
		return new(walkedPath)
	}

	found := w.paths.inside[pathKey{parent, body.Step{Name: string(level.name), Index: index}}]
	if found == nil {
		last := body.Step{Name: string(level.name), Index: index}
		found = w.newPath(parent, last)
		if len(w.paths.inside) == mostCachedPaths {
			return found
		}

		if w.paths.inside == nil {
			w.paths.inside = map[pathKey]*walkedPath{}
		}
		w.paths.inside[pathKey{parent, last}] = found
	}

	if previous != nil {
		previous.next = found
	}
	parent.recent = found
	return found
}

func (w *fieldWalker) newPath(parent *walkedPath, last body.Step) *walkedPath {
	all := slices.Concat(parent.steps, []body.Step{last})
	if w.inBody {
		operand := cmp.Or(parent.operand, "$"+bodyProperty) + string(steps{{last.Name, last.Index}}.append(nil))
		return &walkedPath{operand: operand, steps: all}
	}
	return &walkedPath{operand: path{all[0].Name, stepsOf(all[1:])}.String(), steps: all}
}
