package action

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// maxRecipeBytes bounds the memory of the different recipes of one plan.
const maxRecipeBytes = 4 << 20

// recipe makes from a message what the plan has prepared for it, without reading its failure again. Messages with the
// same header names and the same routing key mostly share one.
type recipe struct {
	key   string
	patch headeredit.Patch
}

// recipes keeps one copy of each recipe. The zero value is ready.
type recipes struct {
	known map[recipe]*recipe
	bytes int
}

// of returns nil if more than the headers differ from the original, or if there are too many recipes.
func (r *recipes) of(header, body []byte, out *outgoing) *recipe {
	const overhead = 128 // of the map, in bytes

	patch, ok := headeredit.PatchBetween(wire.ViewContentHeader(header), wire.ViewContentHeader(out.header))
	if !ok || !bytes.Equal(body, out.body) {
		return nil
	}

	wanted := recipe{key: out.key, patch: patch}
	if known := r.known[wanted]; known != nil || r.bytes > maxRecipeBytes {
		return known
	}

	if r.known == nil {
		r.known = map[recipe]*recipe{}
	}
	made := new(wanted)
	r.known[wanted] = made
	r.bytes += len(wanted.key) + len(wanted.patch) + overhead
	return made
}

func (r *recipe) apply(header, body []byte, queue string) outgoing {
	return outgoing{queue: queue, key: r.key, header: r.patch.Apply(wire.ViewContentHeader(header)), body: body}
}
