package opened

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/facts"
)

// propertyReadings judges the properties that clients can read differently, as far as their values are known.
func propertyReadings(m facts.Message, d *fieldtable.Dialect) (list []fieldtable.Reading) {
	for _, p := range m.Properties {
		var r fieldtable.Reading
		switch stamp, isStamp := p.Timestamp(); {
		case facts.Touched(m.Removed, p.Offset, p.End):
			continue
		case isStamp && !m.TimestampCut:
			r = fieldtable.TimestampPropertyReading(stamp, d)
		case p.Form() == wire.FormShortStr:
			r = fieldtable.TextPropertyReading(p.Raw)
		default:
			continue
		}

		r.Path = "$" + p.Name
		r.Offset, r.End = p.Offset, p.End
		list = append(list, r)
	}
	return list
}
