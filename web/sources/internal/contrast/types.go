package contrast

import "slices"

// isRewrittenWidth reports whether two types of a header are widths of a number that a worker may have changed when it
// republished the failures, or those of the baseline. Only an error that names a numeric type can be about that.
func (c *comparison) isRewrittenWidth(col *column, code, was uint8) bool {
	if col.section != Header || !col.hasType(code, Number) || !col.hasType(was, Number) || c.mostName(c.inside) {
		return false
	}

	const fewRepublished = 1 - nearlyAll
	republished := c.table.where(func(row int) bool { return c.table.rows[row].Republished })
	return c.sharesOf(republished).inside() > fewRepublished || c.sharesOf(republished).outside() > fewRepublished
}

// isDefectOfBaseline reports whether a type differs from that of older failures because theirs is the wrong one: it
// is null, or only their errors name a numeric type.
func (c *comparison) isDefectOfBaseline(k *candidate) bool {
	if k.Test != HasType || k.isBlank() {
		return false
	}
	return k.column.hasType(k.Was, Null) || (k.column.hasType(k.Type, Number) && c.mostName(c.outside) && !c.mostName(c.inside))
}

// mostName reports whether the errors of most of some rows name a numeric type.
func (c *comparison) mostName(rows bitset) bool {
	return 2*c.table.where(func(row int) bool { return c.table.rows[row].NamesNumber }).countIn(rows) > rows.count()
}

func (c *column) hasType(code uint8, form Form) bool {
	return slices.ContainsFunc(c.cells, func(v cell) bool { return v.typeCode == code && v.form == form })
}
