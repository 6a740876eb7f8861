package failure

import "github.com/headerglass/headerglass/fieldtable"

// ordinaryNames caches, by their position, header names that say nothing about a failure. Splitting each name into
// words costs more than comparing it, and most messages of a queue have the same names.
type ordinaryNames [24]struct {
	length uint8
	name   [31]byte
}

// coversAll reports whether no header of a table has a role.
func (o *ordinaryNames) coversAll(table fieldtable.Table) bool {
	position := 0
	for scan := table.Scan(); scan.Next(); position++ {
		name, cached := scan.Name(), &o[position%len(o)]
		if string(cached.name[:cached.length]) == string(name) {
			continue
		}

		if labelOf(name, 0).role != noRole {
			return false
		}
		if len(name) <= len(cached.name) {
			cached.length = uint8(copy(cached.name[:], name)) // #nosec G115 -- at most 31
		}
	}
	return true
}
