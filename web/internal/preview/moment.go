package preview

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// MomentOf returns the time that a cell of m holds, or the zero time if it holds none.
func MomentOf(o *query.Operand, c *query.Cell, m archive.Message, d *fieldtable.Dialect) (t time.Time) {
	stamp, ok := c.Value.Timestamp()
	switch {
	case !c.Set || c.Removed:
		return t
	case o.String() == "$received":
		return m.Received()
	case o.String() == "$time" || o.String() == "$sent" || o.String() == "$failure.time":
		t, _ = time.Parse(time.RFC3339Nano, string(c.Text))
		return t
	case o.String() == "$timestamp":
		if p, set := m.Header().Property("timestamp"); set && !m.TimestampCut() {
			stamp.Value, ok = p.Timestamp()
			stamp.Unit = d.TimestampUnit()
		}
	}
	if ok {
		t, _ = stamp.Time()
	}
	return t
}
