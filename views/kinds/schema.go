package kinds

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/facts"
)

// schemaField is a header in a row of the table. change is empty unless the row lists differences.
type schemaField struct {
	archive.ShapeField
	change string
}

// schemaOf returns how a kind's headers differ from those of the row above, or all of them if that is shorter.
func schemaOf(k Kind, above []Kind) (fields []schemaField, compared bool) {
	own := folded(k.Fields)
	if len(above) > 0 && above[len(above)-1].Shaped {
		other := folded(above[len(above)-1].Fields)
		named := func(list []archive.ShapeField, name string) bool {
			return slices.ContainsFunc(list, func(f archive.ShapeField) bool { return f.Name == name })
		}
		for _, f := range own {
			if !named(other, f.Name) {
				fields = append(fields, schemaField{f, "plus"})
			} else if !slices.Contains(other, f) {
				fields = append(fields, schemaField{f, "but"})
			}
		}
		for _, f := range other {
			if !named(own, f.Name) {
				fields = append(fields, schemaField{archive.ShapeField{Name: f.Name}, "without"})
			}
		}
		if len(fields) < len(own) && (len(fields) > 0 || len(own) == len(other)) {
			return fields, true
		}
	}
	fields = fields[:0]
	for _, f := range own {
		fields = append(fields, schemaField{ShapeField: f})
	}
	return fields, false
}

// folded has one field for the broker's summary of deaths.
func folded(fields []archive.ShapeField) []archive.ShapeField {
	rest := slices.DeleteFunc(slices.Clone(fields), func(f archive.ShapeField) bool { return facts.IsDeathSummary(f.Name) })
	if len(rest) < len(fields) {
		rest = append(rest, archive.ShapeField{Name: facts.DeathSummaryNames})
	}
	return rest
}
